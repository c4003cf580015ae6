package dev.hone.objective.policy;

import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Tensor;

/** A loss on rewards that can also compare the policy with a teacher. */
public interface TaughtObjective extends Objective<RolloutInputs> {
    /** Whether whole distributions are compared, instead of only the sampled tokens. */
    boolean comparesAll();

    /**
     * [R] distance between policy and teacher at each position
     *
     * @param student [R, V] log-probs with gradient
     * @param teacher [R, V] log-probs
     */
    Tensor distance(Tensor student, Tensor teacher);
}
