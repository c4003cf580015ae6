package dev.hone.objective.policy;

import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Tensor;

/** An objective with a constrained step instead of an optimizer. */
public interface TrustRegionObjective extends Objective<RolloutInputs> {
    /** [] this part's share of the KL divergence from the policy that sampled the completions, with gradient */
    Tensor divergence(RolloutInputs s);

    TrustRegion region();
}
