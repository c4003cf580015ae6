package dev.hone.objective.advantage;

import module java.base;
import dev.hone.objective.Estimate;
import dev.hone.objective.MetricTotals;
import dev.hone.tensor.RunningMeanStd;

/** Means and standard deviations that ignore NaN, and other common parts of advantages. */
public final class Statistics {
    private static final double LEAST_VARIANCE = 1e-8;

    private Statistics() {}

    /** Mean and unbiased standard deviation; the latter is 0 for fewer than two numbers. */
    public static RunningMeanStd moments(double... values) {
        return RunningMeanStd.NONE.plus(Arrays.stream(values).filter(value -> !Double.isNaN(value)).toArray());
    }

    /** Mean and standard deviation of the rewards of each group; completions without a reward are ignored. */
    public static Map<Integer, RunningMeanStd> byGroup(Experience experience) {
        Map<Integer, RunningMeanStd> groups = new HashMap<>();
        for (int i = 0; i < experience.count(); i++) {
            double reward = experience.total(i);
            if (!Double.isNaN(reward)) {
                groups.compute(experience.groups()[i],
                        (group, known) -> (known == null ? RunningMeanStd.NONE : known).plus(reward));
            }
        }
        return groups;
    }

    /**
     * (x − mean)/√(variance + 1e-8) over the tokens of all completions, with the unbiased variance, as in TRL.
     *
     * @param rows one number for each token of each completion; rows with NaN are ignored and do not change
     * @param shift whether the new mean is 0; if not, the mean does not change
     */
    public static double[][] whitened(double[][] rows, boolean shift) {
        RunningMeanStd moments = RunningMeanStd.NONE;
        for (double[] row : rows) { moments = isUsable(row) ? moments.plus(row) : moments; }
        double scale = 1 / Math.sqrt(Math.pow(moments.standardDeviation(), 2) + LEAST_VARIANCE);
        double mean = moments.mean();
        double back = shift ? 0 : mean;
        return Arrays.stream(rows).map(row -> isUsable(row)
                ? Arrays.stream(row).map(value -> (value - mean) * scale + back).toArray()
                : row.clone()).toArray(double[][]::new);
    }

    /** The rewards, with the mean of its group subtracted at each completion's end. A group of one uses the mean of all. */
    static double[][] centered(Experience experience) {
        Map<Integer, RunningMeanStd> groups = byGroup(experience);
        RunningMeanStd all = moments(experience.totals());
        double[][] rewards = new double[experience.count()][];
        for (int i = 0; i < rewards.length; i++) {
            rewards[i] = experience.rewards()[i].clone();
            RunningMeanStd group = groups.getOrDefault(experience.groups()[i], all);
            if (rewards[i].length > 0) {
                rewards[i][rewards[i].length - 1] -= (group.count() > 1 ? group : all).mean();
            }
        }
        return rewards;
    }

    private static boolean isUsable(double[] row) { return Arrays.stream(row).noneMatch(Double::isNaN); }

    /** Whether all numbers are equal, except for rounding. */
    public static boolean isFlat(RunningMeanStd moments) {
        return moments.standardDeviation() <= 1e-8 + 1e-12 * Math.abs(moments.mean());
    }

    /** An estimate with one advantage per completion; it is 0 for completions without a reward. */
    static Estimate perCompletion(Experience experience, IntToDoubleFunction advantage, MetricTotals metrics) {
        double[][] advantages = new double[experience.count()][];
        for (int i = 0; i < advantages.length; i++) {
            advantages[i] = new double[experience.rewards()[i].length];
            Arrays.fill(advantages[i], advantage.applyAsDouble(i));
        }
        return perToken(experience, advantages, toGo(experience, 1), metrics);
    }

    /** An estimate from advantages and returns per token; they become 0 for completions without a reward. */
    static Estimate perToken(Experience experience, double[][] advantages, double[][] returns, MetricTotals metrics) {
        boolean[] usable = new boolean[experience.count()];
        for (int i = 0; i < usable.length; i++) {
            usable[i] = experience.usable(i);
            if (!usable[i]) {
                Arrays.fill(advantages[i], 0);
                Arrays.fill(returns[i], 0);
            }
        }
        return new Estimate(advantages, returns, usable, metrics);
    }

    /** The discounted sum of rewards from each token to the end of its completion. */
    static double[][] toGo(Experience experience, double gamma) {
        return Arrays.stream(experience.rewards()).map(rewards -> {
            double[] sums = rewards.clone();
            for (int t = sums.length - 2; t >= 0; t--) { sums[t] += gamma * sums[t + 1]; }
            return sums;
        }).toArray(double[][]::new);
    }

    /** Mean and standard deviation of all rewards. */
    public static MetricTotals rewards(Experience experience) {
        double[] usable = Arrays.stream(experience.totals()).filter(total -> !Double.isNaN(total)).toArray();
        return MetricTotals.mean("reward", Arrays.stream(usable).sum(), usable.length).plus(
                MetricTotals.mean("reward_std", moments(usable).standardDeviation() * usable.length, usable.length));
    }
}
