package dev.hone.serve.openai;

import module java.base;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The routes of {@code hone serve} behind a proxy that records requests, adds faults, and can answer as vLLM or SGLang.
 * With {@code -Dhone.exchanges=FILE}, it appends all requests and replies to a file, which
 * {@code testing/checks/cluster/protocols.py} validates with the classes of these servers.
 */
final class TestSampler implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String MODEL = "base";
    private static final Fault NO_FAULT = (path, request, server) -> server.call();

    /** Changes what the server answers. */
    @FunctionalInterface
    interface Fault {
        /** @param server answers the request, which the fault can change before */
        Answer answer(String path, ObjectNode request, Callable<Answer> server) throws Exception;
    }

    record Answer(int status, JsonNode body) {}

    record Call(String path, ObjectNode request) {}

    final List<Call> calls = new CopyOnWriteArrayList<>();
    volatile Fault fault = NO_FAULT;
    /** The --logprobs-mode of vLLM: processed_logprobs, or else raw_logprobs. */
    volatile boolean processed;

    private final String kind;
    private final boolean quantised;
    private final ServedModels models;
    private final WebServer server;
    private final HttpServer proxy;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /**
     * @param kind hone, vllm or sglang
     * @param weights the folder below which it loads weights
     * @param port 0 for any
     */
    TestSampler(String kind, Path model, DType dtype, Path weights, int port) throws IOException {
        this.kind = kind;
        this.quantised = QuantisedFormat.of(model).isPresent();
        this.models = new ServedModels(
                folder -> LocalModel.open(folder, () -> Models.decoder(folder, dtype, Device.CPU), "chatml", 256),
                WeightFormat.AUTO, Map::of, Optional.empty());
        models.add(MODEL, model);
        List<Route> routes = new ArrayList<>(OpenAiRoutes.of(models, new Metrics()));
        routes.addAll(WeightRoutes.of(models, weights));
        this.server = WebServer.start(new ServerSettings("127.0.0.1", 0, "", List.of(), "", 16, 1000, 0),
                Optional.empty(), routes, System.err::println, PathKeys.NONE);
        this.proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        proxy.setExecutor(threads);
        proxy.createContext("/", this::serve);
        proxy.start();
    }

    int port() { return proxy.getAddress().getPort(); }

    String url() { return "http://127.0.0.1:" + port(); }

    Set<String> models() { return models.names(); }

    /** The requests for completions, without those that check the server. */
    List<ObjectNode> completions() {
        return calls.stream().filter(call -> isCompletion(call.request)).map(Call::request).toList();
    }

    static boolean isCompletion(JsonNode request) { return request.path("max_tokens").intValue(0) > 1; }

    /** Closes all connections at once, like a process that is killed. */
    void kill() { proxy.stop(0); }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            ObjectNode request = exchange.getRequestMethod().equals("GET")
                    ? JSON.createObjectNode()
                    : JSON.readTree(exchange.getRequestBody()).asObject();
            calls.add(new Call(path, request.deepCopy()));
            Answer answer = fault.answer(path, request, () -> answer(path, request));
            if (fault == NO_FAULT) { record(exchange.getRequestURI().toString(), request, answer); }
            byte[] body = (answer.body.isString() ? answer.body.stringValue() : answer.body.toString())
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status, body.length);
            exchange.getResponseBody().write(body);
        } catch (Exception failure) {
            throw new IOException(failure);
        }
    }

    private void record(String route, ObjectNode request, Answer answer) throws IOException {
        String file = System.getProperty("hone.exchanges");
        if (file == null || answer.status != 200) { return; }
        synchronized (TestSampler.class) {
            Files.writeString(Path.of(file),
                    Json.text(Map.of("server", kind, "route", route, "request", request, "reply", answer.body)) + "\n",
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private Answer answer(String path, ObjectNode request) throws IOException, InterruptedException {
        if (path.equals("/v1/models")) {
            Answer list = send(path, Optional.empty());
            list.body.path("data").forEach(model -> model.asObject().put("owned_by", kind));
            return list;
        }
        if (kind.equals("hone")) { return post(path, request); }
        if (kind.equals("vllm")) { return asVllm(path, request); }
        return switch (path) {
            case "/generate" -> generate(request);
            case "/detokenize" -> then(post(path, request), decoded -> Map.of("text", decoded.get("prompt")));
            case "/load_lora_adapter", "/unload_lora_adapter" ->
                then(request.has("lora_path") ? loadAsSglang(request) : post("/v1" + path, request),
                        _ -> Map.of("success", true, "error_message", "", "loaded_adapters", Map.of()));
            case "/update_weights_from_disk" -> {
                Answer loaded = post("/collective_rpc",
                        Map.of("method", "reload_weights", "kwargs",
                                Map.of("weights_path", request.get("model_path"))));
                post("/update_weight_version", Map.of("new_version", request.get("weight_version")));
                yield then(loaded, _ -> Map.of("success", true, "message", "", "num_paused_requests", 0));
            }
            default -> new Answer(404, JSON.valueToTree(Map.of("detail", "Not Found")));
        };
    }

    private static Answer error(int status, String message) {
        return new Answer(status, JSON.valueToTree(Map.of("error", Map.of("message", message))));
    }

    private static Path adapterConfig(JsonNode request) {
        return Path.of(request.get("lora_path").stringValue(), "adapter_config.json");
    }

    /** Has the limits of vLLM with --max-lora-rank 16 and --enable-mixed-moe-lora-format. */
    private Answer asVllm(String path, ObjectNode original) throws IOException, InterruptedException {
        ObjectNode request = original.deepCopy();
        if (request.path("stop").size() > 4) { return error(400, "too many stop strings"); }
        if (path.equals("/collective_rpc") && quantised) { return error(500, "no layer takes these weights"); }
        if (request.has("lora_path")) {
            JsonNode config = JSON.readTree(adapterConfig(request));
            boolean declared = request.remove("is_3d_lora_weight") != null;
            if (config.get("r").intValue() > 16 || config.get("use_dora").booleanValue()
                    || !config.path("modules_to_save").isEmpty()
                    || declared == config.path("target_parameters").isEmpty()) {
                return error(500, "unusable adapter");
            }
        }
        boolean oneToken = request.path("top_k").intValue(0) == 1 || request.path("top_p").doubleValue(1) < 1e-3;
        if (oneToken && !processed) { request.put("temperature", 1); }
        Answer answer = post(path, request);
        if (oneToken && processed) { answer.body.at("/choices/0/logprobs/token_logprobs").asArray().set(0, 0); }
        return answer;
    }

    /** SGLang takes only a list of targets, and scales all of them by lora_alpha / r. */
    private Answer loadAsSglang(ObjectNode request) throws IOException, InterruptedException {
        ObjectNode config = JSON.readTree(adapterConfig(request)).asObject();
        if (config.get("target_modules").isString()) { return error(400, "the targets are no list"); }
        JSON.writeValue(adapterConfig(request), config.remove(List.of("use_rslora", "rank_pattern", "alpha_pattern")));
        return post("/v1/load_lora_adapter", request);
    }

    private static Answer then(Answer answer, Function<JsonNode, Map<String, ?>> body) {
        return answer.status == 200 ? new Answer(200, JSON.valueToTree(body.apply(answer.body))) : answer;
    }

    private Answer generate(ObjectNode request) throws IOException, InterruptedException {
        ObjectNode body = request.get("sampling_params").deepCopy().asObject();
        Map.of("max_new_tokens", "max_tokens", "min_new_tokens", "min_tokens", "sampling_seed", "seed")
                .forEach((theirs, ours) -> body.set(ours, body.remove(theirs)));
        body.remove("no_stop_trim");
        if (body.get("top_k").intValue() == 1) { body.put("temperature", 1); } // greedy: log-probs without the temperature
        body.put("model", request.path("lora_path").asString(MODEL)).put("logprobs", 0).put("return_token_ids", true)
                .put("return_weight_versions", true).set("prompt", request.get("input_ids"));
        if (request.get("logprob_start_len").intValue() == 0) { body.put("prompt_logprobs", 0); }
        return then(post("/v1/completions", body),
                reply -> generated(request.get("input_ids"), reply.at("/choices/0")));
    }

    private static Map<String, ?> generated(JsonNode prompt, JsonNode choice) {
        JsonNode ids = choice.get("token_ids");
        ArrayNode output = JSON.createArrayNode();
        for (int i = 0; i < ids.size(); i++) {
            output.addArray().add(choice.at("/logprobs/token_logprobs/" + i)).add(ids.get(i)).addNull();
        }
        ArrayNode input = JSON.createArrayNode();
        for (int i = 0; i < choice.path("prompt_logprobs").size(); i++) {
            input.addArray().add(choice.at("/prompt_logprobs/" + i + "/" + prompt.get(i)).get("logprob"))
                    .add(prompt.get(i)).addNull();
        }
        Map<String, ?> reason = choice.get("finish_reason").stringValue().equals("length")
                ? Map.of("type", "length", "length", ids.size())
                : Map.of("type", "stop", "matched", ids.get(ids.size() - 1));
        return Map.of("text", choice.get("text"), "output_ids", ids, "meta_info", Map.of("id", "request",
                "finish_reason", reason, "prompt_tokens", prompt.size(), "completion_tokens", ids.size(),
                "weight_version", choice.at("/weight_versions/0/version"), "weight_versions",
                choice.get("weight_versions"), "input_token_logprobs", input, "output_token_logprobs", output));
    }

    private Answer post(String path, Object body) throws IOException, InterruptedException {
        return send(path, Optional.of(Json.text(body)));
    }

    private Answer send(String path, Optional<String> body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path));
        body.ifPresent(text -> request.header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(text)));
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        boolean json = response.headers().firstValue("Content-Type").orElse("").contains("json");
        return new Answer(response.statusCode(),
                json ? JSON.readTree(response.body()) : StringNode.valueOf(response.body()));
    }

    @Override public void close() {
        kill();
        threads.shutdownNow();
        client.shutdownNow();
        server.close();
        models.close();
    }
}
