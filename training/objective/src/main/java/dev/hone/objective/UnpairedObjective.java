package dev.hone.objective;

import dev.hone.tensor.Tensor;
import dev.hone.tensor.RunningMeanStd;

/** An objective on completions labelled good or bad. */
public interface UnpairedObjective extends Objective<UnpairedInputs> {
    /** [n] implicit rewards */
    Tensor rewards(CompletionInputs completions);

    /** The value of {@link UnpairedInputs#history} for the next step. */
    default RunningMeanStd remember(UnpairedInputs inputs) { return inputs.history(); }

    @Override default Metrics metrics(UnpairedInputs inputs) {
        Tensor rewards = rewards(inputs.completions());
        Tensor logProbs = inputs.completions().sums();
        return new Metrics().mean("rewards/chosen", rewards, inputs.desirable())
                .mean("rewards/rejected", rewards, inputs.undesirable())
                .mean("logps/chosen", logProbs, inputs.desirable())
                .mean("logps/rejected", logProbs, inputs.undesirable());
    }
}
