package dev.hone.train.checkpoint;

/** State that is saved in checkpoints and restored on resume. By default a component has no state. */
public interface Stateful {
    /**
     * Returns the state to save. It may contain the component's own tensors, which are copied before the next step. New
     * tensors belong to the open scope.
     */
    default StateDict stateDict() { return StateDict.NONE; }

    /**
     * Restores the state that {@link #stateDict} returned. Implementations copy the tensors and do not keep references
     * to them.
     *
     * @throws CheckpointException if a value is missing or has the wrong type
     */
    default void loadStateDict(StateDict state) {}
}
