package dev.hone.serve;

import module java.base;

/** Writes server-sent events in the format of OpenAI's API and flushes each one. Not thread-safe. */
public final class EventStream {
    /** Interval of writes to a waiting client. Only a write shows that the client has disconnected. */
    public static final Duration HEARTBEAT = Duration.ofMillis(500);

    private final OutputStream out;
    private long written = System.nanoTime();

    EventStream(OutputStream out) { this.out = out; }

    /** Sends a value as JSON. */
    public void send(Object value) throws IOException { write("data: " + Json.text(value) + "\n\n"); }

    /** Sends a value as an event with a name. */
    public void send(String name, Object value) throws IOException {
        write("event: " + name + "\ndata: " + Json.text(value) + "\n\n");
    }

    /**
     * Sends an error after the start of the response. Some clients read only the event's name, others only the key
     * {@code error}.
     */
    public void fail(ApiException error) throws IOException { send("error", error.body()); }

    /**
     * Sends a comment if nothing was sent for a {@link #HEARTBEAT}. It has no empty line, since some clients would read
     * that as an event.
     */
    public void keepAlive() throws IOException {
        if (System.nanoTime() - written >= HEARTBEAT.toNanos()) { write(": keepalive\n"); }
    }

    /** Sends the end mark. */
    public void done() throws IOException { write("data: [DONE]\n\n"); }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.flush();
        written = System.nanoTime();
    }
}
