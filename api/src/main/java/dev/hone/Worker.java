package dev.hone;

import module java.base;
import dev.hone.tensor.HelperThreads;

/**
 * Computes one result on a thread of its own. libtorch keeps a pool of native threads for each thread that calls it.
 * This pool ends with the worker, while that of the program's thread would remain.
 */
final class Worker<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final Thread thread;
    private final AtomicBoolean traced = new AtomicBoolean();

    Worker(String name, Supplier<T> work) {
        this.thread = Thread.ofPlatform().name(name).daemon(false).unstarted(() -> run(work));
    }

    @SuppressWarnings("CatchThrowable") // an Error must also reach the waiting thread
    private void run(Supplier<T> work) {
        try {
            result.complete(work.get());
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        } finally {
            HelperThreads.release();
        }
    }

    Worker<T> start() {
        thread.start();
        return this;
    }

    CompletableFuture<T> result() { return result; }

    void interrupt() { thread.interrupt(); }

    /** Whether the thread ends within this time. */
    boolean ends(Duration limit) throws InterruptedException { return thread.join(limit); }

    /** Like {@link #join}, and returns the result or throws the exception of the work. */
    T await(Runnable onInterrupt) {
        join(onInterrupt);
        return switch (result.handle((value, failure) -> failure).join()) {
            case null -> result.join();
            case RuntimeException failure -> throw withCaller(failure);
            case Error fatal -> throw fatal;
            case Throwable other -> throw new CompletionException(other);
        };
    }

    /** Appends the frames of the first waiting thread, so that the trace shows the program's line. */
    private RuntimeException withCaller(RuntimeException failure) {
        if (!traced.getAndSet(true)) {
            failure.setStackTrace(Stream
                    .concat(Stream.of(failure.getStackTrace()),
                            Stream.of(Thread.currentThread().getStackTrace()).skip(2))
                    .toArray(StackTraceElement[]::new));
        }
        return failure;
    }

    /**
     * Waits until the thread has ended.
     *
     * @param onInterrupt shortens the work if the waiting thread is interrupted; its interrupt flag is set again
     */
    void join(Runnable onInterrupt) {
        if (Thread.currentThread() == thread) {
            if (result.isDone()) { return; }
            throw new IllegalStateException("a listener cannot wait for its own run: call requestStop() instead");
        }
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException hurry) {
                interrupted = true;
                onInterrupt.run();
            }
        }
        if (interrupted) { Thread.currentThread().interrupt(); }
    }
}
