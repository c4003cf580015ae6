package dev.hone.serve.board;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.LockFile;
import dev.hone.config.io.TryParse;
import dev.hone.model.AdapterFolder;
import dev.hone.model.StoredManifest;
import dev.hone.serve.FileTail;
import dev.hone.serve.Json;
import dev.hone.stored.StoredJob;
import dev.hone.stored.StoredVerdict;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.classes.ClassReport;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.MetricRow;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.VerdictView;
import tools.jackson.databind.JsonNode;

/** A run in the list of the board. It reads only the manifest, the verdict and the end of the metrics, and only if they changed. */
final class ListedRun {
    static final String EVALUATION = "evaluation.json";
    private static final Pattern EXPORTED = Pattern.compile("[\\w.-]+\\.gguf(\\.Modelfile)?");
    private static final int TAIL = 1 << 16;
    private static final Pattern MEMORY = Pattern.compile("VmHWM:\\s+(\\d{1,15}) kB\\s+VmRSS:\\s+(\\d{1,15}) kB");
    /** A run of another machine, whose process is unknown here, counts as running if it wrote metrics so recently. */
    private static final Duration FRESH = Duration.ofMinutes(1);

    private final String id;
    private final RunFolder folder;
    private final RunRatings ratings;
    private Stamp metrics = Stamp.NONE;
    private Stamp manifest = Stamp.NONE;
    private StoredManifest about = StoredManifest.NONE;
    private Map<String, Double> last = Map.of();
    private long step;
    private Stamp judged = Stamp.NONE;
    private Optional<Verdict> verdict = Optional.empty();

    ListedRun(String id, Path folder) {
        this.id = id;
        this.folder = new RunFolder(folder);
        this.ratings = new RunRatings(folder);
    }

    /** Size and time of a file, to notice changes. */
    private record Stamp(long size, Instant time) {
        static final Stamp NONE = new Stamp(-1, Instant.EPOCH);

        static Stamp of(Path file) {
            try {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                return new Stamp(now.size(), now.lastModifiedTime().toInstant());
            } catch (IOException missing) {
                return NONE;
            }
        }
    }

    String id() { return id; }

    RunFolder folder() { return folder; }

    RunRatings ratings() { return ratings; }

    /** Empty unless the run is a pipeline. */
    Optional<JobProgress> job() { return JobProgress.read(folder.root()); }

    /** Adds a pipeline's stages to its entry in the list. */
    void describe(JobProgress job, Map<String, Object> entry) {
        Path root = folder.root();
        Instant changed = Stamp.of(root.resolve(StoredManifest.PIPELINE)).time();
        if ("stopped".equals(entry.get("state")) && job.isDone() && Files.exists(root.resolve("pipeline.html"))) {
            entry.put("state", "finished");
        }
        entry.put("job", job.json(switch (String.valueOf(entry.get("state"))) {
            case "starting", "running", "stopping" -> "running";
            case "waits_for_ratings" -> "waiting";
            case "failed" -> "failed";
            default -> "stopped";
        }));
        entry.replace("method", "", StoredJob.isIn(root) ? "rlhf" : "pipeline");
        entry.replace("started", "", changed.toString());
        entry.putAll(Map.of("share", job.share(), "changed", changed.toEpochMilli(), "version",
                entry.get("version") + "-" + changed));
    }

    synchronized StoredManifest about() {
        refresh();
        return about;
    }

    /** The verdict and its view. An evaluation of a single model has only a headline. */
    synchronized Map<String, Object> verdict() {
        refresh();
        return verdict.map(each -> Json.object("verdict", each.published(), "view", VerdictView.of(each))).orElseGet(
                () -> Map.of("verdict", Map.of("headline", scores(read(folder.root().resolve(EVALUATION))))));
    }

    boolean isEvaluation() {
        return Files.exists(folder.root().resolve(EVALUATION))
                || !Files.exists(folder.manifest()) && formMethod().equals("evaluate");
    }

    /** The command with which the board has started the run; empty for other runs. */
    private String formMethod() { return read(folder.root().resolve(RunStarter.FORM)).path("method").asString(""); }

    /** The names of the files to download: the reports, and exports that are not older than the model. */
    List<String> downloads() {
        Instant saved = model().map(model -> Stamp.of(model).time()).orElse(Instant.MAX);
        return AtomicFiles.childrenIfReadable(folder.root()).stream()
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .filter(file -> file.endsWith("report.html") || file.endsWith("pipeline.html")
                        || EXPORTED.matcher(String.valueOf(file.getFileName())).matches()
                                && !Stamp.of(file).time().isBefore(saved))
                .map(file -> String.valueOf(file.getFileName())).toList();
    }

    /** The end of a log, without the JVM's warning. */
    static String messages(Path log, int bytes) {
        return FileTail.read(log, bytes).lines().filter(line -> !line.contains("incubator modules"))
                .collect(Collectors.joining("\n"));
    }

    private void refresh() {
        Stamp written = Stamp.of(Files.exists(folder.verdict()) ? folder.verdict() : folder.root().resolve(EVALUATION));
        if (!written.equals(judged)) {
            judged = written;
            verdict = StoredVerdict.read(folder.root());
        }
        Stamp description = Stamp.of(folder.manifest());
        if (!description.equals(manifest)) {
            manifest = description;
            about = StoredManifest.read(folder.root());
        }
        Stamp rows = Stamp.of(folder.metrics());
        if (!rows.equals(metrics)) {
            metrics = rows;
            Map<String, Double> values = new LinkedHashMap<>();
            FileTail.read(folder.metrics(), TAIL).lines().flatMap(line -> MetricRow.parse(line).stream())
                    .forEach(row -> {
                        step = row.step();
                        values.putAll(row.values());
                    });
            last = values;
        }
    }

    private static String scores(JsonNode evaluation) {
        StringJoiner headline = new StringJoiner(", ",
                "Scores on " + evaluation.path("prompts").asInt(0) + " questions: ", "").setEmptyValue("");
        for (Map.Entry<String, JsonNode> score : evaluation.path("scores").properties()) {
            JsonNode mean = score.getValue().path("value");
            if (mean.isNumber()) {
                headline.add(String.format(Locale.ROOT, "%s %.3f", score.getKey(), mean.doubleValue()));
            }
        }
        return headline.toString();
    }

    private static JsonNode read(Path file) {
        return TryParse.json(Json.MAPPER, file).orElseGet(Json.MAPPER::createObjectNode);
    }

    /** The process that trains; empty if it has ended or runs on another machine. */
    Optional<ProcessHandle> process() {
        Path lock = folder.root().resolve(OutFolder.LOCK);
        Instant locked = Stamp.of(lock).time().plusSeconds(1);
        return LockFile.holder(lock).flatMap(ProcessHandle::of).filter(ProcessHandle::isAlive)
                .filter(process -> process.info().startInstant().map(locked::isAfter).orElse(true));
    }

    /** The folder of the trained model; empty until the run has finished. */
    Optional<Path> model() {
        return Optional.of(folder.root().resolve("model")).filter(model -> !RunFolder.isEarlier(model))
                .filter(model -> AdapterFolder.isAdapter(model) || Files.exists(model.resolve("config.json")));
    }

    /** When the run's records have last changed, in milliseconds since 1970. */
    long changed() {
        return Stream.of(folder.manifest(), folder.verdict(), folder.root().resolve(JobProgress.FILE))
                .mapToLong(file -> file.toFile().lastModified()).max().orElse(0);
    }

    /** Whether the run has its model, and needs no resuming. */
    synchronized boolean hasResult() {
        refresh();
        return model().isPresent() && !isInterrupted();
    }

    /** Whether the last check or a stage of the run has not come to its end. */
    private boolean isInterrupted() {
        return verdict.filter(Verdict::isUnfinished).isPresent() || job().filter(JobProgress::hasFailed).isPresent();
    }

    /**
     * A run that was stopped has an end in its manifest, too, but neither a model nor a later verdict. It can have done all
     * steps, but then it has a checkpoint.
     */
    private boolean isFinished() {
        if (about.isEmpty()) { return !judged.equals(Stamp.NONE); }
        return about.hasEnded() && (model().isPresent() || !judged.time().isBefore(manifest.time())
                || share() >= 1 && new CheckpointFolder(folder.root(), _ -> {}).steps().isEmpty());
    }

    /** @param started state of the process if the board started it */
    synchronized Map<String, Object> json(Optional<String> started) {
        refresh();
        Optional<ProcessHandle> process = about.hasEnded() ? Optional.empty() : process();
        boolean fresh = metrics.time().isAfter(Instant.now().minus(FRESH));
        boolean running = process.isPresent() || fresh && !about.hasEnded();
        String state = started.orElseGet(() -> running
                ? "running"
                : job().filter(JobProgress::hasFailed).isPresent()
                        ? "failed"
                        : isFinished() && !isInterrupted() ? "finished" : "stopped");
        Map<String, Double> latest = new LinkedHashMap<>();
        KeyMetrics.of(last.keySet()).names().stream().limit(2).forEach(name -> latest.put(name, last.get(name)));
        long changed = Math.max(metrics.time().toEpochMilli(), judged.time().toEpochMilli());
        Map<String, Object> run = Json.object("id", id, "state", state, "method",
                about.method().orElseGet(() -> isEvaluation() ? "evaluate" : formMethod()), "model",
                about.text("model"), "started",
                about.started().map(Instant::toString)
                        .orElse(judged.equals(Stamp.NONE) ? "" : judged.time().toString()),
                "step", step, "share", share(), "values", latest, "changed", changed, "version",
                metrics.size() + "-" + changed + "-" + state);
        if (state.equals("finished")) {
            run.put("verdict", verdict.map(each -> each.verdict().toString()).orElse(""));

            verdict.flatMap(VerdictView::figure).ifPresent(figure -> run.put("figure", figure));
            run.put("downloads", downloads());
        }
        if (state.equals("failed")) { run.put("downloads", downloads()); }
        if (about.schema().contains(ClassReport.SCHEMA)) { run.put("kind", "classifier"); }
        process.flatMap(ListedRun::memory).ifPresent(memory -> run.put("memory", memory));
        return run;
    }

    /** Share of the steps that are done, 0 to 1; -1 if unknown. */
    private double share() {
        double steps = about.number("max_steps");
        double epochs = about.number("num_train_epochs");
        double done = steps > 0 ? step / steps : epochs > 0 ? last.getOrDefault("epoch", 0.0) / epochs : -1;
        return Double.isFinite(done) ? Math.min(1, done) : -1;
    }

    /** Memory of a process in bytes, now and at its peak; only Linux reports it. */
    private static Optional<Map<String, Object>> memory(ProcessHandle process) {
        String status = FileTail.read(Path.of("/proc", String.valueOf(process.pid()), "status"), TAIL);
        Matcher sizes = MEMORY.matcher(status);
        return sizes.find()
                ? Optional.of(Json.object("now", 1024 * Long.parseLong(sizes.group(2)), "peak",
                        1024 * Long.parseLong(sizes.group(1))))
                : Optional.empty();
    }
}
