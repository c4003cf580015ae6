package dev.hone.train.settings;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Fits the weight of the KL penalty to the initial policy. */
@SettingGroup("Weight of the KL penalty")
public record BetaSettings(
        @Setting(value = "0", min = 0, needs = {
                "beta above 0", "NO_ENVIRONMENT"}, doc = "If the first completions have"
                        + " a higher entropy, in nats per token, beta falls in proportion, at most to a sixth. An unsure"
                        + " policy can then move further. 0 = beta stays.")
        double betaEntropy) {
    /** Measured: with a weaker penalty, the policy finds the faults of its reward model. */
    private static final double LEAST_FACTOR = 1.0 / 6;

    /** The factor of {@code beta} for a policy with this entropy. */
    public double factor(double entropy) {
        return betaEntropy > 0 && entropy > betaEntropy ? Math.max(LEAST_FACTOR, betaEntropy / entropy) : 1;
    }
}
