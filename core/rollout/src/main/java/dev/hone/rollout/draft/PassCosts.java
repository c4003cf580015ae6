package dev.hone.rollout.draft;

/**
 * The time of a pass that checks proposals, relative to a pass without them. It is learned while the engine runs.
 *
 * <p>The logarithm of a pass's time is the sum of a level, a term for having proposals, and a term for its size.
 * Each measurement corrects the level most, because the compiler, other processes and longer texts change all times.
 */
public final class PassCosts {
    /** The cost of a further row before any measurement, and its least cost. */
    private static final double USUAL_ROW = 0.12;
    private static final double CHEAPEST_ROW = 0.03;
    /** The shares of an error that correct the three terms. */
    private static final double LEVEL_STEP = 0.4;
    private static final double DRAFTING_STEP = 0.04;
    private static final double SIZE_STEP = 0.06;
    /** A larger error counts as this one, since it is more likely a pause. */
    private static final double MOST_ERROR = 0.7;
    /** What remains of the terms after a pass. Drafts that were too slow thus get another chance. */
    private static final double KEPT = 0.999;
    /** The weight of a pass in the recent speed. */
    private static final double RECENT = 0.03;
    /** Measured: the worth of a token among several rows. They gain unevenly, and the slowest one needs its passes. */
    private static final double UNEVEN = 0.7;

    private final double[] bySize;
    private double drafting;
    private double level = Double.NaN;
    private double recentTokens = 1;
    private double recentCost = 1;

    /** @param mostTokens of a pass: the last token of each row, and all proposals */
    public PassCosts(int mostTokens) { this.bySize = new double[mostTokens]; }

    private double logCost(int rows, int proposals) {
        int further = rows - 1 + proposals;
        return Math.log1p(USUAL_ROW * further) + (proposals > 0 ? drafting : 0) + bySize[further];
    }

    private double cost(int rows, int proposals) {
        return Math.max(Math.exp(logCost(rows, proposals) - logCost(rows, 0)), 1 + CHEAPEST_ROW * proposals / rows);
    }

    /** Learns from a pass that has added this number of tokens to all its rows. */
    public void add(int rows, int proposals, long nanos, int tokens) {
        double measured = Math.log(Math.max(1, nanos)) - logCost(rows, proposals);
        if (Double.isNaN(level)) { level = measured; }
        double error = Math.clamp(measured - level, -MOST_ERROR, MOST_ERROR);
        level += LEVEL_STEP * error;
        if (proposals > 0) { drafting += DRAFTING_STEP * error; }
        if (rows + proposals > 1) { bySize[rows - 1 + proposals] += SIZE_STEP * error; }
        drafting *= KEPT;
        for (int size = 0; size < bySize.length; size++) { bySize[size] *= KEPT; }
        recentTokens += RECENT * ((double) tokens / rows - recentTokens);
        recentCost += RECENT * (cost(rows, proposals) - recentCost);
    }

    /**
     * The number of proposals whose expected tokens are furthest above what their time has recently given.
     *
     * @param chances for each proposal, the probability that it adds a token; the highest first
     */
    public int best(int rows, double[] chances) {
        double speed = Math.max(1, recentTokens / recentCost);
        int best = 0;
        double bestGain = 0;
        double tokens = 0;
        for (int proposals = 1; proposals <= chances.length; proposals++) {
            tokens += chances[proposals - 1] * (rows > 1 ? UNEVEN : 1);
            double gain = tokens / rows - speed * (cost(rows, proposals) - 1);
            if (gain > bestGain) {
                best = proposals;
                bestGain = gain;
            }
        }
        return best;
    }
}
