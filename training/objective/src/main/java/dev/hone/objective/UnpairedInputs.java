package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.RunningMeanStd;

/**
 * Log-probs of completions labelled good or bad.
 *
 * @param completions the n completions
 * @param desirable [n] float, 1 = desirable, 0 = undesirable
 * @param mismatched completions with the prompt of another row, for {@link Need#MISMATCHED}
 * @param densityRatios [n], for {@link Need#DENSITY_RATIO}
 * @param history mean and variance of the rewards of earlier steps; {@link RunningMeanStd#NONE} at the start
 * @param totals counts of the step; rows are completions
 */
public record UnpairedInputs(CompletionInputs completions, Tensor desirable, Optional<CompletionInputs> mismatched,
        Optional<Tensor> densityRatios, RunningMeanStd history, LossDivisors totals) implements LossInputs {
    public UnpairedInputs { LossInputs.requireLength(completions.count(), "labels", desirable); }

    /** [n], 1 where {@link #desirable} is 0 */
    public Tensor undesirable() { return desirable.neg().add(1); }
}
