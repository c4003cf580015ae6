package dev.hone.objective.preference;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.tensor.Tensor;

/**
 * Contrastive preference optimisation (arXiv 2401.08417, eq. 3 and 4) and related losses without a reference model.
 * With p the log-prob of a completion and u = p_chosen − p_rejected:
 *
 * <pre>{@code
 * L = mean over pairs of f(u) + cpo_alpha · cross-entropy of the chosen completions
 * }</pre>
 *
 * <p>{@code loss_type} selects f. The implicit reward is β·p.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>p is a sum over tokens, for ipo and simpo a mean, as in TRL;
 * <li>{@code simpo} (arXiv 2405.14734, eq. 6) applies the margin γ to the rewards;
 * <li>α ≠ 0 is AlphaPO (arXiv 2501.03884): p becomes (1 − e^(−αp))/α, with the exponent limited to 80;
 * <li>the cross-entropy is a token mean over the step, in TRL over a micro-batch.
 * </ul>
 */
@SettingGroup("Objective: contrastive preference optimisation")
public record Cpo(
        @Setting(value = "sigmoid", doc = "Form of the pair loss.")
        LossType lossType,
        @Setting(value = "0.1", above = 0, doc = "Scale of the rewards.")
        double beta,
        @Setting(value = "0", min = 0, max = 0.5, doc = "Assumed share of wrong labels; only for sigmoid and"
                + " simpo.")
        double labelSmoothing,
        @Setting(value = "1", min = 0, doc = "Weight of the cross-entropy on the chosen completions.")
        double cpoAlpha,
        @Setting(value = "0.5", needs = "loss_type simpo", doc = "Target reward margin of simpo.")
        double simpoGamma,
        @Setting(value = "0", doc = "α of AlphaPO, the shape of the reward; 0 = the log-prob itself.")
        double alpha) implements PreferenceObjective {
    /** Forms of the pair loss. */
    public enum LossType {
        /** −log σ(βu), with label smoothing. */
        SIGMOID,
        /** max(0, 1 − βu). */
        HINGE,
        /** (u − 1/(2β))², with means per token. */
        IPO,
        /** −log σ(βu − γ), with label smoothing and means per token. */
        SIMPO;

        boolean readsMeans() { return this == IPO || this == SIMPO; }

        boolean smooths() { return this == SIGMOID || this == SIMPO; }
    }

    public Cpo {
        Checks.ranges(Cpo.class, lossType, beta, labelSmoothing, cpoAlpha, simpoGamma, alpha)
                .require(labelSmoothing == 0 || lossType.smooths(), "label_smoothing", labelSmoothing,
                        "0 with loss_type hinge and ipo",
                        "These losses do not support label smoothing: set loss_type to sigmoid or simpo.")
                .done();
    }

    @Override public boolean imitatesChosen() { return cpoAlpha > 0; }

    @Override public Tensor compute(PairInputs s) {
        Tensor u = shaped(s.chosen()).sub(shaped(s.rejected()));
        Tensor perPair = switch (lossType) {
            case SIGMOID -> Logistic.smoothed(u.mul(beta), labelSmoothing);
            case HINGE -> u.mul(-beta).add(1).clampMin(0);
            case IPO -> u.sub(0.5 / beta).square();
            case SIMPO -> Logistic.smoothed(u.mul(beta).sub(simpoGamma), labelSmoothing);
        };
        Tensor preference = perPair.sum().div(s.totals().rows());
        return cpoAlpha == 0
                ? preference
                : preference.add(s.chosen().negativeLogLikelihood().mul(cpoAlpha / s.totals().tokens()));
    }

    @Override public Tensor rewards(CompletionInputs side) { return shaped(side).mul(beta); }

    @Override
    public Tensor logProbs(CompletionInputs side) { return lossType.readsMeans() ? side.means() : side.sums(); }

    @Override public Metrics metrics(PairInputs s) {
        Metrics metrics = PreferenceObjective.super.metrics(s);
        return cpoAlpha == 0
                ? metrics
                : metrics.mean("nll_loss", s.chosen().negativeLogLikelihood(), s.chosen().logProbs().count());
    }

    private Tensor shaped(CompletionInputs side) {
        Tensor p = logProbs(side);
        return alpha == 0 ? p : Logistic.boundedExp(p.mul(-alpha)).neg().add(1).div(alpha);
    }
}
