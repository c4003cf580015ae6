package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.tensor.Tensor;

/**
 * A*-PO (arXiv 2505.20686). Under a KL constraint, the optimal log-ratio of a completion is proportional to its
 * advantage. The policy learns this relation by regression. With r the reward and V* the prompt's {@link OptimalValue}:
 *
 * <pre>{@code
 * L = mean((β₂ · log π(y|x)/π_ref(y|x) − (r − V*(x)))²)
 * }</pre>
 *
 * <p>Log-probs are sums over tokens.
 *
 * <p>Choices where sources differ: log-probs are computed at the sampling temperature, in TRL at temperature 1.
 */
@SettingGroup("Objective: optimal advantage regression")
public record A2po(
        @Setting(value = "0.001", above = 0, doc = "β₂, strength of the KL constraint to the reference model.")
        double beta2) implements Objective<RolloutInputs> {
    public A2po { Checks.ranges(A2po.class, beta2).done(); }

    @Override public Set<Need> needs() { return Set.of(Need.REFERENCE); }

    @Override public Tensor compute(RolloutInputs s) {
        return s.rowMean(implicitReward(s).sub(s.rowMeans(s.advantages())).square().mul(s.counted()));
    }

    @Override public Metrics metrics(RolloutInputs s) {
        return new Metrics().mean("implicit_reward", implicitReward(s), s.counted()).mean("advantage",
                s.rowMeans(s.advantages()), s.counted());
    }

    /** [n] */
    private Tensor implicitReward(RolloutInputs s) {
        return s.rowSums(s.completions().logProbs().sub(s.reference())).mul(beta2);
    }
}
