package dev.hone.tensor.threads;

import module java.base;

/**
 * Java threads that help with short loops, such as the matrix products of a decode step. Unlike OpenMP's threads, they
 * are not waited for if they are late: the caller then does all the work. So a step takes little longer if another
 * process or thread uses a processor for a moment.
 */
public final class Helpers {
    /** Helpers look for the next loop for this time before they sleep, because steps consist of many short loops. */
    private static final long ALERT_NANOS = 1_000_000;
    private static final int CHECKS = 64;
    private static final Work IDLE = new Work(() -> {}, 0, 0, 0);

    private static final List<Helper> THREADS = new ArrayList<>();
    private static final AtomicBoolean BUSY = new AtomicBoolean();
    private static volatile Work current = IDLE;
    private static long started;

    private Helpers() {}

    /** @param number counts the loops from 1 */
    private record Work(Runnable part, int helpers, long number, long alertNanos) {}

    /**
     * Runs a loop on this thread and on free helpers.
     *
     * @param helpers maximum number of helpers
     * @return false if another thread has the helpers; the loop is not started then
     */
    public static boolean run(SharedLoop loop, int helpers) { return run(loop, loop, helpers, ALERT_NANOS); }

    /**
     * As {@link #run}, but the helpers sleep at once afterwards, because the threads of libtorch need the cores next.
     *
     * @param part runs the loop on one thread
     */
    static boolean runBetweenOps(SharedLoop loop, Runnable part, int helpers) { return run(loop, part, helpers, 0); }

    private static boolean run(SharedLoop loop, Runnable part, int helpers, long alertNanos) {
        if (!BUSY.compareAndSet(false, true)) { return false; }
        try {
            while (THREADS.size() < helpers) { THREADS.add(new Helper(THREADS.size())); }
            current = new Work(part, helpers, ++started, alertNanos);
            for (int i = 0; i < helpers; i++) { THREADS.get(i).wake(); }
            part.run();
            loop.finish();
        } finally {
            current = IDLE; // keeps no data of the loop in memory
            BUSY.set(false);
        }
        return true;
    }

    /** Ends the helpers, unless a loop is using them. The next loop starts new ones. */
    public static void release() {
        if (!BUSY.compareAndSet(false, true)) { return; }
        try {
            THREADS.forEach(Helper::end);
            THREADS.clear();
        } finally {
            BUSY.set(false);
        }
    }

    private static final class Helper {
        private final int number;
        private final Thread thread;
        private volatile boolean asleep;
        private volatile boolean ended;
        private long alertNanos = ALERT_NANOS;

        Helper(int number) {
            this.number = number;
            this.thread = Thread.ofPlatform().name("hone-helper-" + number).daemon().start(this::work);
        }

        void wake() { if (asleep) { LockSupport.unpark(thread); } }

        void end() {
            ended = true;
            LockSupport.unpark(thread);
            try {
                thread.join();
            } catch (InterruptedException hurry) {
                Thread.currentThread().interrupt(); // the helper ends anyway
            }
        }

        private void work() {
            long last = 0;
            while (!ended) { last = help(await(last)); }
        }

        private long help(Work work) {
            if (number < work.helpers) { work.part.run(); }
            alertNanos = work.alertNanos;
            return work.number;
        }

        /** Waits for a loop after the given one. */
        private Work await(long last) {
            long begun = System.nanoTime();
            Work found = current;
            for (int i = 1; found.number <= last && !ended; i++) {
                if (i % CHECKS != 0) {
                    Thread.onSpinWait();
                } else if (System.nanoTime() - begun <= alertNanos) {
                    Thread.yield(); // otherwise a busy machine takes the core in the middle of the next loop
                } else {
                    asleep = true;
                    if (current.number <= last && !ended) { LockSupport.park(this); }
                    asleep = false;
                }
                found = current;
            }
            return found;
        }
    }
}
