package dev.hone.train.loop;

/** Names of model outputs for a batch. Most outputs have one value for each trained token. */
public enum Signal {
    /** Log-probs of the policy, normalized over the tokens that could be sampled. */
    LOG_PROBS,
    /** Scores of a reward model. */
    SCORES,
    ENTROPY,
    /** 1 if the token was the most probable one, otherwise 0. */
    CORRECT,
    /** log Σ π². */
    COLLISIONS,
    /** Mean logit over the vocabulary. */
    MEAN_SCORES,
    /** Log-probs of a reference model that follows the policy. */
    REFERENCE,
    /** Log-probs normalized over the whole vocabulary, if tokens were sampled from a part of it. */
    WHOLE_LOG_PROBS,
    /** Log-probs of completions that belong to other prompts. */
    MISMATCHED,
    /** Values of the critic before each token. */
    VALUES,
    COST_VALUES,
    /** Distances between the distributions of policy and teacher. */
    DISTANCES,
    Q_VALUES,
    Q_CROSS_ENTROPIES,
    SECOND_Q_VALUES,
    SECOND_Q_CROSS_ENTROPIES,
    /** Values of the target Q heads, which follow the Q heads slowly. */
    Q_TARGETS
}
