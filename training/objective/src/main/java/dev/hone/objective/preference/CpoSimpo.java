package dev.hone.objective.preference;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Metrics;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.tensor.Tensor;

/**
 * CPO-SimPO (arXiv 2405.14734 and 2401.08417 combined): the pair loss of {@link Simpo} plus the cross-entropy of
 * {@link Cpo}:
 *
 * <pre>{@code
 * L = mean over pairs of −log σ(β·(p̄_chosen − p̄_rejected) − γ) + cpo_alpha · cross-entropy of the chosen completions
 * }</pre>
 *
 * <p>p̄ is the mean log-prob per token. No paper gives a value for cpo_alpha.
 */
@SettingGroup("Objective: CPO-SimPO")
public record CpoSimpo(
        @Setting(value = "2", above = 0, doc = "Scale of the rewards.")
        double beta,
        @Setting(value = "1", doc = "Target reward margin γ; it is not divided by beta.")
        double simpoGamma,
        @Setting(value = "0.5", min = 0, doc = "Weight of the cross-entropy on the chosen completions.")
        double cpoAlpha,
        @Setting(value = "0", min = 0, max = 0.5, doc = "Assumed share of wrong labels.")
        double labelSmoothing) implements PreferenceObjective {
    public CpoSimpo { Checks.ranges(CpoSimpo.class, beta, simpoGamma, cpoAlpha, labelSmoothing).done(); }

    @Override public Tensor compute(PairInputs s) { return form().compute(s); }

    @Override public Metrics metrics(PairInputs s) { return form().metrics(s); }

    @Override public Tensor rewards(CompletionInputs side) { return form().rewards(side); }

    @Override public Tensor logProbs(CompletionInputs side) { return side.means(); }

    private Cpo form() { return new Cpo(Cpo.LossType.SIMPO, beta, labelSmoothing, cpoAlpha, simpoGamma, 0); }
}
