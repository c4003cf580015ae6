package dev.hone.objective;

/**
 * Advantages of the completions of a step.
 *
 * @param advantages one number for each token of each completion
 * @param returns the critic's target for the value before each token
 * @param usable [n] whether a completion has a reward
 * @param metrics {@code reward}, {@code reward_std} and metrics of the method, with TRL's names
 */
public record Estimate(double[][] advantages, double[][] returns, boolean[] usable, MetricTotals metrics) {}
