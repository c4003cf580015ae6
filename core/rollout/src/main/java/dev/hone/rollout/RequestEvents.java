package dev.hone.rollout;

import module java.base;
import dev.hone.config.io.Log;

/** Tells listeners, such as meters, how the requests to a model end. An event contains no text. */
public final class RequestEvents {
    private final List<Consumer<Ended>> listeners = new CopyOnWriteArrayList<>();

    /** How a request has ended. */
    public enum Outcome {
        ANSWERED,
        CANCELLED,
        /** The queue was full. */
        REFUSED,
        FAILED
    }

    /**
     * @param time includes the time in the queue
     * @param promptTokens 0 if they are unknown
     */
    public record Ended(Outcome outcome, Duration time, int promptTokens, int replyTokens) {}

    /** @param listener must be quick, because it can run on the thread that computes */
    public void add(Consumer<Ended> listener) { listeners.add(listener); }

    /** @param start the value of {@link System#nanoTime} when the request arrived */
    public void answered(long start, int promptTokens, int replyTokens) {
        send(Outcome.ANSWERED, start, promptTokens, replyTokens);
    }

    /** @param start the value of {@link System#nanoTime} when the request arrived */
    public void failed(long start, Throwable failure) {
        send(switch (failure) {
            case CancellationException _ -> Outcome.CANCELLED;
            case QueueFullException _ -> Outcome.REFUSED;
            default -> Outcome.FAILED;
        }, start, 0, 0);
    }

    private void send(Outcome outcome, long start, int promptTokens, int replyTokens) {
        for (Consumer<Ended> listener : listeners) {
            try {
                listener.accept(
                        new Ended(outcome, Duration.ofNanos(System.nanoTime() - start), promptTokens, replyTokens));
            } catch (RuntimeException failure) {
                Log.error("a listener for requests failed", failure);
            }
        }
    }
}
