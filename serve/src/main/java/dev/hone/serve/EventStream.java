package dev.hone.serve;

import module java.base;

/** Writes server-sent events in the format of OpenAI's API and flushes each one. Not thread-safe. */
public final class EventStream {
    private final OutputStream out;

    EventStream(OutputStream out) { this.out = out; }

    /** Sends a value as JSON. */
    public void send(Object value) throws IOException { write("data: " + Json.text(value) + "\n\n"); }

    /**
     * Sends an error after the start of the response. Some clients read only the event's name, others only the key
     * {@code error}.
     */
    public void fail(ApiException error) throws IOException {
        write("event: error\ndata: " + Json.text(error.body()) + "\n\n");
    }

    /**
     * Sends a comment, which fails if the client has disconnected. It has no empty line, since some clients would read
     * that as an event.
     */
    public void keepAlive() throws IOException { write(": keepalive\n"); }

    /** Sends the end mark. */
    public void done() throws IOException { write("data: [DONE]\n\n"); }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.flush();
    }
}
