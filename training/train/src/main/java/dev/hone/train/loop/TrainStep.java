package dev.hone.train.loop;

import module java.base;
import dev.hone.objective.MetricTotals;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.data.Batch;

/** Runs the model and the objective on a batch. */
public interface TrainStep extends Stateful {
    record Result(double loss, MetricTotals metrics) {
        public static final Result NONE = new Result(0, MetricTotals.NONE);

        public Result plus(MetricTotals more) { return new Result(loss, metrics.plus(more)); }
    }

    /**
     * Runs forward and backward and adds to the gradients of the parameters.
     *
     * @param seed seed for dropout and noise
     * @param step number of completed steps, which selects the random numbers
     */
    Result train(Batch batch, long seed, long step);

    /** The factor of the scheduled learning rate, after this number of completed steps. */
    default double rateFactor(long step) { return 1; }

    /** Before each step: a time budget has left out this many of the planned steps so far. */
    default void shortenedBy(long steps) {}

    /** Whether {@link #train} itself changes weights. */
    default boolean changesWeights() { return false; }

    /** Runs forward only. */
    Result evaluate(Batch batch);

    /** Returns metrics that are computed from the mean loss of an evaluation, such as perplexity. */
    default Map<String, Double> derived(double loss) { return Map.of(); }

    /** @param steps number of completed steps, including the one that has just changed the weights */
    default void stepped(long steps) {}
}
