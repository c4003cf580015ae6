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
 * Odds-ratio preference optimisation (arXiv 2403.07691, eq. 6 and 7): fine-tuning and preference learning in one loss.
 * With p̄ the mean log-prob per token of a completion:
 *
 * <pre>{@code
 * L      = cross-entropy of the chosen rows − β · mean log σ(log odds ratio)
 * log odds ratio = (p̄_chosen − p̄_rejected) − (log(1 − e^p̄_chosen) − log(1 − e^p̄_rejected))
 * }</pre>
 *
 * <p>The implicit reward is β·p̄.
 *
 * <p>Choices where sources differ: the cross-entropy covers prompt and completion, as in TRL, and is a mean over
 * tokens; p̄ is at most −1e-6, because a completion with probability 1 has no finite odds.
 */
@SettingGroup("Objective: odds-ratio preference optimisation")
public record Orpo(
        @Setting(value = "0.1", above = 0, doc = "Weight of the odds-ratio term (λ in the paper).")
        double beta) implements PreferenceObjective {
    private static final double ALMOST_CERTAIN = -1e-6;

    public Orpo { Checks.ranges(Orpo.class, beta).done(); }

    @Override public Set<Need> needs() { return Set.of(Need.PROMPT_TOKENS); }

    @Override public boolean imitatesChosen() { return true; }

    @Override public Tensor compute(PairInputs s) {
        Tensor likelihood = s.chosen().negativeLogLikelihood().div(s.totals().tokens());
        return likelihood.sub(logOddsRatios(s).logSigmoid().sum().mul(beta / s.totals().rows()));
    }

    @Override public Tensor rewards(CompletionInputs side) { return side.means().mul(beta); }

    @Override public Tensor logProbs(CompletionInputs side) { return side.means(); }

    @Override public Metrics metrics(PairInputs s) {
        Tensor ratios = logOddsRatios(s);
        return PreferenceObjective.super.metrics(s)
                .mean("nll_loss", s.chosen().negativeLogLikelihood(), s.chosen().logProbs().count())
                .mean("log_odds_ratio", ratios.logSigmoid()).mean("log_odds_chosen", ratios);
    }

    private static Tensor logOddsRatios(PairInputs s) { return logOdds(s.chosen()).sub(logOdds(s.rejected())); }

    private static Tensor logOdds(CompletionInputs side) {
        Tensor p = side.means().clampMax(ALMOST_CERTAIN);
        return p.sub(p.expm1().neg().log());
    }
}
