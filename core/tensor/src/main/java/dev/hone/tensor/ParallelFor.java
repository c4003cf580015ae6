package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.SystemFacts;
import dev.hone.tensor.threads.Helpers;
import dev.hone.tensor.threads.LoopPool;
import dev.hone.tensor.threads.SharedLoop;

/**
 * Runs Java code on libtorch's own threads if the system allows it, and otherwise on one pool of Java threads. Work on
 * many small tensors is thus spread over the cores without synchronising after every op.
 */
public final class ParallelFor {
    /** The most rows of a decoder's {@link #briefPass}. */
    public static final int FEW_ROWS = 32;
    private static final ScopedValue<Boolean> BRIEF_PASS = ScopedValue.newInstance();
    private static final LoopPool POOL = pool();

    private ParallelFor() {}

    /**
     * Calls the body once for each index from 0 to count-1. Uses the same number of threads as libtorch's ops; free
     * threads take the next index. A nested call runs on the calling thread only.
     *
     * @throws RuntimeException the first exception from the body; the remaining indices are then skipped
     */
    public static void each(int count, IntConsumer body) {
        int threads = threads(count);
        if (threads == 1) {
            for (int index = 0; index < count; index++) { body.accept(index); }
            return;
        }
        POOL.run(new SharedLoop(count, body), threads);
    }

    /**
     * Like {@link #each}, for loops of less than a millisecond whose body calls no ops of libtorch. It does not wait for
     * threads that are late.
     */
    public static void brief(int count, IntConsumer body) {
        int threads = threads(count);
        if (threads == 1 || !Helpers.run(new SharedLoop(count, body), threads - 1)) { each(count, body); }
    }

    /**
     * A loop of a pass over this number of rows, whose body calls no ops of libtorch. It is {@link #brief} for a single
     * row and in a {@link #briefPass}. Otherwise the threads of libtorch's ops would compete with a second pool.
     */
    public static void forRows(long rows, int count, IntConsumer body) {
        if (rows == 1 || isInBriefPass()) {
            brief(count, body);
        } else {
            each(count, body);
        }
    }

    /** Runs a pass in which no op of libtorch uses several threads. All its loops {@link #forRows} are {@link #brief}. */
    public static <T> T briefPass(Supplier<T> pass) { return ScopedValue.where(BRIEF_PASS, true).call(pass::get); }

    public static boolean isInBriefPass() { return BRIEF_PASS.isBound(); }

    /** Runs some work with all its loops and ops on this thread, because other threads have work of their own. */
    public static void alone(Runnable work) { Alone.POOL.run(new SharedLoop(1, _ -> work.run()), 1); }

    private static final class Alone {
        static final LoopPool POOL = LoopPool.limiting();
    }

    /** The number of threads that a loop would get now: 1 inside another loop. */
    public static int threads() { return SharedLoop.inside() ? 1 : Engine.threads(); }

    private static int threads(int count) { return count <= 1 ? 1 : Math.min(count, threads()); }

    private static LoopPool pool() {
        Engine.start();
        return LoopPool.of(SystemFacts.LOCAL.threadPool());
    }
}
