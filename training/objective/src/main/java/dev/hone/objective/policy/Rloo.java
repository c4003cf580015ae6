package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.LeaveOneOut;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/**
 * REINFORCE with a leave-one-out baseline (arXiv 2402.14740, eq. 6), as a clipped loss on whole completions:
 *
 * <pre>{@code
 * ρ = e^(Σ_t log π − log π_old)
 * L = mean over completions of −min(ρ·A, clip(ρ, 1 − ε, 1 + ε)·A)
 * }</pre>
 *
 * <p>A comes from {@link LeaveOneOut}. The KL penalty is part of the reward ({@link RewardShaping}).
 *
 * <p>Choices where sources differ: the ratio covers the whole completion, as in TRL, so long completions reach the clip
 * range sooner; the paper has no ratio, which is equivalent if each completion is used once.
 */
@SettingGroup("Objective: REINFORCE leave-one-out")
public record Rloo(
        @Setting(value = "0.2", above = 0, below = 1, needs = "CLIPPING", doc = "Clip range of a completion's"
                + " importance ratio: 1 ± epsilon.")
        double epsilon,
        @Setting(value = "", above = 0, needs = "CLIPPING", doc = "Upper clip range. Default: epsilon.")
        Optional<Double> epsilonHigh) implements Objective<RolloutInputs> {
    public Rloo { Checks.ranges(Rloo.class, epsilon, epsilonHigh).done(); }

    @Override public boolean ignoresZeroAdvantages() { return needs().isEmpty(); }

    @Override public Tensor compute(RolloutInputs s) {
        return s.rowMean(PolicyGradient.clipped(ratios(s), s.rowMeans(s.advantages()), clip()));
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor ratios = ratios(s);
        Tensor advantages = s.rowMeans(s.advantages());
        Metrics metrics = PolicyGradient.moved(new Metrics(), s);
        return PolicyGradient.rowClipRatios(metrics, s, clip().below(ratios, advantages),
                clip().above(ratios, advantages));
    }

    /** [n] */
    private static Tensor ratios(RolloutInputs s) { return Logistic.boundedExp(s.rowSums(s.logRatios())); }

    private Clip clip() { return Clip.of(epsilon, epsilonHigh); }
}
