package dev.hone.objective;

import dev.hone.tensor.Tensor;

/**
 * Log-probs of pairs with one completion of the policy and one of the reference model.
 *
 * @param pairs the pairs, ordered by reward
 * @param chosenIsReference [n], 1 if the chosen completion comes from the reference model, otherwise 0
 */
public record XpoInputs(PairInputs pairs, Tensor chosenIsReference) implements LossInputs {
    public XpoInputs { LossInputs.requireLength(pairs.chosen().count(), "the reference's sides", chosenIsReference); }

    /** [n] log π of the reference model's completions */
    public Tensor referenceSampleLogProbs() {
        Tensor chosen = pairs.chosen().sums().mul(chosenIsReference);
        return chosen.add(pairs.rejected().sums().mul(chosenIsReference.neg().add(1)));
    }
}
