package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.KlEstimator;

/**
 * Token rewards from the score of a completion: r_t = −β·KL_t + [t is the last]·R (arXiv 1909.08593, eq. 2).
 *
 * <p>Choices where sources differ: the score belongs to the last token, in TRL from 0.12 to the next position; the
 * penalty is applied before the range of the score, as in TRL; the limit for token rewards comes last, as in Safe-RLHF.
 */
@SettingGroup("Reward shaping")
public record RewardShaping(
        @Setting(value = "k1", doc = "Estimator of the KL divergence from the reference model.")
        KlEstimator klEstimator,
        @Setting(value = "", min = 0, doc = "Subtracted from the score of a truncated completion.")
        Optional<Double> missingEosPenalty,
        @Setting(value = "", doc = "Minimum and maximum score: two numbers.")
        List<Double> rewardClipRange,
        @Setting(value = "", above = 0, doc = "Maximum absolute reward of a token, including the KL penalty.")
        Optional<Double> tokenRewardClip) {
    public RewardShaping {
        rewardClipRange = List.copyOf(rewardClipRange);
        boolean two = rewardClipRange.size() == 2;
        Checks.ranges(RewardShaping.class, klEstimator, missingEosPenalty, rewardClipRange, tokenRewardClip)
                .require(rewardClipRange.isEmpty() || two, "reward_clip_range", rewardClipRange, "two numbers")
                .require(!two || rewardClipRange.getFirst() <= rewardClipRange.getLast(), "reward_clip_range",
                        rewardClipRange, "the smaller number first")
                .done();
    }

    /** The score after penalty and range; NaN does not change. */
    public double score(double raw, boolean ended) {
        double less = ended ? raw : raw - missingEosPenalty.orElse(0.0);
        return rewardClipRange.isEmpty() || Double.isNaN(less)
                ? less
                : Math.clamp(less, rewardClipRange.getFirst(), rewardClipRange.getLast());
    }

    /**
     * The rewards of a completion's tokens.
     *
     * @param score result of {@link #score}
     * @param beta weight of the KL penalty
     * @param kl KL divergence at each token, nats
     */
    public double[] rewards(double score, double beta, double[] kl) {
        double[] rewards = new double[kl.length];
        for (int t = 0; t < rewards.length; t++) {
            double reward = -beta * kl[t] + (t == rewards.length - 1 ? score : 0);
            rewards[t] = tokenRewardClip.isEmpty() || Double.isNaN(reward)
                    ? reward
                    : Math.clamp(reward, -tokenRewardClip.get(), tokenRewardClip.get());
        }
        return rewards;
    }
}
