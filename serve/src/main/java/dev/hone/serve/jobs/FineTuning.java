package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.PrivateFolders;
import dev.hone.config.io.WholeFolder;
import dev.hone.reward.judge.grader.Grader;
import dev.hone.reward.judge.grader.GraderException;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.stored.StoredWarnings;
import dev.hone.serve.files.FileStore;
import dev.hone.serve.files.Ids;
import dev.hone.serve.files.Page;
import dev.hone.serve.files.StoredFile;
import dev.hone.train.report.MetricRow;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import tools.jackson.databind.JsonNode;

/**
 * Manages fine-tuning jobs: accepts them, validates their data, runs the training, and provides the trained models. All
 * state is on disk. Jobs that were interrupted by the end of the server continue from their checkpoints at the next
 * start.
 */
public final class FineTuning implements AutoCloseable {
    private static final String ASIDE = ".new-";
    private static final Duration LOOK = Duration.ofMillis(300);
    private static final Duration REPEATED = Duration.ofMinutes(10);

    private final FineTuningSettings settings;
    private final Path folder;
    private final FileStore files;
    private final InstantSource clock;
    private final Consumer<String> log;
    private final JobRun.Launcher launcher;
    private final JudgeSettings judges;
    private final JudgeSettings.Opened graders;
    private final Map<String, Job> jobs = new ConcurrentSkipListMap<>();
    /** Active jobs. The process is empty until it has started. */
    private final Map<String, Optional<JobRun>> running = new ConcurrentHashMap<>();
    private final Map<JsonNode, Job> recent = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean closing;

    /**
     * Opens a folder of jobs and continues the unfinished ones.
     *
     * @param log receives messages for the operator
     */
    public FineTuning(FineTuningSettings settings, JudgeSettings judges, FileStore files, InstantSource clock,
            Consumer<String> log) {
        this(settings, judges, files, clock, log, RunProcess::start);
    }

    FineTuning(FineTuningSettings settings, JudgeSettings judges, FileStore files, InstantSource clock,
            Consumer<String> log, JobRun.Launcher launcher) {
        this.launcher = launcher;
        this.judges = judges;
        this.graders = judges.open(Optional.empty());
        JobPlan.require(settings);
        this.settings = settings;
        this.folder = settings.jobs().toAbsolutePath().resolve("runs");
        this.files = files;
        this.clock = clock;
        this.log = log;
        PrivateFolders.create(folder);
        WholeFolder.clearIncomplete(folder);
        for (String name : AtomicFiles.names(folder)) {
            if (name.startsWith(ASIDE)) {
                FileStore.remove(folder.resolve(name));
            } else if (name.startsWith("ftjob-") && new WholeFolder(folder.resolve(name)).exists()) {
                try {
                    jobs.put(name, Job.read(folder.resolve(name), clock, log));
                } catch (RuntimeException damaged) {
                    log.accept("the fine-tuning job " + folder.resolve(name) + " is left out: " + damaged.getMessage());
                }
            }
        }
        jobs.values().forEach(job -> {
            if (job.status() == Job.Status.VALIDATING_FILES) { threads.execute(() -> prepare(job)); }
            job.become(Job.Status.QUEUED, Job.Status.RUNNING);
        });
        schedule();
    }

    /**
     * Accepts a job.
     *
     * @param repeated whether the client retries a request without a response
     */
    Job create(Fields body, boolean repeated) {
        synchronized (recent) {
            long oldest = clock.instant().minus(REPEATED).getEpochSecond();
            recent.values().removeIf(job -> job.json().path("created_at").longValue() < oldest);
            Job former = recent.get(body.json());
            if (repeated && former != null) { return former; }
            JobRequest request = JobRequest.of(body);
            request.requireNew();
            request.grader().ifPresent(this::grader);
            String base = base(request.model());
            StoredFile training = file("training_file", request.trainingFile());
            Optional<StoredFile> validation = request.validationFile().map(id -> file("validation_file", id));
            String id = Ids.next("ftjob-");
            Path aside = folder.resolve(ASIDE + id);
            try {
                AtomicFiles.createFolder(aside);
                files.copy(training, aside.resolve(JobPlan.source(JobPlan.TRAINING)));
                validation.ifPresent(file -> files.copy(file, aside.resolve(JobPlan.source(JobPlan.VALIDATION))));
                Job.write(aside, id, body, request, displayName(base), clock.instant().getEpochSecond());
                new WholeFolder(folder.resolve(id)).install(aside);
            } catch (IOException | UncheckedIOException failure) {
                FileStore.remove(aside);
                throw failure instanceof IOException io ? FileStore.noRoom(io) : (UncheckedIOException) failure;
            }
            Job job = Job.read(folder.resolve(id), clock, log);
            jobs.put(id, job);
            recent.put(body.json(), job);
            job.events().info("Created fine-tuning job: " + id);
            if (!base.equals(request.model())) {
                job.events().info("This server trains " + job.base() + " for the name " + request.model()
                        + ": evaluate the result before you replace the former model");
            }
            if (request.integrations() > 0) {
                job.events().warn("integrations are ignored: this server sends nothing to other services");
            }
            threads.execute(() -> prepare(job));
            return job;
        }
    }

    /** @throws ApiException with status 400 for an invalid grader */
    Grader grader(JsonNode grader) {
        try {
            return graders.graders().read(grader);
        } catch (GraderException mistake) {
            throw ApiException.badField(mistake.field(), String.valueOf(mistake.getMessage())).code(mistake.code());
        }
    }

    /** Returns the model to train for a requested name. */
    private String base(String name) {
        if (name.startsWith("ft:")) {
            if (models().containsKey(name)) { return name; }
            throw ApiException.notFound("there is no model '" + name + "' on this server. Models that were tuned at"
                    + " OpenAI cannot be transferred: train a new model from the same"
                    + " file").at("model").code("model_not_found");
        }
        return settings.base(name)
                .orElseThrow(() -> ApiException.badField("model", "this server trains no model for the"
                        + " name '" + name + "'. Its operator can add one to the configuration: base_models: {" + name
                        + ": ORG/MODEL}").code("model_not_found"));
    }

    /** Returns the model's name for clients, without the path of its folder. */
    private static String displayName(String base) {
        return Files.isDirectory(Path.of(base)) ? String.valueOf(Path.of(base).getFileName()) : base;
    }

    private StoredFile file(String field, String id) {
        StoredFile file = files.find(id).orElseThrow(() -> ApiException.badField(field,
                "there is no file '" + id + "': upload it first").code("invalid_" + field));
        if (!file.purpose().equals(StoredFile.FINE_TUNE)) {
            throw ApiException.badField(field, "the file " + id + " has the purpose " + file.purpose()
                    + ", expected fine-tune").code("invalid_" + field);
        }
        return file;
    }

    /** Validates the data and creates the configuration of the run. */
    private void prepare(Job job) {
        try {
            job.events().info("Validating training file: " + job.request().trainingFile());
            TrainingFile training = convert(job, JobPlan.TRAINING, "training_file", job.request().trainingFile());
            Optional<String> validation = job.request().validationFile();
            if (validation.isPresent()) { convert(job, JobPlan.VALIDATION, "validation_file", validation.get()); }
            Map<String, Double> numbers = JobPlan.hyperparameters(job.request(), training.rows());
            String named = base(job.request().model());
            String base = Optional.ofNullable(models().get(named)).map(Path::toString).orElse(named);
            JobPlan.of(job.request(), settings, judges, job.folder(), base, numbers, training.completions())
                    .write(job.folder());
            job.choose(numbers);
            if (job.become(Job.Status.QUEUED, Job.Status.VALIDATING_FILES)) {
                job.events().info("Files validated, moving job to queued state");
            }
        } catch (UnusableFileException mistake) {
            fail(job, mistake.code, String.valueOf(mistake.getMessage()), Optional.of(mistake.field));
        } catch (IOException | RuntimeException failure) {
            fail(job, "server_error", String.valueOf(failure.getMessage()), Optional.empty());
        } finally {
            schedule();
        }
    }

    /** A file without usable training data. */
    private static final class UnusableFileException extends RuntimeException {
        private final String field;
        private final String code;

        UnusableFileException(String field, String code, String message) {
            super(message);
            this.field = field;
            this.code = code;
        }
    }

    private TrainingFile convert(Job job, String name, String field, String id) throws IOException {
        String label = files.find(id).map(StoredFile::filename).orElse("the file") + " (" + id + ")";
        TrainingFile file = TrainingFile.convert(job.folder().resolve(JobPlan.source(name)), job.folder().resolve(name),
                job.request().method());
        if (file.wrong() > 0) { throw new UnusableFileException(field, "invalid_" + field, file.summary(label)); }
        if (file.rows() == 0) { throw new UnusableFileException(field, "invalid_n_examples", label + " has no rows"); }
        if (file.rows() < 10 && field.equals("training_file")) {
            job.events().warn(label + " has fewer than the 10 rows that OpenAI requires (" + file.rows() + "): expect a"
                    + " small effect");
        }
        if (!file.ignored().isEmpty()) {
            job.events().warn("fields of " + label + " that are not used, with the number of rows: " + file.ignored());
        }
        return file;
    }

    private void fail(Job job, String code, String message, Optional<String> param) {
        job.events().error(message);
        job.change(state -> {
            state.put("status", Job.Status.FAILED.key()).put("finished_at", clock.instant().getEpochSecond());
            state.putObject("error").put("code", code).put("message", message).put("param", param.orElse(null));
        });
    }

    /** Starts waiting jobs in order, up to the limit of parallel jobs. */
    private synchronized void schedule() {
        for (Job job : jobs.values()) {
            if (closing || running.size() >= settings.parallelJobs()) { return; }
            if (job.status() == Job.Status.VALIDATING_FILES) { return; } // an earlier job; validation calls this again
            if (job.status() == Job.Status.QUEUED && !running.containsKey(job.id())) {
                running.put(job.id(), Optional.empty());
                threads.execute(() -> train(job));
            }
        }
    }

    private void train(Job job) {
        try {
            RunProcess.awaitFormer(job.folder());
            Optional<JobProcess.End> former = JobProcess.End.read(job.folder()).filter(JobProcess.End::finished);
            if (former.isEmpty() && job.become(Job.Status.RUNNING, Job.Status.QUEUED)) {
                JobProcess.End.clear(job.folder());
                job.events().info("Fine-tuning job started");
                try (JobRun process = launcher.start(job.folder())) {
                    running.put(job.id(), Optional.of(process));
                    if (closing || job.status() != Job.Status.RUNNING) { process.release(); }
                    while (!process.await(LOOK)) { look(job); }
                    look(job);
                    former = Optional.of(process.end());
                }
            }
            former.ifPresent(end -> ended(job, end));
        } catch (IOException | RuntimeException failure) {
            fail(job, "server_error", String.valueOf(failure.getMessage()), Optional.empty());
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            running.remove(job.id());
            schedule();
        }
    }

    /** Converts new metrics and warnings of the run to events. */
    private void look(Job job) {
        StoredWarnings.texts(job.run(), () -> RunProcess.log(job.folder()))
                .forEach(warning -> job.events().warnOnce(forClients(job, warning)));
        List<MetricRow> rows = JobMetrics.rows(job.run().resolve("metrics.jsonl"));
        if (rows.isEmpty()) { return; }
        double epochs = job.json().path("hyperparameters").path("n_epochs").asDouble(1);
        MetricRow first = rows.getFirst();
        MetricRow last = rows.getLast();
        long total = rows.stream().filter(row -> row.values().containsKey("epoch")).reduce((_, later) -> later)
                .map(row -> JobMetrics.total(row, epochs)).orElse(last.step());
        rows.forEach(row -> job.events().metrics(row, total));
        if (last.step() > first.step() && job.status() == Job.Status.RUNNING) {
            double pace = (last.time() - first.time()) / (last.step() - first.step());
            long finish = Math.round(last.time() + pace * (total - last.step()));
            if (Math.abs(finish - job.json().path("estimated_finish").asLong(0)) > 1) {
                job.change(state -> state.put("estimated_finish", finish));
            }
        }
    }

    private void ended(Job job, JobProcess.End end) {
        if (job.status() == Job.Status.CANCELLED) { return; }
        if (end.finished()) {
            succeed(job);
        } else if (!end.error().isEmpty()) {
            fail(job, end.data() ? "invalid_training_file" : "server_error", forClients(job, end.error()),
                    end.data() ? Optional.of("training_file") : Optional.empty());
        } else if (!closing) { // paused, or already resumed: schedule() continues it
            job.become(Job.Status.QUEUED, Job.Status.RUNNING);
        }
    }

    /** Removes local paths from a message of the run, and names its settings as clients know them. */
    private static String forClients(Job job, String message) {
        return JobPlan.inClientTerms(job.request().method(),
                message.replace(job.folder() + File.separator, "").replace(job.folder().toString(), job.id()));
    }

    private void succeed(Job job) {
        RunHistory history = RunHistory.read(job.run().resolve("metrics.jsonl"));
        byte[] csv = JobMetrics.csv(history).getBytes(StandardCharsets.UTF_8);
        Optional<StoredFile> results = Optional.empty();
        try (FileStore.Incoming content = files.receive(new ByteArrayInputStream(csv), csv.length)) {
            results = Optional.of(content.keep("step_metrics.csv", StoredFile.RESULTS, OptionalLong.empty()));
        } catch (ApiException | UncheckedIOException full) {
            job.events().warn("the result file was not stored: " + full.getMessage());
        }
        Optional<String> id = results.map(StoredFile::id);
        RunVerdict.read(job.run()).ifPresent(verdict -> {
            String message = forClients(job,
                    "Verdict: " + verdict.verdict() + ": " + verdict.reason());
            if (verdict.findings().isEmpty()) {
                job.events().info(message);
            } else {
                job.events().warn(message);
            }
        });
        job.events().info("New fine-tuned model created: " + job.modelName());
        job.events().info("The job has successfully completed");
        job.change(state -> {
            state.put("status", Job.Status.SUCCEEDED.key()).put("finished_at", clock.instant().getEpochSecond())
                    .put("fine_tuned_model", job.modelName())
                    .put("trained_tokens", (long) history.last("num_tokens").orElse(0)).putNull("estimated_finish");
            id.ifPresent(file -> state.putArray("result_files").add(file));
        });
    }

    Page<Job> list(Predicate<Job> wanted, Page.Request request) {
        return Page.of(jobs.values().stream().filter(wanted).toList(), Job::id, request);
    }

    Job require(String id) {
        return Optional.ofNullable(jobs.get(id)).orElseThrow(() -> FileStore.unknown("fine_tuning_job_id",
                "fine-tuning job", id));
    }

    Job cancel(String id) {
        Job job = require(id);
        move(job, Job.Status.CANCELLED, Job.Status.VALIDATING_FILES, Job.Status.QUEUED, Job.Status.RUNNING,
                Job.Status.PAUSED);
        job.change(state -> state.put("finished_at", clock.instant().getEpochSecond()).putNull("estimated_finish"));
        job.events().info("Fine-tuning job cancelled");
        return job;
    }

    Job pause(String id) {
        Job job = require(id);
        move(job, Job.Status.PAUSED, Job.Status.QUEUED, Job.Status.RUNNING);
        job.events().info("Fine-tuning job paused");
        return job;
    }

    /** Resumes a paused job, or a job that failed with a server error. */
    Job resume(String id) {
        Job job = require(id);
        boolean mended = job.status() == Job.Status.FAILED
                && job.json().path("error").path("code").asString("").equals("server_error")
                && Files.exists(job.folder().resolve("run.json"));
        move(job, Job.Status.QUEUED, mended ? Job.Status.FAILED : Job.Status.PAUSED);
        job.change(state -> state.putNull("error").putNull("finished_at"));
        job.events().info("Fine-tuning job resumed");
        schedule();
        return job;
    }

    private void move(Job job, Job.Status next, Job.Status... from) {
        if (!job.become(next, from)) {
            throw ApiException.badRequest("the job " + job.id() + " is " + job.status().key() + ", expected "
                    + Arrays.stream(from).map(Job.Status::key).collect(Collectors.joining(" or ")))
                    .code("invalid_job_status");
        }
        if (next == Job.Status.QUEUED) { return; } // another thread may already have started the resumed run
        running.getOrDefault(job.id(), Optional.empty()).ifPresent(JobRun::release);
    }

    /** Returns the folders of all trained models by their served names. */
    public Map<String, Path> models() {
        Map<String, Path> models = new LinkedHashMap<>();
        jobs.values().forEach(job -> models.putAll(job.models()));
        return models;
    }

    /**
     * Deletes a model from disk but keeps its job.
     *
     * @return whether the model existed
     */
    public boolean delete(String name) {
        Optional<Job> owner = jobs.values().stream().filter(job -> job.models().containsKey(name)).findFirst();
        if (owner.isEmpty()) { return false; }
        if (!owner.get().status().ended() || running.containsKey(owner.get().id())) {
            throw ApiException.badRequest("the model " + name + " belongs to the job " + owner.get().id()
                    + ", which may still need it: cancel the job first");
        }
        FileStore.remove(Objects.requireNonNull(owner.get().models().get(name)));
        return true;
    }

    /** Lets running jobs save a checkpoint, from which they continue at the next start. */
    @Override public void close() {
        closing = true;
        running.values().forEach(process -> process.ifPresent(JobRun::release));
        threads.close();
        graders.close();
    }
}
