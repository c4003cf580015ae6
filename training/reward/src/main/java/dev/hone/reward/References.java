package dev.hone.reward;

import module java.base;
import dev.hone.text.data.ExpectedAnswer;

/** The reference texts of a row. */
public final class References {
    private References() {}

    /**
     * The texts of a column: the entries of a JSON list of texts and numbers, otherwise a single text; empty if the
     * column is missing.
     */
    public static List<String> of(RewardInput input, String fact) {
        return input.fact(fact).map(References::texts).orElse(List.of());
    }

    /** The accepted answers in a value, see {@link ExpectedAnswer#texts}. */
    public static List<String> texts(String value) { return ExpectedAnswer.texts(value); }

    public static Score missing(String fact) { return Score.unusable("the row has no " + fact + " to compare with"); }
}
