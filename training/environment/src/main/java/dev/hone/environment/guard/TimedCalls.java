package dev.hone.environment.guard;

import module java.base;

/**
 * Calls an environment with a time limit. Calls run on platform threads, because code that computes without end would
 * block the carriers of virtual threads. Each call has its own thread, so none remains after a run.
 */
public final class TimedCalls {
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("hone-environment-", 0).factory();

    private TimedCalls() {}

    /** The call did not end, and neither did its thread after an interrupt. The environment cannot be used any more. */
    public static final class HangingException extends Exception {
        HangingException(String message) { super(message); }
    }

    /**
     * Calls a method of an environment.
     *
     * @throws TimeoutException if it was interrupted after the time
     * @throws HangingException if it ignores the interrupt
     */
    public static <T> T call(String name, Duration time, Callable<T> call) throws Exception {
        FutureTask<T> future = new FutureTask<>(call);
        Thread thread = THREADS.newThread(future);
        thread.start();
        try {
            return future.get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            future.cancel(true);
            String message = name + " took longer than " + time.toMillis() / 1000.0 + " s";
            if (thread.join(GRACE)) { throw new TimeoutException(message); }
            throw new HangingException(message);
        } catch (InterruptedException stopped) {
            future.cancel(true);
            throw stopped;
        } catch (ExecutionException thrown) {
            switch (thrown.getCause()) {
                case Exception own -> throw own;
                case StackOverflowError deep -> throw new IllegalStateException("the stack overflowed", deep);
                case null, default -> throw thrown;
            }
        }
    }
}
