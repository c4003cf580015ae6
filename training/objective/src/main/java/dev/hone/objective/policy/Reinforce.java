package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Tensor;

/**
 * REINFORCE (<a href="https://doi.org/10.1007/BF00992696">Williams 1992</a>), the plain policy gradient:
 *
 * <pre>{@code
 * L = mean over completions of (−Σ_t A·log π) − entropy_coef · mean entropy
 * }</pre>
 *
 * <p>The expected gradient is that of the expected reward, for any baseline in A.
 *
 * <p>Choices where sources differ: token losses are added up within a completion, because a mean would give short
 * completions more weight.
 */
@SettingGroup("Objective: REINFORCE")
public record Reinforce(
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef) implements Objective<RolloutInputs> {
    public Reinforce { Checks.ranges(Reinforce.class, entropyCoef).done(); }

    @Override public Set<Need> needs() { return entropyCoef == 0 ? Set.of() : Set.of(Need.ENTROPY); }

    @Override public boolean ignoresZeroAdvantages() { return needs().isEmpty(); }

    @Override public Tensor compute(RolloutInputs s) {
        return PolicyGradient.withEntropyBonus(s.rowMean(perCompletion(s)), s, entropyCoef);
    }

    @Override public Metrics metrics(RolloutInputs s) {
        return PolicyGradient.moved(new Metrics(), s).mean("loss/policy_avg", perCompletion(s));
    }

    private static Tensor perCompletion(RolloutInputs s) {
        return s.rowSums(s.completions().logProbs().mul(s.advantages())).neg();
    }
}
