package dev.hone.serve;

import module java.base;

/**
 * A response.
 *
 * @param length in bytes; empty if it is unknown before the content is written
 */
public record Reply(int status, String type, Map<String, String> headers, OptionalLong length, Content content) {
    private static final String JSON = "application/json";

    public Reply { headers = Map.copyOf(headers); }

    /** Writes the response body. */
    @FunctionalInterface
    public interface Content {
        void write(OutputStream out) throws IOException;
    }

    /** Status 200 with a value as JSON: maps, lists, texts, numbers. */
    public static Reply json(Object value) { return json(200, value); }

    public static Reply json(int status, Object value) {
        return bytes(status, JSON, Json.MAPPER.writeValueAsBytes(value));
    }

    public static Reply text(String type, String text) {
        return bytes(200, type + "; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    public static Reply bytes(int status, String type, byte[] body) {
        return new Reply(status, type, Map.of(), OptionalLong.of(body.length), out -> out.write(body));
    }

    /** Sends a file. The server must choose the path; it must never come from a request. */
    public static Reply file(String type, Path file) throws IOException {
        return new Reply(200, type, Map.of(), OptionalLong.of(Files.size(file)), out -> Files.copy(file, out));
    }

    /** Sends server-sent events. */
    public static Reply events(Events events) {
        return new Reply(200, "text/event-stream", Map.of("Cache-Control", "no-cache", "X-Accel-Buffering", "no"),
                OptionalLong.empty(), out -> events.write(new EventStream(out)));
    }

    /** Sends JSON of unknown length. It may begin with white space, which keeps the connection alive. */
    public static Reply slowJson(Content content) {
        return new Reply(200, JSON, Map.of(), OptionalLong.empty(), content);
    }

    /** Writes the events of a response. */
    @FunctionalInterface
    public interface Events {
        void write(EventStream stream) throws IOException;
    }

    static Reply of(ApiException error) {
        Reply reply = json(error.status(), error.body());
        return new Reply(reply.status, reply.type, error.headers(), reply.length, reply.content);
    }

    public Reply with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new Reply(status, type, more, length, content);
    }
}
