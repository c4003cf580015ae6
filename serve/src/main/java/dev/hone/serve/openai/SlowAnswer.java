package dev.hone.serve.openai;

import module java.base;
import dev.hone.serve.EventStream;
import dev.hone.serve.Json;
import dev.hone.serve.Response;

/** Work whose result is one JSON object. The work is cancelled if the client disconnects. */
interface SlowAnswer {
    /** Time before the response headers are sent. Until then, an error can set the status, but a disconnect is unseen. */
    Duration QUIET = Duration.ofSeconds(3);

    /** Waits at most so long for progress, and returns whether the work is done. */
    boolean advance(Duration patience) throws InterruptedException;

    /** Has no effect on finished work. */
    void cancel();

    /** Waits for the work and sends its result. */
    default Response respond(Supplier<Object> json) throws InterruptedException {
        try {
            if (await(QUIET)) { return Response.json(json.get()); }
        } catch (RuntimeException failure) {
            cancel();
            throw Answering.failure(failure);
        } catch (InterruptedException stopped) {
            cancel();
            throw stopped;
        }
        return new Response(200, "application/json", Map.of(), OptionalLong.empty(), out -> {
            try {
                do {
                    out.write(' '); // JSON may start with blanks
                    out.flush();
                } while (!await(EventStream.HEARTBEAT));
            } catch (InterruptedException stopped) {
                throw new InterruptedIOException();
            }
            out.write(Json.MAPPER.writeValueAsBytes(json.get()));
        }, this::cancel);
    }

    private boolean await(Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            if (advance(Duration.ofNanos(left))) { return true; }
        }
        return false;
    }
}
