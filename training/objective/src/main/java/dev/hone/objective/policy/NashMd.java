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
 * Nash learning by mirror descent (arXiv 2312.00886, §7). With P the probability that the policy's completion wins
 * against the opponent's, and A = P − ½:
 *
 * <pre>{@code
 * L = mean over completions of Σ_t sg(β·(log π − log π_ref) − A) · log π
 * }</pre>
 *
 * <p>Choices where sources differ: both terms are score-function estimates, as in TRL; P depends on the sampler of the
 * opponent's completions.
 */
@SettingGroup("Objective: Nash mirror descent")
public record NashMd(
        @Setting(value = "0.1", min = 0, doc = "Strength of the KL constraint to the reference model.")
        double beta) implements Objective<RolloutInputs> {
    public NashMd { Checks.ranges(NashMd.class, beta).done(); }

    @Override public Set<Need> needs() { return Set.of(Need.REFERENCE); }

    @Override public Tensor compute(RolloutInputs s) {
        Tensor factor = s.completions().logProbs().detach().sub(s.reference()).mul(beta).sub(s.advantages());
        return s.rowMean(s.rowSums(factor.mul(s.completions().logProbs())));
    }

    @Override public Metrics metrics(RolloutInputs s) {
        Tensor logProbs = s.completions().logProbs();
        return new Metrics().mean("loss/kl", s.rowSums(logProbs.sub(s.reference())))
                .mean("loss/score", s.rowSums(logProbs.mul(s.advantages())));
    }
}
