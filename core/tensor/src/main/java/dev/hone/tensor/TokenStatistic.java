package dev.hone.tensor;

import module java.base;

/**
 * A statistic of the next-token distribution that takes more passes over the logits. A GPU computes only the requested
 * ones and returns NaN for the others. The CPU gets all of them from one pass.
 */
public enum TokenStatistic {
    ENTROPY,
    /** Whether the target is the most probable token. */
    CORRECT,
    /** log Σ π². */
    COLLISIONS;

    public static final Set<TokenStatistic> ALL = Set.of(values());
    /** The statistics that training logs. */
    public static final Set<TokenStatistic> LOGGED = Set.of(ENTROPY, CORRECT);
}
