package dev.hone.text.encode;

/** Numbers that are stored for each trained token. */
public enum Column {
    /** Log-prob under the reference model. */
    REFERENCE,
    /** The teacher's most probable tokens, followed by their log-probs; the same number for each token. */
    TEACHER,
    /** Log-prob under a teacher with additional information; −∞ if there is none. */
    TAUGHT,
    /** Log-prob under the policy before the first update on this answer. */
    BEHAVIOUR,
    /** Log-prob from the sampler, which has not been compared with the trainer's yet. */
    SAMPLED,
    /** Advantage. */
    ADVANTAGE,
    /** Weight in the loss; 0 for an ignored token. */
    WEIGHT,
    /** Reward. */
    REWARD,
    /** The critic's value before the token, from before the first update on this answer. */
    VALUE,
    /** Target for the critic's value. */
    RETURN,
    /** Like {@link #VALUE}, for costs. */
    COST_VALUE,
    /** Like {@link #RETURN}, for costs. */
    COST_RETURN,
    /** Log-prob under the policy over the whole vocabulary, if the token was drawn from a part of it. */
    WHOLE
}
