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
import dev.hone.tensor.Tensor;

/**
 * Geometric-mean policy optimisation (arXiv 2507.20673, eq. 4). It is {@link Grpo} with the geometric mean of the
 * importance ratios:
 *
 * <pre>{@code
 * L = mean(−A · e^m) + β · mean(k3)
 * m = mean over tokens of log π/π_old, clipped in the direction of A
 * }</pre>
 *
 * <p>Both means are over completions, and k3 is averaged within each.
 */
@SettingGroup("Objective: geometric-mean policy optimisation")
public record Gmpo(
        @Setting(value = "0.4", above = 0, needs = "CLIPPING", doc = "Clip range of a token's log-ratio: ± epsilon.")
        double epsilon,
        @Setting(value = "", above = 0, needs = "CLIPPING", doc = "Upper clip range. Default: epsilon.")
        Optional<Double> epsilonHigh,
        @Setting(value = "0", min = 0, doc = "Weight of the KL penalty; 0 = no penalty.")
        double beta,
        @Setting(value = "0", min = 0, doc = "Weight of the entropy bonus.")
        double entropyCoef) implements Objective<RolloutInputs> {
    public Gmpo { Checks.ranges(Gmpo.class, epsilon, epsilonHigh, beta, entropyCoef).done(); }

    @Override public Set<Need> needs() { return Grpo.needs(beta, entropyCoef, 1); }

    @Override public boolean ignoresZeroAdvantages() { return needs().isEmpty(); }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor loss = s.rowMean(perCompletion(s));
        Tensor tied = beta == 0 ? loss : loss.add(s.rowMean(s.rowMeans(s.referenceKl())).mul(beta));
        return PolicyGradient.withEntropyBonus(tied, s, entropyCoef);
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor logRatios = s.logRatios();
        Metrics metrics = new Metrics().mean("policy_loss", perCompletion(s));
        if (beta > 0) { metrics.mean("kl", s.referenceKl(), s.weights()); }
        Tensor below = logRatios.lt(-epsilon).to(logRatios.dtype()).mul(s.advantages().lt(0).to(logRatios.dtype()));
        Tensor above = logRatios.gt(high()).to(logRatios.dtype()).mul(s.advantages().gt(0).to(logRatios.dtype()));
        return PolicyGradient.clipRatios(metrics, s, below, above);
    }

    /** [n] */
    private Tensor perCompletion(RolloutInputs s) {
        Tensor logRatios = s.logRatios();
        Tensor sign = s.advantages().lt(0).to(logRatios.dtype()).mul(-2).add(1);
        Tensor kept = logRatios.mul(sign).minimum(logRatios.clamp(-epsilon, high()).mul(sign)).mul(sign);
        return Logistic.boundedExp(s.rowMeans(kept)).mul(s.rowMeans(s.advantages())).neg();
    }

    private double high() { return epsilonHigh.orElse(epsilon); }
}
