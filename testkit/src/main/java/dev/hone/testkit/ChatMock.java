package dev.hone.testkit;

import module java.base;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A chat endpoint on this machine that answers as a test wants, and counts 100 tokens for each request. It has the
 * habits of real services. Like uvicorn with httptools, it loses the body of a request with {@code Upgrade}. Like
 * OpenAI, it refuses {@code max_tokens} and {@code temperature} for the model {@code reasoner}.
 */
public final class ChatMock implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    public final List<String> asked = Collections.synchronizedList(new ArrayList<>());
    public final List<JsonNode> requests = Collections.synchronizedList(new ArrayList<>());
    public final List<URI> addresses = Collections.synchronizedList(new ArrayList<>());
    /** The status and body for requests whose JSON contains a text. */
    public final Map<String, String> refusals = new ConcurrentHashMap<>();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * @param replies the reply to the text of the last message. A reply that begins with three digits is an HTTP
     *         status, followed by the whole body.
     */
    public ChatMock(Function<String, String> replies) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v1/chat/completions", exchange -> {
            String reply = reply(exchange, replies);
            boolean status = reply.matches("(?s)\\d{3}( .*)?");
            byte[] body = status
                    ? reply.substring(3).strip().getBytes(StandardCharsets.UTF_8)
                    : JSON.writeValueAsBytes(Map.of("choices",
                            List.of(Map.of("message", Map.of("content", reply), "finish_reason", "stop")), "usage",
                            Map.of("total_tokens", 100)));
            exchange.sendResponseHeaders(status ? Integer.parseInt(reply.substring(0, 3)) : 200,
                    body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private String reply(HttpExchange exchange, Function<String, String> replies) throws IOException {
        JsonNode request = JSON.readTree(exchange.getRequestBody().readAllBytes());
        if (exchange.getRequestHeaders().containsKey("Upgrade")) {
            return "422 {\"detail\": [{\"loc\": [\"body\"], \"msg\": \"Field required\"}]}";
        }
        requests.add(request);
        addresses.add(exchange.getRequestURI());
        for (String name : List.of("max_tokens", "temperature")) {
            if (request.path("model").asString("").equals("reasoner") && request.has(name)) {
                return "400 {\"error\": {\"message\": \"Unsupported parameter: '" + name
                        + "' is not supported with this model.\", \"code\": \"unsupported_parameter\"}}";
            }
        }
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            if (request.toString().contains(refusal.getKey())) { return refusal.getValue(); }
        }
        JsonNode turns = request.path("messages");
        String question = turns.get(turns.size() - 1).path("content").stringValue();
        asked.add(question);
        return replies.apply(question);
    }

    /** The questions without the trials. */
    public List<String> paid() {
        return asked.stream().filter(question -> !question.contains("What is 2 + 2?")).toList();
    }

    public String url() { return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1/"; }

    @Override public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
