package dev.hone.objective;

import dev.hone.tensor.Tensor;

/** An objective on preference pairs, which also reports the implicit rewards of both sides. */
public interface PreferenceObjective extends Objective<PairInputs> {
    /** [n] implicit rewards of one side, as defined in the method's paper */
    Tensor rewards(CompletionInputs side);

    /** [n] nats, log-probs of the completions: sums over tokens or means, depending on the method */
    Tensor logProbs(CompletionInputs side);

    @Override default Metrics metrics(PairInputs inputs) {
        Tensor chosen = rewards(inputs.chosen());
        Tensor rejected = rewards(inputs.rejected());
        return new Metrics().mean("rewards/chosen", chosen).mean("rewards/rejected", rejected)
                .mean("rewards/accuracies", chosen.gt(rejected)).mean("logps/chosen", logProbs(inputs.chosen()))
                .mean("logps/rejected", logProbs(inputs.rejected()));
    }

    /** Whether the loss also raises the likelihood of the chosen completion by itself. */
    default boolean imitatesChosen() { return false; }
}
