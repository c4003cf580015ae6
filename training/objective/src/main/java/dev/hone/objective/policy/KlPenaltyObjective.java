package dev.hone.objective.policy;

import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;

/** An objective that adds {@code beta} times the KL divergence from the reference to its loss. */
public interface KlPenaltyObjective extends Objective<RolloutInputs> {
    double beta();

    /** The same objective with another weight of the penalty. */
    KlPenaltyObjective withBeta(double other);
}
