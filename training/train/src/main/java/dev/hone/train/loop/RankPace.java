package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.collective.Collective;

/** Finds the slowest rank, which is the one with the shortest waiting time. */
final class RankPace {
    /** Minimum ratio of a rank's working time to the median for a warning. */
    private static final double NOTABLE = 1.3;

    private final Collective ranks;
    private final LongSupplier nanoTime;
    private final DoubleSupplier secondsWaited;
    private long begun;
    private double waited;
    private int laps;
    private int slowest;
    private double slowdown = 1;
    private double waiting;
    private final Set<Integer> reported = new HashSet<>();

    RankPace(Collective ranks) { this(ranks, System::nanoTime, ranks::waited); }

    /**
     * @param nanoTime a monotonic clock
     * @param secondsWaited returns how long this rank has waited for others so far
     */
    RankPace(Collective ranks, LongSupplier nanoTime, DoubleSupplier secondsWaited) {
        this.ranks = ranks;
        this.nanoTime = nanoTime;
        this.secondsWaited = secondsWaited;
        this.begun = nanoTime.getAsLong();
        this.waited = secondsWaited.getAsDouble();
    }

    /**
     * Returns metrics since the last call: {@code ranks/slowest} is the rank with the longest working time,
     * {@code ranks/slowdown} the ratio of this time to the median, and {@code ranks/waiting} the average share of time
     * that ranks waited. All ranks must call this method after the same step. Empty if there is only one rank.
     */
    Map<String, Double> lap() {
        if (ranks.size() == 1) { return Map.of(); }
        double seconds = (nanoTime.getAsLong() - begun) / 1e9;
        double[] perRank = new double[ranks.size()];
        perRank[ranks.rank()] = Math.max(0, seconds - (secondsWaited.getAsDouble() - waited));
        double[] work = ranks.sum(perRank);
        begun = nanoTime.getAsLong();
        waited = secondsWaited.getAsDouble();
        laps++;
        slowest = IntStream.range(0, work.length).reduce((a, b) -> work[b] > work[a] ? b : a).orElseThrow();
        double[] sorted = Arrays.stream(work).sorted().toArray();
        slowdown = work[slowest] / sorted[(sorted.length - 1) / 2];
        waiting = Math.max(0, 1 - Arrays.stream(work).average().orElseThrow() / seconds);
        return Map.of("ranks/slowest", (double) slowest, "ranks/slowdown", slowdown, "ranks/waiting", waiting);
    }

    /**
     * Returns a warning about a slow rank, once for each rank. The first interval is ignored because all ranks are
     * warming up.
     */
    Optional<String> news() {
        return laps > 1 && slowdown > NOTABLE && reported.add(slowest)
                ? Optional.of(String.format(Locale.ROOT, "rank %d takes %.1f times as long as the others, so the"
                        + " ranks wait %.0f %% of the time: check for other load on its host or device, or run"
                        + " without it",
                        slowest, slowdown, 100 * waiting))
                : Optional.empty();
    }
}
