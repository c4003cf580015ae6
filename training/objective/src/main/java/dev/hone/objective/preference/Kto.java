package dev.hone.objective.preference;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.UnpairedInputs;
import dev.hone.tensor.Tensor;

/**
 * Kahneman-Tversky optimisation (arXiv 2402.01306, eq. 8) on completions labelled good or bad. With r = log π/π_ref of
 * a completion, and the reference point z = max(0, mean of r over mismatched completions) without gradient:
 *
 * <pre>{@code
 * desirable:    λ_D · (1 − σ(β(r − z)))
 * undesirable:  λ_U · (1 − σ(β(z − r)))
 * L           = mean over the rows of the step
 * }</pre>
 *
 * <p>The implicit reward is β·r. Mismatched completions belong to the prompt of another row.
 *
 * <p>Choices where sources differ: z is computed over the rows that are processed together, as in TRL;
 * {@code apo_zero_unpaired} has z = 0.
 */
@SettingGroup("Objective: Kahneman-Tversky optimisation")
public record Kto(
        @Setting(value = "kto", doc = "Form of the loss: kto, or apo_zero_unpaired (arXiv 2408.06266) without a"
                + " reference point.")
        LossType lossType,
        @Setting(value = "0.1", above = 0, doc = "Strength of the KL constraint to the reference model.")
        double beta,
        @Setting(value = "1", min = 0, doc = "Weight of desirable rows. Weight times number of rows should be about"
                + " equal for both classes.")
        double desirableWeight,
        @Setting(value = "1", min = 0, doc = "Weight of undesirable rows.")
        double undesirableWeight) implements UnpairedObjective {
    /** Forms of the loss. */
    public enum LossType {
        /** With the reference point z. */
        KTO,
        /** With z = 0. */
        APO_ZERO_UNPAIRED
    }

    public Kto {
        Checks.ranges(Kto.class, lossType, beta, desirableWeight, undesirableWeight)
                .require(desirableWeight + undesirableWeight > 0, "desirable_weight", desirableWeight,
                        "above 0 if undesirable_weight is 0")
                .done();
    }

    @Override public Set<Need> needs() {
        return lossType == LossType.KTO
                ? Set.of(Need.REFERENCE, Need.MISMATCHED, Need.WHOLE_STEP)
                : Set.of(Need.REFERENCE);
    }

    @Override public Tensor compute(UnpairedInputs s) {
        Tensor r = s.completions().logRatios();
        Tensor gain = referencePoint(s).map(r::sub).orElse(r).mul(beta);
        Tensor desirable = gain.neg().sigmoid().mul(s.desirable()).mul(desirableWeight);
        Tensor undesirable = gain.sigmoid().mul(s.undesirable()).mul(undesirableWeight);
        return desirable.add(undesirable).sum().div(s.totals().rows());
    }

    @Override public Tensor rewards(CompletionInputs completions) { return completions.logRatios().mul(beta); }

    @Override public Metrics metrics(UnpairedInputs s) {
        Metrics metrics = UnpairedObjective.super.metrics(s);
        referencePoint(s).ifPresent(z -> metrics.mean("kl", z.mul(s.completions().count()), s.completions().count()));
        return metrics;
    }

    private Optional<Tensor> referencePoint(UnpairedInputs s) {
        if (lossType == LossType.APO_ZERO_UNPAIRED) { return Optional.empty(); }
        Logistic.requireTwo(s.totals(), "KTO compares completions with the prompts of other rows.");
        return Optional.of(Need.MISMATCHED.in(s.mismatched()).logRatios().mean().detach().clampMin(0));
    }
}
