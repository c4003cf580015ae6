package dev.hone.objective.preference;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.tensor.Tensor;

/**
 * Triple preference optimisation (arXiv 2405.16681): a pair loss without a reference model, plus the cross-entropy of a
 * third, gold completion. With p the log-prob of a completion and u = p_chosen − p_rejected:
 *
 * <pre>{@code
 * L = mean over pairs of f(u) + tpo_alpha · cross-entropy of the gold completions
 * }</pre>
 *
 * <p>{@code loss_type} selects f. The implicit reward is β·p.
 *
 * <p>Choices where sources differ: p is a sum over tokens, for ipo and tpo_l a mean, as in TRL; the cross-entropy is a
 * mean over tokens.
 */
@SettingGroup("Objective: triple preference optimisation")
public record Tpo(
        @Setting(value = "sigmoid", doc = "Form of the pair loss.")
        LossType lossType,
        @Setting(value = "0.01", above = 0, doc = "Scale of the rewards.")
        double beta,
        @Setting(value = "0", min = 0, max = 0.5, doc = "Assumed share of wrong labels; only for sigmoid and"
                + " tpo_l.")
        double labelSmoothing,
        @Setting(value = "1", min = 0, doc = "Weight of the cross-entropy on the gold completions.")
        double tpoAlpha,
        @Setting(value = "0.5", needs = "loss_type tpo_l", doc = "Target reward margin of tpo_l.")
        double tpoLGamma) implements PreferenceObjective {
    /** Forms of the pair loss. */
    public enum LossType {
        /** −log σ(βu), with label smoothing. */
        SIGMOID(Cpo.LossType.SIGMOID),
        /** max(0, 1 − βu). */
        HINGE(Cpo.LossType.HINGE),
        /** (u − 1/(2β))², with means per token. */
        IPO(Cpo.LossType.IPO),
        /** −log σ(βu − γ), with label smoothing and means per token. */
        TPO_L(Cpo.LossType.SIMPO);

        private final Cpo.LossType form;

        LossType(Cpo.LossType form) { this.form = form; }
    }

    public Tpo {
        Checks.ranges(Tpo.class, lossType, beta, labelSmoothing, tpoAlpha, tpoLGamma)
                .require(labelSmoothing == 0 || lossType.form.smooths(), "label_smoothing", labelSmoothing,
                        "0 with loss_type hinge and ipo",
                        "These losses do not support label smoothing: set loss_type to sigmoid or tpo_l.")
                .done();
    }

    @Override public Set<Need> needs() { return tpoAlpha == 0 ? Set.of() : Set.of(Need.GOLD); }

    @Override public Tensor compute(PairInputs s) {
        Tensor preference = pairLoss().compute(s);
        return tpoAlpha == 0
                ? preference
                : preference.add(gold(s).negativeLogLikelihood().mul(tpoAlpha / s.totals().tokens()));
    }

    @Override public Metrics metrics(PairInputs s) {
        Metrics metrics = PreferenceObjective.super.metrics(s);
        return tpoAlpha == 0
                ? metrics
                : metrics.mean("nll_loss", gold(s).negativeLogLikelihood(), gold(s).logProbs().count());
    }

    @Override public Tensor rewards(CompletionInputs side) { return logProbs(side).mul(beta); }

    @Override public Tensor logProbs(CompletionInputs side) { return pairLoss().logProbs(side); }

    private Cpo pairLoss() { return new Cpo(lossType.form, beta, labelSmoothing, 0, tpoLGamma, 0); }

    private static CompletionInputs gold(PairInputs s) { return Need.GOLD.in(s.gold()); }
}
