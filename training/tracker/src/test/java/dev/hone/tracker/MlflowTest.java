package dev.hone.tracker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.tensor.Machine;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;
import dev.hone.train.report.Trackers;
import dev.hone.train.settings.RunSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A small server that answers as MLflow's; {@code testing/checks/tracker} uses a real one. */
class MlflowTest {
    private static final JsonMapper JSON = new JsonMapper();

    private record Call(String path, JsonNode body) {}

    @TempDir
    Path out;

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicBoolean known = new AtomicBoolean();
    private final Set<String> workspaces = ConcurrentHashMap.newKeySet();
    /** Only requests with this text fail. */
    private volatile String failing = "";
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            boolean fails = new String(body, StandardCharsets.UTF_8).contains(failing)
                    && failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
            workspaces.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-MLFLOW-WORKSPACE")));
            boolean deleted = "experiment_name=old".equals(exchange.getRequestURI().getQuery());
            String path = exchange.getRequestURI().getPath().replaceFirst("/api/2.0/(mlflow/)?", "");
            String answer = switch (path) {
                case "experiments/get-by-name" -> deleted
                        ? "{\"experiment\": {\"experiment_id\": \"3\", \"lifecycle_stage\": \"deleted\"}}"
                        : "{\"message\": \"no such experiment\"}";
                case "runs/get" ->
                    "{\"run\": {\"info\": {\"run_id\": \"given\", \"artifact_uri\": \"s3://bucket/7\"}}}";
                case "experiments/create" -> "{\"experiment_id\": \"7\"}";
                case "runs/create" ->
                    "{\"run\": {\"info\": {\"run_id\": \"r1\", \"artifact_uri\": \"mlflow-artifacts:/7/r1/artifacts\"}}}";
                case "runs/search" -> known.get()
                        ? "{\"runs\": [{\"info\": {\"run_id\": \"old\", \"artifact_uri\": \"s3://bucket/7\"}}]}"
                        : "{}";
                default -> "{}";
            };
            if (!fails) {
                calls.add(new Call(path,
                        body.length == 0 || body[0] != '{' ? JSON.createObjectNode() : JSON.readTree(body)));
            }
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(fails ? 503 : path.endsWith("get-by-name") && !deleted ? 404 : 200,
                    bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() { server.stop(0); }

    private RunSettings settings(String... more) {
        List<String> words = new ArrayList<>(List.of("--out", out.toString(), "--report_to", "mlflow"));
        words.addAll(List.of(more));
        Config config = ConfigReader.of(List.of(RunSettings.class)).parse(words);
        return config.get(RunSettings.class);
    }

    private RunListener open(RunSettings settings, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(more);
        environment.putIfAbsent("MLFLOW_TRACKING_URI", "http://127.0.0.1:" + server.getAddress().getPort() + "/");
        return new Mlflow(environment).open(settings, messages::add);
    }

    static void start(RunListener listener) {
        Map<String, Object> configuration = new LinkedHashMap<>();
        IntStream.range(0, 150).forEach(i -> configuration.put("setting_" + i, i));
        listener.started(new RunManifest(List.of("sft"), 1, Instant.EPOCH, Optional.empty(), configuration, Map.of(),
                Map.of(), "texts", List.of(), Machine.here()), 2);
    }

    private void run(RunListener listener) {
        start(listener);
        listener.metrics(1, Map.of("loss", 2.5));
        listener.metrics(2, Map.of("rewards/numeric:match/mean", Double.NaN));
        listener.ended(Map.of());
        listener.close();
    }

    private List<Call> calls(String path) { return calls.stream().filter(call -> call.path().equals(path)).toList(); }

    @Test
    void aRunHasItsSettingsAndMetrics() {
        run(open(settings("--project", "chats", "--run_name", "first"),
                Map.of("MLFLOW_TAGS", "{\"team\": \"search\"}")));

        assertThat(calls("experiments/create").getFirst().body().path("name").asString()).isEqualTo("chats");
        JsonNode created = calls("runs/create").getFirst().body();
        assertThat(created.path("run_name").asString()).isEqualTo("first");
        assertThat(created.path("tags").toString())
                .contains("{\"key\":\"team\",\"value\":\"search\"}".substring(1, 10));
        List<JsonNode> batches = calls("runs/log-batch").stream().map(Call::body).toList();
        assertThat(batches.stream().mapToInt(batch -> batch.path("params").size())).contains(100, 50);
        List<JsonNode> metrics = batches.stream().flatMap(batch -> batch.path("metrics").valueStream()).toList();
        assertThat(metrics).hasSize(2);
        assertThat(metrics.getFirst().path("value").asDouble()).isEqualTo(2.5);
        assertThat(metrics.getLast().path("key").asString()).isEqualTo("rewards/numeric_match/mean");
        assertThat(metrics.getLast().path("value").asString()).isEqualTo("NaN");
        assertThat(calls("runs/update").getLast().body().path("status").asString()).isEqualTo("FINISHED");
        assertThat(messages).isEmpty();
    }

    @Test
    void anOutageLosesNothing() {
        failures.set(2);
        run(open(settings(), Map.of()));
        assertThat(calls("runs/log-batch").stream().mapToInt(call -> call.body().path("metrics").size()).sum())
                .isEqualTo(2);
        assertThat(messages).isEmpty();
    }

    @Test
    void anOutageDuringTheSettingsCreatesNoSecondRun() {
        failing = "params";
        failures.set(1);
        run(open(settings(), Map.of()));
        assertThat(calls("runs/create")).hasSize(1);
        assertThat(calls("runs/log-batch").stream().mapToInt(call -> call.body().path("params").size()).sum())
                .isEqualTo(150);
    }

    @Test
    void aDeletedExperimentIsReportedDuringTheRun() {
        try (RunListener listener = open(settings("--project", "old"), Map.of())) {
            start(listener);
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                listener.step(1, Map.of());
                return !messages.isEmpty();
            });
            listener.step(2, Map.of());
            assertThat(messages).singleElement().asString().contains("warning:", "the experiment old is deleted");
        }
    }

    @Test
    void variablesSelectExperimentRunAndWorkspace() {
        run(open(settings(), Map.of("MLFLOW_EXPERIMENT_ID", "12", "MLFLOW_WORKSPACE", "team")));
        assertThat(calls("runs/create").getFirst().body().path("experiment_id").asString()).isEqualTo("12");
        assertThat(workspaces).containsOnly("team");
        calls.clear();
        run(open(settings(), Map.of("MLFLOW_RUN_ID", "given", "MLFLOW_TRACKING_INSECURE_TLS", "true")));
        assertThat(calls("runs/create")).isEmpty();
        assertThat(calls("runs/log-batch")).anyMatch(call -> call.body().has("params"))
                .allMatch(call -> call.body().path("run_id").asString().equals("given"));
        assertThat(messages).singleElement().asString().contains("does not read MLFLOW_TRACKING_INSECURE_TLS");
    }

    @Test
    void aResumedRunContinuesItsRun() {
        known.set(true);
        run(open(settings("--resume"), Map.of()));
        assertThat(calls("runs/create")).isEmpty();
        assertThat(calls("runs/log-batch")).allMatch(call -> call.body().path("run_id").asString().equals("old"));
    }

    @Test
    void modelAndReportAreUploadedOnRequest() throws IOException {
        Files.createDirectories(out.resolve("model"));
        Files.writeString(out.resolve("model/a b.txt"), "x");
        Files.writeString(out.resolve("report.html"), "x");
        run(open(settings(), Map.of("HF_MLFLOW_LOG_ARTIFACTS", "1")));
        assertThat(calls).extracting(Call::path).contains("mlflow-artifacts/artifacts/7/r1/artifacts/report.html",
                "mlflow-artifacts/artifacts/7/r1/artifacts/model/a b.txt");
    }

    @Test
    void aMissingAddressIsNamed() {
        assertThatThrownBy(() -> new Mlflow(Map.of()).open(settings(), messages::add))
                .hasMessageContaining("MLFLOW_TRACKING_URI is not set");
        assertThatThrownBy(() -> open(settings(), Map.of("MLFLOW_TRACKING_URI", "databricks")))
                .hasMessageContaining("expected the address of a server");
    }

    @Test
    void anUnknownTrackerIsReported() {
        RunSettings settings = ConfigReader.of(List.of(RunSettings.class))
                .parse(List.of("--out", out.toString(), "--report_to", "comet_ml")).get(RunSettings.class);
        assertThat(Trackers.open(settings, messages::add)).isEmpty();
        assertThat(messages).singleElement().asString().contains("comet_ml", "mlflow, trackio, wandb");
    }
}
