package dev.hone.serve;

import module java.base;

/**
 * A response.
 *
 * @param length in bytes; empty if it is unknown before the content is written
 * @param cleanup runs after the response, also if it could not be sent
 */
public record Response(int status, String type, Map<String, String> headers, OptionalLong length, Content content,
        Runnable cleanup) {
    private static final String JSON = "application/json";

    public Response { headers = Map.copyOf(headers); }

    public Response(int status, String type, Map<String, String> headers, OptionalLong length, Content content) {
        this(status, type, headers, length, content, () -> {});
    }

    /** Writes the response body. */
    @FunctionalInterface
    public interface Content {
        void write(OutputStream out) throws IOException;
    }

    /** Status 200 with a value as JSON: maps, lists, texts, numbers. */
    public static Response json(Object value) { return json(200, value); }

    public static Response json(int status, Object value) {
        return bytes(status, JSON, Json.MAPPER.writeValueAsBytes(value));
    }

    public static Response text(String type, String text) {
        return bytes(200, type + "; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    public static Response bytes(int status, String type, byte[] body) {
        return new Response(status, type, Map.of(), OptionalLong.of(body.length), out -> out.write(body));
    }

    /** @param location relative, because a proxy may offer the server below any path */
    static Response redirect(String location) {
        return bytes(303, "text/plain", new byte[0]).with("Location", location);
    }

    /** Sends a file. The server must choose the path; it must never come from a request. */
    public static Response file(String type, Path file) throws IOException {
        return new Response(200, type, Map.of(), OptionalLong.of(Files.size(file)), out -> Files.copy(file, out));
    }

    /** Sends server-sent events. */
    public static Response events(Events events) {
        return new Response(200, "text/event-stream", Map.of("Cache-Control", "no-cache", "X-Accel-Buffering", "no"),
                OptionalLong.empty(), out -> events.write(new EventStream(out)));
    }

    /** Writes the events of a response. */
    @FunctionalInterface
    public interface Events {
        void write(EventStream stream) throws IOException;
    }

    static Response of(ApiException error, String path) {
        Response reply = json(error.status(), path.startsWith("/v1/messages") ? error.anthropicBody() : error.body());
        return new Response(reply.status, reply.type, error.headers(), reply.length, reply.content);
    }

    public Response with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new Response(status, type, more, length, content, cleanup);
    }

    public Response withContent(Content other) { return new Response(status, type, headers, length, other, cleanup); }

    public Response withCleanup(Runnable other) { return new Response(status, type, headers, length, content, other); }
}
