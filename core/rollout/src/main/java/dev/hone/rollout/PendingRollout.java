package dev.hone.rollout;

import module java.base;

/**
 * The rollout of a submitted request. Cancelling it removes the request from the queue or the running batch. The thread
 * that drives the engine must not wait for it, because that would block forever; it gets an exception instead.
 */
final class PendingRollout extends CompletableFuture<Rollout> {
    private final RequestQueue queue;
    private final AtomicBoolean waits = new AtomicBoolean();

    PendingRollout(RequestQueue queue) { this.queue = queue; }

    /** Sets whether the request waits for a slot. Returns whether this changed. */
    boolean waits(boolean now) { return waits.compareAndSet(!now, now); }

    @Override public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        queue.left(this);
        return cancelled;
    }

    @Override public Rollout join() {
        requireElsewhere();
        return super.join();
    }

    @Override public Rollout get() throws InterruptedException, ExecutionException {
        requireElsewhere();
        return super.get();
    }

    @Override
    public Rollout get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        requireElsewhere();
        return super.get(timeout, unit);
    }

    private void requireElsewhere() { if (!isDone()) { queue.requireNotDriving("waiting for a rollout"); } }
}
