package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Log-probs of pairs of completions; pair i is row i of each component.
 *
 * @param chosen the better completions
 * @param rejected the worse completions
 * @param gold third completions, for {@link Need#GOLD}
 * @param margins [n], for {@link Need#MARGINS}
 * @param totals counts of the step; rows are pairs
 */
public record PairInputs(CompletionInputs chosen, CompletionInputs rejected, Optional<CompletionInputs> gold,
        Optional<Tensor> margins, LossDivisors totals) implements LossInputs {
    public PairInputs {
        if (chosen.count() != rejected.count()) {
            throw new IllegalArgumentException(chosen.count() + " chosen and " + rejected.count()
                    + " rejected completions: expected pairs");
        }
    }

    /** Applies a change to both sides. */
    public PairInputs mapped(UnaryOperator<CompletionInputs> change) {
        return new PairInputs(change.apply(chosen), change.apply(rejected), gold, margins, totals);
    }

    /** Multiplies the log-probs beyond the length of the shorter completion of each pair by a factor. */
    public PairInputs discounted(double factor) {
        Tensor shorter = chosen.lengths().minimum(rejected.lengths());
        return mapped(side -> side.discounted(shorter, factor));
    }
}
