package dev.hone.train.loop;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.report.RunListener;

/**
 * The environment in which a {@link Recipe} prepares its training. All ranks must make the same calls in the same
 * order.
 */
public interface Run {
    Collective ranks();

    ModelPlacement placement();

    /** Returns whether dropout applies in training steps. */
    boolean dropout();

    /** Returns the number of layers at the bottom that no step changes. */
    default int frozenLayers() { return 0; }

    RunListener listener();

    /** Registers a resource to close at the end of the run. Resources are closed in reverse order. */
    <T extends AutoCloseable> T own(T resource);

    /**
     * Opens frozen models and closes them at the end of the run. With ZeRO-3, each rank keeps only its part of the
     * matrices. All ranks call this together.
     */
    <T extends FrozenModels> T frozen(Supplier<T> open);

    /**
     * Plans the steps and selects the micro-batch size from the free memory. Call it once, after opening all models.
     */
    StepPlan plan(StepSize size);
}
