package dev.hone.reward.judge.chat;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A chat endpoint on this machine that answers as a test wants, and counts 100 tokens for each request. */
public final class ChatMock implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    public final List<String> asked = Collections.synchronizedList(new ArrayList<>());
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** @param replies the reply to the text of the last message; a number is an HTTP status without a body */
    public ChatMock(Function<String, String> replies) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v1/chat/completions", exchange -> {
            JsonNode turns = JSON.readTree(exchange.getRequestBody().readAllBytes()).path("messages");
            String question = turns.get(turns.size() - 1).path("content").stringValue();
            asked.add(question);
            String reply = replies.apply(question);
            boolean status = reply.matches("\\d{3}");
            byte[] body = status
                    ? new byte[0]
                    : JSON.writeValueAsBytes(Map.of("choices", List.of(Map.of("message", Map.of("content", reply))),
                            "usage", Map.of("total_tokens", 100)));
            exchange.sendResponseHeaders(status ? Integer.parseInt(reply) : 200, status ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    public String url() { return "http://127.0.0.1:" + server.getAddress().getPort() + "/v1/"; }

    @Override public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
