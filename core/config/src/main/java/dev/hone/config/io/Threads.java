package dev.hone.config.io;

import module java.base;

/** Waits for the work of other threads. An interrupt does not end the wait, and its flag is set afterwards. */
public final class Threads {
    private Threads() {}

    /** A call that blocks. */
    public interface Wait {
        void run() throws InterruptedException;
    }

    /** Repeats a wait while a condition holds. */
    public static void waitWhile(BooleanSupplier condition, Wait wait) {
        boolean interrupted = false;
        while (condition.getAsBoolean()) {
            try {
                wait.run();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) { Thread.currentThread().interrupt(); }
    }

    /** Watches for the end of standard input. A parent process sends no data, and closes it to stop this one. */
    public static BooleanSupplier inputClosed() {
        FutureTask<Long> reading = new FutureTask<>(() -> System.in.transferTo(OutputStream.nullOutputStream()));
        Thread.ofPlatform().daemon().start(reading);
        return reading::isDone;
    }

    /** Waits for a result, or throws the exception of the other thread. */
    public static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof Error fatal) { throw fatal; }
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }
}
