package dev.hone.rollout;

import module java.base;

/**
 * The current load of an engine.
 *
 * @param waiting requests without a slot
 * @param running requests that get a token in each step
 * @param tokensPerSecond recent throughput of all requests together
 * @param version of the weights, see {@link RolloutEngine#weightsChanged}
 */
public record EngineLoad(int waiting, int running, double tokensPerSecond, int version) {
    /** Counts running requests and recent tokens. One thread writes; any thread can read. */
    static final class Meter {
        private static final int SECONDS = 10;

        private final long[] tokens = new long[SECONDS + 1];
        private long second = now();
        private int running;

        private static long now() { return System.nanoTime() / 1_000_000_000L; }

        synchronized void count(int chosen, int nowRunning) {
            advance();
            tokens[(int) Math.floorMod(second, (long) tokens.length)] += chosen;
            running = nowRunning;
        }

        synchronized int running() { return running; }

        /** The mean of the last complete seconds. */
        synchronized double tokensPerSecond() {
            advance();
            return (LongStream.of(tokens).sum() - tokens[(int) Math.floorMod(second, (long) tokens.length)])
                    / (double) SECONDS;
        }

        private void advance() {
            for (long now = now(); second < now;) {
                second = Math.max(second + 1, now - SECONDS);
                tokens[(int) Math.floorMod(second, (long) tokens.length)] = 0;
            }
        }
    }
}
