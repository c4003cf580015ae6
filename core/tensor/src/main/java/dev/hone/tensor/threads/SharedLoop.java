package dev.hone.tensor.threads;

import module java.base;
import org.jspecify.annotations.Nullable;

/** A loop whose indices are taken by free threads. After an exception, the remaining indices are skipped. */
public final class SharedLoop implements Runnable {
    private static final ThreadLocal<Boolean> INSIDE = ThreadLocal.withInitial(() -> false);
    /** A thread that takes longer for its last index has probably lost its core. */
    private static final long SPIN_NANOS = 200_000;

    private final int count;
    private final IntConsumer body;
    private volatile @Nullable Thread sleeper;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    public SharedLoop(int count, IntConsumer body) {
        this.count = count;
        this.body = body;
    }

    /** Whether this thread runs a part of a loop. */
    public static boolean inside() { return INSIDE.get(); }

    /** The part of one thread. Catches all exceptions, because they must not reach native code. */
    @Override public void run() {
        INSIDE.set(true);
        for (int index = next.getAndIncrement(); index < count; index = next.getAndIncrement()) {
            try {
                if (failure.get() == null) { body.accept(index); }
            } catch (Throwable thrown) {
                failure.compareAndSet(null, thrown);
            } finally {
                if (done.incrementAndGet() == count) { LockSupport.unpark(sleeper); }
            }
        }
        INSIDE.set(false);
    }

    /**
     * Waits for indices that other threads have taken. It soon sleeps, so that such a thread can have this core.
     *
     * @throws RuntimeException the first exception from the body
     */
    public void finish() {
        long begun = System.nanoTime();
        while (done.get() < count && System.nanoTime() - begun < SPIN_NANOS) { Thread.onSpinWait(); }
        boolean interrupted = false;
        while (done.get() < count) {
            sleeper = Thread.currentThread();
            if (done.get() < count) { LockSupport.park(this); }
            interrupted |= Thread.interrupted(); // the other threads still use the caller's memory
        }
        if (interrupted) { Thread.currentThread().interrupt(); }
        switch (failure.get()) {
            case null -> {
            }
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }
}
