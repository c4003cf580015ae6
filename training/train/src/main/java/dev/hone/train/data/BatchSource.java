package dev.hone.train.data;

import dev.hone.train.checkpoint.Stateful;

/**
 * Provides the batch of each step, from files or from completions that the policy generates. A resumed run sees the
 * same batches as an uninterrupted one.
 */
public interface BatchSource extends Stateful {
    /** The batch of a step, counted from 0. */
    Batch batch(long step);

    /** The batch of a step without computed columns, which is enough to determine its size. */
    default Batch unprepared(long step) { return batch(step); }

    /** Whether a batch can be loaded before the previous steps are done. */
    default boolean readsAhead() { return false; }

    /** Called on all ranks before the first rank asks for the {@linkplain #stateDict state}. */
    default void beforeCheckpoint() {}

    /** Steps in one pass over the data. */
    long stepsPerEpoch();
}
