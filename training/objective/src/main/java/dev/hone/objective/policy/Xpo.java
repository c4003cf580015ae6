package dev.hone.objective.policy;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.XpoInputs;
import dev.hone.objective.preference.Dpo;
import dev.hone.objective.preference.FDivergence;
import dev.hone.objective.preference.PairLoss;
import dev.hone.tensor.Tensor;

/**
 * Exploratory preference optimisation (arXiv 2405.21046, algorithm 1). Each pair has one completion of the policy and
 * one of the reference model, ordered by reward:
 *
 * <pre>{@code
 * L = mean over pairs of DPO loss + α · log π(completion of the reference model)
 * }</pre>
 *
 * <p>The first term is the loss of {@link Dpo}. The second moves probability to completions that the reference model
 * does not generate.
 */
@SettingGroup("Objective: exploratory preference optimisation")
public record Xpo(
        @Setting(value = "sigmoid", doc = "Form of the pair loss.")
        LossType lossType,
        @Setting(value = "0.1", above = 0, doc = "Strength of the KL constraint to the reference model.")
        double beta,
        @Setting(value = "1e-5", min = 0, doc = "Weight of the exploration bonus.")
        double alpha) implements Objective<XpoInputs> {
    public enum LossType {
        /** The sigmoid loss of DPO. */
        SIGMOID(PairLoss.SIGMOID),
        /** The IPO loss. */
        IPO(PairLoss.IPO);

        private final PairLoss form;

        LossType(PairLoss form) { this.form = form; }
    }

    public Xpo { Checks.ranges(Xpo.class, lossType, beta, alpha).done(); }

    @Override public Set<Need> needs() { return Set.of(Need.REFERENCE); }

    @Override public Tensor compute(XpoInputs s) {
        Tensor optimism = s.referenceSampleLogProbs().sum().div(s.pairs().totals().rows());
        return pairLoss().compute(s.pairs()).add(optimism.mul(alpha));
    }

    @Override public Metrics metrics(XpoInputs s) {
        return pairLoss().metrics(s.pairs()).mean("loss/xpo", s.referenceSampleLogProbs().mul(alpha));
    }

    private Dpo pairLoss() {
        return new Dpo(List.of(lossType.form), List.of(), beta, 0, FDivergence.REVERSE_KL, 0.5, 0.05, 0,
                Optional.empty(), false, 0, false);
    }
}
