package dev.hone.reward;

import module java.base;

/**
 * Scores a completion. A lambda is sufficient. An exception makes this completion {@link Score.Unusable} and does not
 * end the run. The function is called on a separate thread, one completion at a time, and interrupted after the time in
 * {@link Rewards.RewardLimits}. To score many completions at once, implement {@link BatchReward}.
 */
@FunctionalInterface
public interface RewardFunction {
    /** The score of a completion. */
    Score score(RewardInput input);
}
