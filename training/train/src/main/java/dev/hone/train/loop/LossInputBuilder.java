package dev.hone.train.loop;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.objective.Metrics;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.objective.LossInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.tensor.autograd.Tape;

/**
 * Creates the inputs of an objective from examples and model outputs.
 *
 * @param <S> type of the inputs
 */
public interface LossInputBuilder<S extends LossInputs> {
    /** Runs the forward pass for a micro-batch. */
    Outputs outputs(Tape tape, List<Example> microbatch);

    /**
     * Creates the inputs of the objective.
     *
     * @param outputs concatenated outputs for the rows
     * @param totals divisors of the step's loss
     * @param history reward statistics of previous steps
     */
    S inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history);

    /** Returns the row's contribution to the divisors of the step's loss. */
    LossDivisors counts(Example row);

    /** Returns metrics of the model, in addition to the metrics of the objective. */
    default Metrics metrics(Outputs outputs, List<Example> rows) { return new Metrics(); }

    /** Adds the metrics that the run needs and the objective lacks. */
    default Metrics complete(Metrics ofObjective, S inputs, List<Example> rows) { return ofObjective; }
}
