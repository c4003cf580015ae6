package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.files.Ids;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.RunFolder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A job with its folder: the request, the job object for clients ({@code job.json}), events, data and the run. Changes
 * are stored on disk before clients can see them.
 */
final class Job {
    /** Must never change, since clients read their organisation from job objects. */
    private static final String ORGANISATION = "org-hone";
    private static final String STATE = "job.json";
    private static final String REQUEST = "request.json";
    private static final int NAMED = 8;

    /** States in chronological order. */
    enum Status {
        VALIDATING_FILES, QUEUED, RUNNING, PAUSED, SUCCEEDED, FAILED, CANCELLED;

        String key() { return name().toLowerCase(Locale.ROOT); }

        boolean ended() { return this == SUCCEEDED || this == FAILED || this == CANCELLED; }
    }

    private final Path folder;
    private final JobRequest request;
    private final JobEvents events;
    private final Consumer<String> log;
    private volatile ObjectNode state;

    private Job(Path folder, JobRequest request, ObjectNode state, InstantSource clock, Consumer<String> log) {
        this.folder = folder;
        this.request = request;
        this.state = state;
        this.log = log;
        this.events = new JobEvents(folder, clock, log);
    }

    /** Writes a new job to a hidden folder. {@link #read} opens it after the folder has been moved. */
    static void write(Path aside, String id, Fields body, JobRequest request, String base, long now) {
        ObjectNode state = Json.MAPPER.createObjectNode().put("id", id).put("object", "fine_tuning.job")
                .put("created_at", now).putNull("finished_at").put("status", Status.VALIDATING_FILES.key())
                .put("model", base).putNull("fine_tuned_model").put("organization_id", ORGANISATION)
                .put("training_file", request.trainingFile())
                .put("validation_file", request.validationFile().orElse(null));
        state.putArray("result_files");
        state.put("seed", request.seed()).putNull("trained_tokens").putNull("error").putNull("estimated_finish");
        state.set("integrations", Json.MAPPER.valueToTree(body.items("integrations")));
        state.set("metadata", Json.MAPPER.valueToTree(request.metadata()));
        state.put("user_provided_suffix", request.suffix().orElse(null));
        hyperparameters(state, request, Map.of());
        AtomicFiles.replace(aside.resolve(REQUEST), Json.MAPPER.writeValueAsBytes(body.json()));
        AtomicFiles.replace(aside.resolve(STATE), Json.MAPPER.writeValueAsBytes(state));
    }

    static Job read(Path folder, InstantSource clock, Consumer<String> log) {
        JobRequest request = JobRequest.of(Fields.parse(AtomicFiles.read(folder.resolve(REQUEST))));
        JsonNode state = Json.MAPPER.readTree(AtomicFiles.read(folder.resolve(STATE)));
        Ids.seen(state.path("id").asString(""));
        return new Job(folder, request, (ObjectNode) state, clock, log);
    }

    /** Adds the hyperparameters, with {@code auto} for those that are not chosen yet. */
    private static void hyperparameters(ObjectNode state, JobRequest request, Map<String, Double> chosen) {
        ObjectNode numbers = Json.MAPPER.createObjectNode();
        for (String key : Stream.concat(Stream.of("n_epochs", "batch_size", "learning_rate_multiplier"),
                Stream.concat(request.hyperparameters().keySet().stream(), chosen.keySet().stream())).distinct()
                .toList()) {
            Optional<Double> value = Optional.ofNullable(chosen.getOrDefault(key, request.hyperparameters().get(key)));
            if (value.isEmpty()) {
                numbers.put(key, "auto");
            } else if (value.get() == Math.rint(value.get()) && !key.equals("learning_rate_multiplier")) {
                numbers.put(key, value.get().longValue());
            } else {
                numbers.put(key, value.get());
            }
        }
        request.effort().ifPresent(effort -> numbers.put("reasoning_effort", effort));
        state.set("hyperparameters", numbers);
        ObjectNode method = Json.MAPPER.createObjectNode().put("type", request.method().key());
        ObjectNode details = method.putObject(request.method().key());
        details.set("hyperparameters", numbers.deepCopy());
        request.grader().ifPresent(grader -> details.set("grader", grader));
        request.responseFormat().ifPresent(format -> details.set("response_format", format));
        state.set("method", method);
    }

    String id() { return state.path("id").stringValue(); }

    Path folder() { return folder; }

    Path run() { return folder.resolve(JobPlan.RUN); }

    JobRequest request() { return request; }

    JobEvents events() { return events; }

    /** The base model. */
    String base() { return state.path("model").stringValue(); }

    Status status() { return Status.valueOf(state.path("status").stringValue().toUpperCase(Locale.ROOT)); }

    /** Returns the job object in OpenAI's format. */
    ObjectNode json() { return state.deepCopy(); }

    /** Changes the job. If the disk is full, the change remains in memory and is stored with the next one. */
    synchronized void change(Consumer<ObjectNode> change) {
        ObjectNode next = state.deepCopy();
        change.accept(next);
        try {
            AtomicFiles.replace(folder.resolve(STATE), Json.MAPPER.writeValueAsBytes(next));
        } catch (UncheckedIOException full) {
            log.accept("the state of the fine-tuning job " + id() + " was not stored: " + full.getMessage());
        }
        state = next;
    }

    /**
     * Changes the status if the job is in one of the given states.
     *
     * @return whether the status was changed
     */
    synchronized boolean become(Status next, Status... from) {
        if (!List.of(from).contains(status())) { return false; }
        change(job -> job.put("status", next.key()));
        return true;
    }

    void choose(Map<String, Double> numbers) { change(job -> hyperparameters(job, request, numbers)); }

    /** The served name of the trained model. */
    String modelName() {
        String base = base().substring(base().lastIndexOf('/') + 1).toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9._-]", "-");
        String former = base().startsWith("ft:") ? base().split(":")[1] : base;
        return "ft:" + former + ":" + ORGANISATION.replace("org-", "") + ":"
                + request.suffix().map(suffix -> suffix.replaceAll("[^\\w.-]+", "-")).orElse("") + ":"
                + id().substring(id().length() - NAMED);
    }

    /** Returns the folders of the trained model and its checkpoints by their served names. */
    Map<String, Path> models() {
        Map<String, Path> models = new LinkedHashMap<>();
        if (status() == Status.SUCCEEDED) {
            new RunFolder(run()).finished().stream().filter(model -> model.endsWith("model")).findFirst()
                    .ifPresent(model -> models.put(modelName(), model));
        }
        CheckpointFolder checkpoints = new CheckpointFolder(run(), _ -> {});
        checkpoints.steps().forEach(step -> models.put(checkpoint(step), checkpoints.path(step)));
        return models;
    }

    String checkpoint(long step) { return modelName() + ":ckpt-step-" + step; }
}
