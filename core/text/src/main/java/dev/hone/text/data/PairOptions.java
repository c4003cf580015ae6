package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;

/**
 * Options for creating pairs from scored answers.
 *
 * @param choice which two answers of a list form a pair
 * @param seed of random choices; the choice for a row does not depend on other rows
 * @param lengthPenalty subtracted from the score for each character of an answer; negative values prefer long answers
 * @param marginScale margin of a pair per unit of score difference
 */
public record PairOptions(Choice choice, long seed, double lengthPenalty, double marginScale) {
    public PairOptions {
        if (!Double.isFinite(lengthPenalty) || !Double.isFinite(marginScale)) {
            throw new DataException("length_penalty is " + lengthPenalty + " and margin_scale " + marginScale
                    + ": expected finite numbers");
        }
    }

    /** Which two answers of a list form a pair. The one with the higher score is the chosen one. */
    public enum Choice {
        /** Any two. */
        RANDOM,
        /** The best and the worst. */
        MAX_MIN,
        /** The best and the second best. */
        MAX_MAX,
        /** The best and any other. */
        MAX_RANDOM;

        public String text() { return name().toLowerCase(Locale.ROOT); }
    }
}
