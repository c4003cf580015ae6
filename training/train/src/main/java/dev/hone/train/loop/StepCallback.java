package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.Optimizer;

/**
 * Receives events of a {@link Trainer}'s steps. Callbacks are independent of each other. All ranks make the same calls.
 */
public interface StepCallback extends Stateful {
    /**
     * Ends the run and restores the weights of an earlier checkpoint.
     *
     * @param lastGoodStep last step with weights that are known to be good
     */
    record RollBack(String reason, long lastGoodStep) {}

    /** Returns whether {@link #before} can request a rollback. If so, the initial weights are also saved. */
    default boolean canRollBack() { return false; }

    /** @param step number of completed steps */
    default Optional<RollBack> before(Batch batch, long step) { return Optional.empty(); }

    /** Returns whether the run should end now, although it has further steps. */
    default boolean endsRun() { return false; }

    /** Returns whether to train on this step. If false, the step has no gradients. */
    default boolean learns(long step) { return true; }

    /** Called before the optimizer step. Can add metrics to the result. */
    default TrainStep.Result after(Batch batch, long step, TrainStep.Result result) { return result; }

    /** @param steps number of completed steps, including the one that has just changed the weights */
    default void stepped(long steps) {}

    /** Like {@link #stepped(long)}, for callbacks that read the optimizer's state. */
    default void stepped(long steps, Optimizer optimizer) { stepped(steps); }

    /** Returns groups of parameters whose gradients are clipped by the norm of their group alone. */
    default List<List<Parameter>> clippedSeparately() { return List.of(); }

    /** Returns a warning for the user based on the metrics of a step. */
    default Optional<Notice> warning(Map<String, Double> metrics) { return Optional.empty(); }
}
