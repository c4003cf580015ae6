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
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.tensor.Tensor;

/**
 * FlowRL (arXiv 2509.15207, eq. 6). The policy learns a distribution in which the probability of a completion grows
 * with its reward. With r̂ the {@link GroupRelative} reward, |y| the number of tokens, and w = clip(π/π_old, 1 ± ε) of
 * the whole completion without gradient:
 *
 * <pre>{@code
 * L = mean(w · (log Z(x) + 1/|y| · log π(y|x) − β·r̂ − 1/|y| · log π_ref(y|x))²)
 * }</pre>
 *
 * <p>Choices where sources differ: log Z is the critic's value before the first token, while the paper uses a small
 * network on the mean hidden state of the prompt.
 */
@SettingGroup("Objective: FlowRL")
public record FlowRl(
        @Setting(value = "15", above = 0, doc = "β, scale of the rewards in the target distribution: larger"
                + " values prefer the best completions more strongly.")
        double flowrlBeta,
        @Setting(value = "0.2", above = 0, below = 1, needs = "CLIPPING", doc = "Clip range of a reused completion's"
                + " importance weight: 1 ± epsilon.")
        double epsilon) implements Objective<RolloutInputs> {
    public FlowRl { Checks.ranges(FlowRl.class, flowrlBeta, epsilon).done(); }

    @Override public Set<Need> needs() { return EnumSet.of(Need.REFERENCE, Need.VALUES); }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor weights = Logistic.boundedExp(s.rowSums(s.logRatios())).clamp(1 - epsilon, 1 + epsilon).detach();
        return s.rowMean(balance(s).square().mul(weights).mul(s.counted()));
    }

    @Override public Metrics metrics(RolloutInputs s) {
        return new Metrics().mean("flowrl/log_z", partition(s), s.counted()).mean("flowrl/balance", balance(s),
                s.counted());
    }

    /** [n] log Z */
    private static Tensor partition(RolloutInputs s) {
        return s.rowSums(s.presentCritic().values().mul(s.completions().firsts()));
    }

    /** [n] difference between the log-prob of a completion and its target */
    private Tensor balance(RolloutInputs s) {
        return partition(s).add(s.rowMeans(s.completions().logProbs().sub(s.reference())))
                .sub(s.rowMeans(s.advantages()).mul(flowrlBeta));
    }
}
