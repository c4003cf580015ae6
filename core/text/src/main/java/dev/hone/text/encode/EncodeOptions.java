package dev.hone.text.encode;

import dev.hone.text.DataException;

/**
 * Options for converting samples to tokens.
 *
 * @param loss trained tokens of a demonstration
 * @param maxLength maximum length of a row in tokens. Demonstrations are truncated. For labelled answers, the prompt is
 *         truncated at its start, equally for all answers; answers are never truncated
 * @param truncation which part of a long demonstration to keep
 * @param skipLongRows whether to skip and count answers that do not fit even with a truncated prompt, instead of
 *         throwing an exception
 * @param stepSeparator text after each step of a solution; its last token carries the label
 * @param cuts whether the rows of a dataset may be truncated; otherwise a long one is an error
 */
public record EncodeOptions(LossMode loss, int maxLength, Truncation truncation, boolean skipLongRows,
        String stepSeparator, boolean cuts) {
    public EncodeOptions {
        if (maxLength < 2) {
            throw new DataException("max_length is " + maxLength
                    + ": expected at least 2, one token to read and one to predict");
        }
    }

    /** Truncates long demonstrations at the end. */
    public static EncodeOptions of(LossMode loss, int maxLength) {
        return new EncodeOptions(loss, maxLength, Truncation.KEEP_START, false, "\n", true);
    }

    /** For labelled answers: rows that do not fit are an error, and steps are separated by line breaks. */
    public static EncodeOptions of(int maxLength) { return of(LossMode.COMPLETION_ONLY, maxLength); }

    public EncodeOptions withTruncation(Truncation chosen) {
        return new EncodeOptions(loss, maxLength, chosen, skipLongRows, stepSeparator, cuts);
    }

    public EncodeOptions withSkipLongRows(boolean chosen) {
        return new EncodeOptions(loss, maxLength, truncation, chosen, stepSeparator, cuts);
    }

    public EncodeOptions withStepSeparator(String chosen) {
        return new EncodeOptions(loss, maxLength, truncation, skipLongRows, chosen, cuts);
    }

    public EncodeOptions withCuts(boolean chosen) {
        return new EncodeOptions(loss, maxLength, truncation, skipLongRows, stepSeparator, chosen);
    }
}
