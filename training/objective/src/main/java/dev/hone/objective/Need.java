package dev.hone.objective;

import module java.base;

/** Additional inputs of an objective. The trainer computes only the declared ones. */
public enum Need {
    /** Log-probs of the reference model for the same tokens. */
    REFERENCE,
    /** log Σ_v π_v² at each token. */
    COLLISIONS,
    /** Log-probs of the prompt's tokens. */
    PROMPT_TOKENS,
    /** Completions paired with the prompt of another row, under policy and reference model. */
    MISMATCHED,
    /** A third, gold completion of each pair. */
    GOLD,
    /** The margin of each pair: by how much the chosen completion is better. */
    MARGINS,
    /** The ratio of each prompt's probability among desirable and undesirable rows. */
    DENSITY_RATIO,
    /**
     * A statistic over the rows of the step, such as an order or a mean. A step must have at least 2 rows, and the sum
     * over parts of a step differs from the loss of the whole step.
     */
    WHOLE_STEP,
    /** Current and previous values of the critic at each token, and their targets. */
    VALUES,
    /** The teacher's returns for each token that the student has sampled. */
    TEACHER_RETURNS,
    /** The number of tokens in each row; rows cannot be packed. */
    ROW_LENGTHS,
    /** Log-probs of a teacher with a hint in its prompt, for the sampled tokens. */
    TEACHER,
    /** The entropy of the policy at each token, with gradient. */
    ENTROPY;

    /** Returns the inputs of this need, or throws an exception if they are missing. */
    public <T> T in(Optional<T> inputs) {
        return inputs.orElseThrow(() -> new IllegalArgumentException(
                "inputs without " + this + ", which this objective requires"));
    }
}
