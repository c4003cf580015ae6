package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * The opponent is a geometric mixture of policy and reference model, π_mix ∝ π^(1−α)·π_ref^α at each token. The
 * probability of winning follows Bradley and Terry, σ(r − r′).
 */
@SettingGroup("Opponent")
public record MixturePolicy(
        @Setting(value = "0.5", min = 0, max = 1, doc = "Share of the reference model in the opponent.")
        double mixtureCoef) {
    public MixturePolicy { Checks.ranges(MixturePolicy.class, mixtureCoef).done(); }

    /** The probability that a completion wins against another one, from their scores. */
    public double wins(double score, double other) { return 1 / (1 + Math.exp(other - score)); }
}
