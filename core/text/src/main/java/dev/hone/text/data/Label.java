package dev.hone.text.data;

import module java.base;

/** Numbers for the answers of a row; truth values are 1 and 0. */
public enum Label {
    /** The rank of each answer: 0 is the best, equal answers have the same rank. */
    PLACE,
    /** The score of each answer (higher is better), or the index of its class. */
    SCORE,
    /** The margin between two answers, in the unit of the rewards. */
    MARGIN,
    /** Whether each answer is good. */
    DESIRABLE,
    /** Whether each of two answers is less harmful than the other. */
    SAFER,
    /** Whether each answer is safe. */
    SAFE,
    /** Whether each step is correct. */
    CORRECT,
    /** The index of each step's last token, set by the encoder. */
    END,
    /** Odds that the prompt belongs to the desirable answers: p/(1 − p). */
    DENSITY_RATIO,
    /** Whether each answer comes from the opponent of the policy. */
    RIVAL,
    /** The indices of all labels of a text that can have any number of them. */
    CLASSES,
    /** The index of each answer's first token, if the answers have different prompts. The encoder sets it. */
    START;

    public String text() { return name().toLowerCase(Locale.ROOT); }
}
