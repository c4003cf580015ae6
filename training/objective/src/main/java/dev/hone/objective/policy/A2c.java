package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.tensor.Tensor;

/**
 * Advantage actor-critic (arXiv 1602.01783, §4). With V the critic's value and G the return of each token:
 *
 * <pre>{@code
 * L = mean(−A·log π) + vf_coef · mean((V − G)²) − entropy_coef · mean(entropy)
 * }</pre>
 *
 * <p>Choices where sources differ: advantages usually come from {@link Gae} with λ = 1, without whitening; the value
 * loss has no factor ½, as in Stable-Baselines3.
 */
@SettingGroup("Objective: advantage actor-critic")
public record A2c(
        @Setting(value = "0.5", min = 0, doc = "Weight of the value loss.")
        double vfCoef,
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef) implements Objective<RolloutInputs> {
    public A2c { Checks.ranges(A2c.class, vfCoef, entropyCoef).done(); }

    @Override public Set<Need> needs() {
        return entropyCoef == 0 ? EnumSet.of(Need.VALUES) : EnumSet.of(Need.VALUES, Need.ENTROPY);
    }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor both = s.tokenMean(policyLoss(s)).add(s.tokenMean(valueLoss(s)).mul(vfCoef));
        return PolicyGradient.withEntropyBonus(both, s, entropyCoef);
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Metrics metrics = PolicyGradient.moved(new Metrics(), s).mean("loss/policy_avg", policyLoss(s), s.weights())
                .mean("loss/value_avg", valueLoss(s), s.weights());
        s.entropy().ifPresent(entropy -> metrics.mean("policy/entropy_avg", entropy, s.weights()));
        return metrics;
    }

    private static Tensor policyLoss(RolloutInputs s) { return s.completions().logProbs().mul(s.advantages()).neg(); }

    private static Tensor valueLoss(RolloutInputs s) { return s.presentCritic().error(); }
}
