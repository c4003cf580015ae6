package dev.hone.reward;

import module java.base;

import dev.hone.text.data.ExpectedAnswer;

/** The reference texts of a row. */
public final class References {
    private static final String MISSING = "the row has no ";

    private References() {}

    /**
     * The texts of a column: the entries of a JSON list of texts and numbers, otherwise a single text; empty if the
     * column is missing or blank.
     */
    public static List<String> of(RewardInput input, String fact) {
        return text(input, fact).map(ExpectedAnswer::texts).orElse(List.of());
    }

    /** The text of a column; empty if the column is missing or blank, like an empty cell of a table. */
    public static Optional<String> text(RewardInput input, String fact) {
        return input.fact(fact).filter(text -> !text.isBlank());
    }

    public static Score missing(String fact) { return Score.unusable(MISSING + fact + " to compare with"); }

    /** Whether the reason of an unusable score is that of {@link #missing}. */
    public static boolean isMissing(String reason) { return reason.startsWith(MISSING); }
}
