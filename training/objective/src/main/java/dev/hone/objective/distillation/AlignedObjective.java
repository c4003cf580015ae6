package dev.hone.objective.distillation;

import dev.hone.objective.AlignedInputs;
import dev.hone.objective.Objective;

/** A loss that compares two models with different vocabularies on the same pieces of text. */
public interface AlignedObjective extends Objective<AlignedInputs> {
    /** How the probabilities of several tokens in a piece of text are merged into one distribution. */
    enum Joining {
        /** The distribution at the last token, times the probabilities of the tokens before it. */
        LAST,
        /**
         * The distribution at the first token, times the probabilities of the later ones, all read one position too
         * late.
         */
        FIRST_LATE,
        /** The geometric mean over the positions; the result is not normalised. */
        MEAN,
        /**
         * For the teacher, the geometric mean over the tokens that the vocabulary map covers. For the student, the mean
         * over the positions, mapped to these tokens.
         */
        MAPPED_MEAN
    }

    Joining joining();

    /** Whether common tokens come from a map of the vocabularies, instead of having the same name. */
    default boolean pairsByMap() { return false; }
}
