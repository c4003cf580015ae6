package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Target policy optimisation (arXiv 2604.06159). The rewards define a target distribution over the completions of a
 * prompt, which the policy learns by cross-entropy. With ℓ_i the mean log-prob per token of completion i, ℓ_i,old its
 * value when it was sampled, and A_i the {@link GroupRelative} advantage:
 *
 * <pre>{@code
 * q_i = softmax_i(ℓ_i,old + A_i / η)
 * p_i = softmax_i(ℓ_i)
 * L   = −Σ_i q_i · log p_i,  mean over prompts, weighted by their number of completions
 * }</pre>
 *
 * <p>The gradient is 0 when p = q.
 *
 * <p>Choices where sources differ: ℓ is a mean over tokens, as in TRL, while the paper uses sums.
 */
@SettingGroup("Objective: target policy optimisation")
public record TargetPo(
        @Setting(value = "1", above = 0, doc = "η, temperature of the target distribution: lower values make it"
                + " sharper.")
        double tpoTargetTemperature) implements Objective<RolloutInputs> {
    private static final double ABSENT = -1e4;

    public TargetPo { Checks.ranges(TargetPo.class, tpoTargetTemperature).done(); }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor left = s.counted().eq(0);
        Tensor meanLogProbs = s.rowMeans(s.completions().logProbs()).maskedFill(left, ABSENT);
        Tensor target = s.rowMeans(s.behaviour()).add(s.rowMeans(s.advantages()).div(tpoTargetTemperature))
                .maskedFill(left, ABSENT);
        List<Tensor> losses = new ArrayList<>();
        int from = 0;
        for (int size : s.groups()) {
            Tensor wanted = target.narrow(0, from, size).logSoftmax(0).exp();
            losses.add(wanted.mul(meanLogProbs.narrow(0, from, size).logSoftmax(0)).sum().mul(-size));
            from += size;
        }
        return Tensors.stack(losses, 0).sum().div(s.totals().rows());
    }
}
