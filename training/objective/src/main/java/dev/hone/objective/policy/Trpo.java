package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Tensor;

/**
 * Trust-region policy optimisation (arXiv 1502.05477, eq. 14). Each step solves:
 *
 * <pre>{@code
 * minimise L = mean −ρ·A   subject to   mean KL(π_old ‖ π) < target_kl
 * }</pre>
 *
 * <p>{@link TrustRegion} computes the step; no optimizer is involved.
 *
 * <p>Choices where sources differ: the KL divergence is estimated from the sampled tokens ({@link #divergence}), and
 * its second derivative is the Fisher matrix of the samples.
 */
@SettingGroup("Objective: trust-region policy optimisation")
public record Trpo(
        @Setting(value = "0.01", above = 0, doc = "Maximum mean KL divergence of a step, in nats per token.")
        double targetKl,
        @Setting(value = "15", min = 1, doc = "Maximum number of conjugate-gradient steps.")
        int cgMaxSteps,
        @Setting(value = "0.1", min = 0, doc = "Added to the diagonal of the Fisher matrix.")
        double cgDamping,
        @Setting(value = "0.8", above = 0, below = 1, doc = "Factor that shortens a step if it violates the"
                + " constraint.")
        double lineSearchShrinkingFactor,
        @Setting(value = "10", min = 1, doc = "Maximum number of step lengths to try.")
        int lineSearchMaxIter) implements TrustRegionObjective {
    public Trpo {
        Checks.ranges(Trpo.class, targetKl, cgMaxSteps, cgDamping, lineSearchShrinkingFactor, lineSearchMaxIter).done();
    }

    @Override public Tensor compute(RolloutInputs s) {
        return s.tokenMean(Logistic.boundedExp(s.logRatios()).mul(s.advantages()).neg());
    }

    /** Mean KL(π_old ‖ π) over the tokens of the step, as the mean of ρ − 1 − log ρ. */
    @Override public Tensor divergence(RolloutInputs s) { return s.tokenMean(perToken(s)); }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor surrogate = Logistic.boundedExp(s.logRatios()).mul(s.advantages()).neg();
        return PolicyGradient.moved(new Metrics(), s).mean("loss/policy_avg", surrogate, s.weights()).mean("kl",
                perToken(s), s.weights());
    }

    @Override public TrustRegion region() {
        return new TrustRegion(targetKl, new TrustRegion.ConjugateGradient(cgMaxSteps, 1e-10, cgDamping),
                lineSearchShrinkingFactor, lineSearchMaxIter);
    }

    private static Tensor perToken(RolloutInputs s) {
        Tensor logRatios = s.logRatios();
        return Logistic.boundedExp(logRatios).sub(1).sub(logRatios);
    }
}
