package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.BatchNormalized;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/**
 * REINFORCE++ (arXiv 2501.03262, eq. 4 to 8): PPO's clipped loss without a critic:
 *
 * <pre>{@code
 * L = mean over tokens of −min(ρ·A, clip(ρ, 1 − ε, 1 + ε_high)·A) − entropy_coef · mean entropy
 * }</pre>
 *
 * <p>A is the normalised return ({@link BatchNormalized}). The KL penalty is part of each token's reward
 * ({@link RewardShaping}).
 */
@SettingGroup("Objective: REINFORCE++")
public record ReinforcePlusPlus(
        @Setting(value = "0.2", above = 0, below = 1, needs = "CLIPPING", doc = "Clip range of a token's importance"
                + " ratio: 1 ± epsilon.")
        double epsilon,
        @Setting(value = "", above = 0, needs = "CLIPPING", doc = "Upper clip range. Default: epsilon.")
        Optional<Double> epsilonHigh,
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef) implements Objective<RolloutInputs> {
    public ReinforcePlusPlus { Checks.ranges(ReinforcePlusPlus.class, epsilon, epsilonHigh, entropyCoef).done(); }

    @Override public Set<Need> needs() { return entropyCoef == 0 ? Set.of() : Set.of(Need.ENTROPY); }

    @Override public boolean ignoresZeroAdvantages() { return needs().isEmpty(); }

    @Override public Tensor compute(RolloutInputs s) {
        return PolicyGradient.withEntropyBonus(s.tokenMean(perToken(s)), s, entropyCoef);
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor ratios = Logistic.boundedExp(s.logRatios());
        Metrics metrics = PolicyGradient.moved(new Metrics(), s).mean("loss/policy_avg", perToken(s), s.weights());
        return PolicyGradient.clipRatios(metrics, s, clip().below(ratios, s.advantages()),
                clip().above(ratios, s.advantages()));
    }

    private Tensor perToken(RolloutInputs s) {
        return PolicyGradient.clipped(Logistic.boundedExp(s.logRatios()), s.advantages(), clip());
    }

    private Clip clip() { return Clip.of(epsilon, epsilonHigh); }
}
