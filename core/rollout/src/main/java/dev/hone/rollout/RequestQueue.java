package dev.hone.rollout;

import module java.base;
import dev.hone.config.io.Threads;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for an engine, in order, and the thread that drives the engine. Any thread can add requests.
 */
final class RequestQueue {
    /** Interval at which an idle engine checks whether to continue. */
    private static final long NAP_MILLIS = 100;

    private final Deque<ActiveRow> rows = new ArrayDeque<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean arrivals;
    private volatile @Nullable Thread driver;

    /** The number of requests without a slot. */
    int waiting() { return waiting.get(); }

    /** @param most maximum number of waiting requests; if it is exceeded, all new requests are refused */
    synchronized void add(List<ActiveRow> more, int most) {
        if (more.size() > most - waiting.get()) { throw new QueueFullException(waiting.get(), most); }
        more.forEach(row -> entered(row.result()));
        rows.removeIf(row -> row.result().isDone());
        rows.addAll(more);
        arrivals = true;
        notifyAll();
    }

    /** The driver takes no requests during the call. */
    synchronized <T> T together(Supplier<T> adding) {
        return adding.get();
    }

    /** Puts requests back at the head of the queue. */
    synchronized void putBack(List<ActiveRow> begun) {
        begun.reversed().stream().filter(row -> !row.result().isDone()).forEach(row -> {
            entered(row.result());
            rows.addFirst(row);
        });
        arrivals = !rows.isEmpty();
    }

    /** Removes and returns the requests that arrived since the last call. */
    List<ActiveRow> take() {
        if (!arrivals) { return List.of(); }
        synchronized (this) {
            List<ActiveRow> all = List.copyOf(rows);
            rows.clear();
            arrivals = false;
            return all;
        }
    }

    /** Called when a request waits for a slot, for the first time or again. */
    void entered(PendingRollout result) {
        if (result.waits(true)) { waiting.incrementAndGet(); }
        if (result.isDone()) { left(result); } // another thread can cancel it at any time
    }

    /** Called when a request gets a slot or no longer needs one. */
    void left(PendingRollout result) {
        if (result.waits(false)) { waiting.decrementAndGet(); }
    }

    /** Sleeps until a request arrives, but only for a short time. */
    synchronized void awaitArrival() {
        if (!arrivals) { awaitChange(); }
    }

    /** Like {@link #awaitArrival}. A thread that ends the condition and then calls {@link #wake} is not missed. */
    synchronized void awaitArrivalIf(BooleanSupplier idle) {
        if (idle.getAsBoolean()) { awaitArrival(); }
    }

    /** Sleeps until a request arrives or the driver leaves, but only for a short time. Keeps the interrupt flag. */
    synchronized void awaitChange() {
        try {
            wait(NAP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes this thread the driver if there is none. Returns whether it succeeded. */
    synchronized boolean enter() {
        if (driver != null) { return false; }
        driver = Thread.currentThread();
        return true;
    }

    synchronized void leave() {
        driver = null;
        notifyAll();
    }

    /** Sleeps until the engine has no driver or all requests are done. */
    synchronized void awaitTurn(CompletableFuture<?> all) {
        Threads.waitWhile(() -> driver != null && !all.isDone(), this::wait);
    }

    synchronized void wake() { notifyAll(); }

    void requireNotDriving(String action) {
        if (driver == Thread.currentThread()) {
            throw new IllegalStateException(action
                    + " would deadlock on the thread that drives the engine (in a listener, a constraint or a"
                    + " callback): do it on another thread, or after the driving call returns");
        }
    }
}
