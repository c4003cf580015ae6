package dev.hone.environment.guard;

import module java.base;

/**
 * Calls an environment with a time limit. Calls run on platform threads, because code that computes without end would
 * block the carriers of virtual threads. Each call has its own thread, so none remains after a run.
 */
public final class TimedCalls {
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("hone-environment-", 0).factory();
    /** When the current thread's call began, or last stopped waiting; empty while it waits. */
    private static final ScopedValue<AtomicReference<OptionalLong>> BEGUN = ScopedValue.newInstance();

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
        AtomicReference<OptionalLong> begun = new AtomicReference<>(OptionalLong.of(System.nanoTime()));
        FutureTask<T> future = new FutureTask<>(() -> ScopedValue.where(BEGUN, begun).call(call::call));
        Thread thread = THREADS.newThread(future);
        thread.start();
        try {
            return await(future, time, begun);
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
                case Exception exception -> throw exception;
                case StackOverflowError deep -> throw new IllegalStateException("the stack overflowed", deep);
                case null, default -> throw thrown;
            }
        }
    }

    private static <T> T await(Future<T> future, Duration time, AtomicReference<OptionalLong> begun)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            OptionalLong since = begun.get();
            long used = since.isPresent() ? System.nanoTime() - since.getAsLong() : 0;
            try {
                return future.get(time.toNanos() - used, TimeUnit.NANOSECONDS);
            } catch (TimeoutException late) {
                if (since.isPresent() && begun.get().equals(since)) { throw late; }
            }
        }
    }

    /** Waits for something that is not the environment's fault. The time of the current call starts again afterwards. */
    public static <T> T untimed(Callable<T> wait) throws Exception {
        AtomicReference<OptionalLong> begun = BEGUN.orElse(new AtomicReference<>());
        begun.set(OptionalLong.empty());
        try {
            return wait.call();
        } finally {
            begun.set(OptionalLong.of(System.nanoTime()));
        }
    }
}
