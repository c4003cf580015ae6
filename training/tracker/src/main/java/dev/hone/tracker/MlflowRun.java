package dev.hone.tracker;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;
import dev.hone.train.settings.RunSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A run in MLflow: settings as params, metrics with their steps, and with {@code HF_MLFLOW_LOG_ARTIFACTS} the model and the
 * report. A resumed run continues the MLflow run that it started.
 */
final class MlflowRun implements RunListener {
    /** Limits of MLflow for one request, and for the length of a value. */
    private static final int METRICS = 1000;
    private static final int PARAMS = 100;
    private static final int LENGTH = 500;
    private static final String FOLDER = "hone.folder";

    private record Metric(String key, Object value, long timestamp, long step) {}

    private final MlflowServer server;
    private final RunSettings settings;
    private final Map<String, String> environment;
    private final Consumer<String> messages;
    private final Outbox outbox;
    private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
    // Used by the deliveries, which run one after the other.
    private String id = "";
    private String artifacts = "";
    private boolean needsParams;
    private boolean ended;

    MlflowRun(MlflowServer server, RunSettings settings, Map<String, String> environment, Consumer<String> messages) {
        this.server = server;
        this.settings = settings;
        this.environment = environment;
        this.messages = messages;
        this.outbox = new Outbox("mlflow", Duration.ofSeconds(1));
    }

    @Override public void started(RunManifest run, long totalSteps) {
        long time = run.started().toEpochMilli();
        outbox.add(() -> open(run, time));
        List<Map<String, String>> params = run.configuration().entrySet().stream()
                .map(setting -> entry(setting.getKey(), String.valueOf(setting.getValue()))).toList();
        for (int i = 0; i < params.size(); i += PARAMS) { // apart from open, whose repetition would create another run
            List<Map<String, String>> batch = params.subList(i, Math.min(i + PARAMS, params.size()));
            outbox.add(() -> {
                if (needsParams) { server.post("runs/log-batch", Map.of("run_id", id, "params", batch)); }
            });
        }
    }

    @Override public void step(long step, Map<String, Double> values) {
        outbox.newRefusal().ifPresent(reason -> Notice.warning("tracker_failed", "report_to mlflow: " + reason
                + ". The training continues").sendTo(messages));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private void open(RunManifest run, long time) throws IOException, InterruptedException {
        Optional<String> given = variable("MLFLOW_RUN_ID");
        if (given.isPresent()) {
            JsonNode known = server.find("runs/get", "run_id", given.get()).orElseThrow(
                    () -> new MlflowServer.RefusedException("MLFLOW_RUN_ID is " + given.get() + ", but "
                            + server.address() + " has no such run"))
                    .path("run");
            reopen(known.path("info"));
            needsParams = known.at("/data/params").valueStream() // MLflow refuses to change them
                    .noneMatch(param -> run.configuration().containsKey(param.path("key").asString("")));
            return;
        }
        String experiment = experiment();
        String folder = settings.out().toAbsolutePath().normalize().toString();
        Optional<JsonNode> earlier = settings.resume() ? earlier(experiment, folder) : Optional.empty();
        if (earlier.isPresent()) {
            reopen(earlier.get());
            return;
        }
        List<Map<String, String>> tags = new ArrayList<>(List.of(entry(FOLDER, digest(folder)),
                entry("mlflow.source.name", "hone"), entry("mlflow.note.content", String.join(" ", run.command()))));
        tags().forEach((key, value) -> tags.add(entry(key, value)));
        JsonNode info = server.post("runs/create", Map.of("experiment_id", experiment, "start_time", time, "run_name",
                settings.runName().orElse(settings.out().toAbsolutePath().normalize().getFileName().toString()), "tags",
                tags)).path("run").path("info");
        id = info.path("run_id").asString();
        artifacts = info.path("artifact_uri").asString();
        needsParams = true;
    }

    private void reopen(JsonNode info) throws IOException, InterruptedException {
        id = info.path("run_id").asString();
        artifacts = info.path("artifact_uri").asString();
        server.post("runs/update", Map.of("run_id", id, "status", "RUNNING"));
    }

    /** The run that this folder had before, if the server still has it. */
    private Optional<JsonNode> earlier(String experiment, String folder) throws IOException, InterruptedException {
        JsonNode found = server.post("runs/search", Map.of("experiment_ids", List.of(experiment), "max_results", 1,
                "filter", "tags.`" + FOLDER + "` = '" + digest(folder) + "'", "order_by",
                List.of("attributes.start_time DESC")));
        return found.path("runs").valueStream().findFirst().map(run -> run.path("info"));
    }

    private String experiment() throws IOException, InterruptedException {
        Optional<String> named = settings.project().or(() -> variable("MLFLOW_EXPERIMENT_NAME"));
        Optional<String> numbered = variable("MLFLOW_EXPERIMENT_ID");
        if (named.isEmpty() && numbered.isPresent()) { return numbered.get(); }
        String name = named.orElse("hone");
        Optional<JsonNode> known = server.find("experiments/get-by-name", "experiment_name", name);
        if (known.filter(found -> found.at("/experiment/lifecycle_stage").asString("").equals("deleted")).isPresent()) {
            throw new MlflowServer.RefusedException(
                    "the experiment " + name + " is deleted: restore it, or name another"
                            + " with --project");
        }
        return known.isPresent()
                ? known.get().path("experiment").path("experiment_id").asString()
                : server.post("experiments/create", Map.of("name", name)).path("experiment_id").asString();
    }

    /** {@code MLFLOW_TAGS}: a JSON object. */
    private Map<String, String> tags() {
        Map<String, String> tags = new LinkedHashMap<>();
        try {
            MlflowServer.JSON.readTree(environment.getOrDefault("MLFLOW_TAGS", "{}")).properties()
                    .forEach(tag -> tags.put(tag.getKey(), tag.getValue().asString()));
        } catch (JacksonException broken) {
            throw new MlflowServer.RefusedException("MLFLOW_TAGS is not a JSON object: " + broken.getOriginalMessage());
        }
        return tags;
    }

    private static Map<String, String> entry(String key, String value) {
        return Map.of("key", name(key), "value",
                value.length() > LENGTH ? value.substring(0, LENGTH - 1) + "…" : value);
    }

    /** A name with the characters that MLflow allows. */
    private static String name(String key) { return key.replaceAll("[^\\w.\\-/ ]", "_"); }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        long now = System.currentTimeMillis();
        values.forEach((key, value) -> metrics.add(new Metric(name(key),
                Double.isFinite(value) ? value : value.toString(), now, step)));
        outbox.add(this::sendMetrics);
    }

    /** Sends all that waits. After an outage the first delivery takes the rows of the later ones with it. */
    private void sendMetrics() throws IOException, InterruptedException {
        while (!metrics.isEmpty() && !id.isEmpty()) {
            List<Metric> batch = metrics.stream().limit(METRICS).toList();
            server.post("runs/log-batch", Map.of("run_id", id, "metrics", batch));
            batch.forEach(sent -> metrics.remove());
        }
    }

    @Override public void ended(Map<String, Double> results) {
        ended = true;
        if (Boolean.parseBoolean(environment.getOrDefault("HF_MLFLOW_LOG_ARTIFACTS", "false").replace("1", "true"))) {
            outbox.add(this::sendFiles);
        }
    }

    private void sendFiles() throws IOException, InterruptedException {
        String proxied = "mlflow-artifacts:";
        if (!artifacts.startsWith(proxied)) {
            throw new MlflowServer.RefusedException(
                    "the server keeps artifacts at " + artifacts + ", which only its own"
                            + " clients can reach; start it with --serve-artifacts to receive the model");
        }
        String place = artifacts.substring(proxied.length()).replaceFirst("^(//[^/]*)?/+", "");
        Path out = settings.out();
        List<Path> files = new ArrayList<>(List.of(out.resolve("report.html")));
        if (Files.isDirectory(out.resolve("model"))) { // an interrupted run has none
            try (Stream<Path> model = Files.walk(out.resolve("model"))) {
                files.addAll(model.toList());
            }
        }
        for (Path file : files) {
            if (Files.isRegularFile(file)) {
                server.upload(place + "/" + out.relativize(file).toString().replace('\\', '/'), file);
            }
        }
    }

    @Override public void close() {
        String status = ended ? "FINISHED" : "FAILED";
        outbox.add(() -> {
            if (id.isEmpty()) { return; }
            server.post("runs/update", Map.of("run_id", id, "status", status, "end_time", System.currentTimeMillis()));
        });
        outbox.close(Duration.ofSeconds(10))
                .ifPresent(problem -> Notice.warning("tracker_failed", "MLflow has not received everything: " + problem
                        + ". All metrics are in " + settings.out().resolve("metrics.jsonl")).sendTo(messages));
    }
}
