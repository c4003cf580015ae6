package dev.hone.objective.advantage;

import module java.base;

/**
 * Rewards of the n completions of a step, on the host.
 *
 * @param groups [n] index of the prompt; the completions of a prompt can be in any order
 * @param rewards one number for each token of each completion (see {@link RewardShaping}), whose sum is the reward of
 *         the completion; NaN marks a completion without a reward, which statistics ignore
 * @param values the critic's value before each token; empty without a critic
 */
public record Experience(int[] groups, double[][] rewards, double[][] values) {
    public Experience {
        if (rewards.length != groups.length || values.length != 0 && values.length != groups.length) {
            throw new IllegalArgumentException(groups.length + " completions with rewards of " + rewards.length
                    + " and values of " + values.length + ": expected the same number");
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i].length != rewards[i].length) {
                throw new IllegalArgumentException("completion " + i + " has " + rewards[i].length + " rewards and "
                        + values[i].length + " values: expected one of each for every token");
            }
        }
    }

    public int count() { return groups.length; }

    /** The reward of a completion; NaN if it has none. */
    public double total(int row) {
        double sum = 0;
        for (double reward : rewards[row]) { sum += reward; }
        return sum;
    }

    public double[] totals() { return IntStream.range(0, count()).mapToDouble(this::total).toArray(); }

    public boolean usable(int row) { return !Double.isNaN(total(row)); }
}
