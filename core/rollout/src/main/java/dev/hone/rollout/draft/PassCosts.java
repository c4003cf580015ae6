package dev.hone.rollout.draft;

/**
 * The time of a pass that checks proposals, relative to a pass without them. It is learned while the engine runs.
 *
 * <p>The logarithm of a pass's time is the sum of a level, a term for having proposals, and a term for their number.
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

    private final double[] bySize;
    private double drafting;
    private double level = Double.NaN;
    private double recentTokens = 1;
    private double recentCost = 1;

    public PassCosts(int mostProposals) { this.bySize = new double[mostProposals + 1]; }

    private double logCost(int proposals) {
        return proposals == 0 ? 0 : Math.log1p(USUAL_ROW * proposals) + drafting + bySize[proposals];
    }

    private double cost(int proposals) { return Math.max(Math.exp(logCost(proposals)), 1 + CHEAPEST_ROW * proposals); }

    /** Learns from a pass that has added this number of tokens. */
    public void add(int proposals, long nanos, int tokens) {
        double measured = Math.log(Math.max(1, nanos)) - logCost(proposals);
        if (Double.isNaN(level)) { level = measured; }
        double error = Math.clamp(measured - level, -MOST_ERROR, MOST_ERROR);
        level += LEVEL_STEP * error;
        if (proposals > 0) {
            drafting += DRAFTING_STEP * error;
            bySize[proposals] += SIZE_STEP * error;
        }
        drafting *= KEPT;
        for (int size = 0; size < bySize.length; size++) { bySize[size] *= KEPT; }
        recentTokens += RECENT * (tokens - recentTokens);
        recentCost += RECENT * (cost(proposals) - recentCost);
    }

    /**
     * The number of proposals whose expected tokens are furthest above what their time has recently given.
     *
     * @param chances for each proposal, the probability that it and all before it are accepted
     */
    public int best(double[] chances) {
        double speed = Math.max(1, recentTokens / recentCost);
        int best = 0;
        double bestGain = 0;
        double tokens = 0;
        for (int proposals = 1; proposals <= chances.length; proposals++) {
            tokens += chances[proposals - 1];
            double gain = tokens - speed * (cost(proposals) - 1);
            if (gain > bestGain) {
                best = proposals;
                bestGain = gain;
            }
        }
        return best;
    }
}
