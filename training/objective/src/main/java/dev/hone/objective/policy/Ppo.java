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
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.policy.PolicyGradient.Clip;
import dev.hone.tensor.Tensor;

/**
 * Proximal policy optimisation (arXiv 1707.06347, eq. 7 and 9) with a critic. With V and V_old the new and old values,
 * and G the return:
 *
 * <pre>{@code
 * policy = mean −min(ρ·A, clip(ρ, 1 − ε, 1 + ε)·A)
 * value  = mean ½·max((V − G)², (clip(V, V_old − ε_v, V_old + ε_v) − G)²)
 * L      = policy + vf_coef·value − entropy_coef·mean entropy
 * }</pre>
 *
 * <p>The KL penalty is part of the rewards ({@link RewardShaping}), not of this loss.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>there is one value for each token, that of the state before it; TRL from 0.12 also trains the value after the
 * last token;
 * <li>metrics exclude padding, while TRL's {@code policy/approxkl_avg} and {@code val/ratio} include it;
 * <li>a micro-batch above {@code ratio_threshold} has a loss of 0, as in TRL;
 * <li>with {@code value_bins}, the value loss is the cross-entropy of {@link ValueBins}.
 * </ul>
 */
@SettingGroup("Objective: proximal policy optimisation")
public record Ppo(
        @Setting(value = "0.2", above = 0, below = 1, needs = "OFF_POLICY", doc = "Clip range of a token's importance"
                + " ratio: 1 ± cliprange.")
        double cliprange,
        @Setting(value = "0.2", above = 0, doc = "Maximum change of a value from the critic's previous"
                + " prediction.")
        double cliprangeValue,
        @Setting(value = "0.1", min = 0, doc = "Weight of the value loss.")
        double vfCoef,
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef,
        @Setting(value = "10", above = 1, needs = "OFF_POLICY", doc = "Skip a micro-batch if its mean importance ratio"
                + " is above this value.")
        double ratioThreshold) implements Objective<RolloutInputs> {
    public Ppo { Checks.ranges(Ppo.class, cliprange, cliprangeValue, vfCoef, entropyCoef, ratioThreshold).done(); }

    @Override public Set<Need> needs() {
        return entropyCoef == 0 ? EnumSet.of(Need.VALUES) : EnumSet.of(Need.VALUES, Need.ENTROPY);
    }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor ratios = Logistic.boundedExp(s.logRatios());
        Tensor policy = s.tokenMean(PolicyGradient.clipped(ratios, s.advantages(), clip()));
        Tensor values = Need.VALUES.in(s.critics().stream().map(this::valueLoss).reduce(Tensor::add));
        Tensor both = policy.add(s.tokenMean(values).mul(vfCoef));
        Tensor mean = ratios.detach().mul(s.weights()).sum().div(s.weights().sum().clampMin(1));
        Tensor kept = mean.gt(ratioThreshold).not().to(ratios.dtype());
        return PolicyGradient.withEntropyBonus(both, s, entropyCoef).mul(kept);
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor ratios = Logistic.boundedExp(s.logRatios());
        RolloutInputs.Critic critic = s.presentCritic();
        Tensor plain = ratios.mul(s.advantages());
        Metrics metrics = PolicyGradient.moved(new Metrics(), s)
                .mean("policy/clipfrac_avg", plain.gt(clip().apply(ratios).mul(s.advantages())), s.weights())
                .mean("loss/policy_avg", PolicyGradient.clipped(ratios, s.advantages(), clip()), s.weights())
                .mean("loss/value_avg", valueLoss(critic), s.weights())
                .mean("val/clipfrac_avg", clippedError(critic).gt(plainError(critic)), s.weights());
        s.critics().stream().skip(1)
                .forEach(costs -> metrics.mean("loss/cost_value_avg", valueLoss(costs), s.weights()));
        s.entropy().ifPresent(entropy -> metrics.mean("policy/entropy_avg", entropy, s.weights()));
        return metrics;
    }

    private Clip clip() { return Clip.of(cliprange, Optional.empty()); }

    /** [P] ½·max of both squared errors. A cross-entropy has no gradient where the clipped error is larger. */
    private Tensor valueLoss(RolloutInputs.Critic c) {
        Tensor clipped = clippedError(c);
        return c.crossEntropy().map(loss -> {
            Tensor far = clipped.gt(plainError(c)).to(loss.dtype());
            return loss.add(loss.detach().sub(loss).mul(far));
        }).orElseGet(() -> plainError(c).maximum(clipped).mul(0.5));
    }

    private static Tensor plainError(RolloutInputs.Critic c) { return c.values().sub(c.returns()).square(); }

    private Tensor clippedError(RolloutInputs.Critic c) {
        Tensor near = c.values().sub(c.oldValues()).clamp(-cliprangeValue, cliprangeValue).add(c.oldValues());
        return near.sub(c.returns()).square();
    }
}
