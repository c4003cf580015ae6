package dev.hone.train.distillation;

import module java.base;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.train.data.Microbatches;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A model behind {@code /v1/completions}, which says what it thinks of a prompt as vLLM does, or as an echo. */
public final class TeacherServerStub implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();

    private final Decoder model;
    private final HttpServer server;
    /**
     * Does all that the model computes, and outlives every test: a JVM does not end while the engine waits for workers
     * of a thread that is gone.
     */
    private static final ExecutorService COMPUTING = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    private final AtomicInteger asked = new AtomicInteger();
    public final List<String> keys = Collections.synchronizedList(new ArrayList<>());
    /** What becomes of the request with this number, counted from 1: a code, 0 for silence. */
    public volatile IntUnaryOperator codes = number -> 200;
    public volatile boolean echoes;
    /** Multiplies the log-probs, as if another model answered. */
    public volatile float factor = 1;

    public TeacherServerStub(Path folder) throws IOException {
        this.model = Models.decoder(folder, DType.FLOAT32, Device.CPU);
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/completions", this::answer);
        server.start();
    }

    public String url() { return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1"; }

    public int requests() { return asked.get(); }

    private void answer(HttpExchange exchange) throws IOException {
        JsonNode request = JSON.readTree(exchange.getRequestBody().readAllBytes());
        keys.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        int code = codes.applyAsInt(asked.incrementAndGet());
        if (code == 0) { return; } // the connection stays open
        try (exchange) {
            byte[] body = JSON.writeValueAsBytes(code == 200
                    ? COMPUTING.submit(() -> said(request)).get()
                    : JSON.createObjectNode());
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException(e);
        }
    }

    private ObjectNode said(JsonNode request) {
        int[] ids = request.get("prompt").valueStream().mapToInt(JsonNode::asInt).toArray();
        float[] weight = new float[ids.length];
        Arrays.fill(weight, 1, weight.length, 1);
        BestTokens all = new BestTokens(Integer.MAX_VALUE, model.vocabulary());
        float[] known = all.of(model, List.of(new Example(new Packed(ids, new int[]{0, ids.length}, weight))),
                new Microbatches(4096, Collective.ALONE)).getFirst().column(Column.TEACHER);
        int best = request.get("prompt_logprobs").asInt();
        ObjectNode answer = JSON.createObjectNode();
        ObjectNode choice = answer.putArray("choices").addObject();
        var exact = choice.putArray("prompt_logprobs").addNull();
        var echoed = choice.putObject("logprobs");
        var tokenLogProbs = echoed.putArray("token_logprobs").addNull();
        var top = echoed.putArray("top_logprobs").addNull();
        for (int i = 1; i < ids.length; i++) {
            ObjectNode place = exact.addObject();
            ObjectNode texts = top.addObject();
            int from = 2 * all.count() * (i - 1);
            for (int k = 0; k < all.count(); k++) {
                int id = (int) known[from + k];
                float logProb = factor * known[from + all.count() + k];
                if (k < best || id == ids[i]) { place.putObject("" + id).put("logprob", logProb).put("rank", k + 1); }
                if (k < best) { texts.put("token_id:" + id, logProb); }
                if (id == ids[i]) { tokenLogProbs.add(logProb); }
            }
        }
        choice.remove(echoes ? "prompt_logprobs" : "logprobs");
        return answer;
    }

    @Override public void close() {
        server.stop(0);
        model.close();
    }
}
