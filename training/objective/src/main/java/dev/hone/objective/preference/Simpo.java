package dev.hone.objective.preference;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.tensor.Tensor;

/**
 * SimPO (arXiv 2405.14734, eq. 6): a pair loss on mean log-probs per token p̄, without a reference model:
 *
 * <pre>{@code
 * L = mean over pairs of −log σ(β·(p̄_chosen − p̄_rejected) − γ)
 * }</pre>
 *
 * <p>The paper uses β from 2.0 to 2.5 and γ/β of about 0.5. With α ≠ 0 the loss is AlphaPO (arXiv 2501.03884). It
 * equals {@link Cpo} with loss_type simpo and without cross-entropy.
 */
@SettingGroup("Objective: SimPO")
public record Simpo(
        @Setting(value = "2", above = 0, doc = "Scale of the rewards.")
        double beta,
        @Setting(value = "1", doc = "Target reward margin γ; it is not divided by beta.")
        double simpoGamma,
        @Setting(value = "0", min = 0, max = 0.5, doc = "Assumed share of wrong labels.")
        double labelSmoothing,
        @Setting(value = "0", doc = "α of AlphaPO, the shape of the reward; 0 = the log-prob itself.")
        double alpha) implements PreferenceObjective {
    public Simpo { Checks.ranges(Simpo.class, beta, simpoGamma, labelSmoothing, alpha).done(); }

    @Override public Tensor compute(PairInputs s) { return form().compute(s); }

    @Override public Tensor rewards(CompletionInputs side) { return form().rewards(side); }

    @Override public Tensor logProbs(CompletionInputs side) { return side.means(); }

    private Cpo form() { return new Cpo(Cpo.LossType.SIMPO, beta, labelSmoothing, 0, simpoGamma, alpha); }
}
