package dev.hone.reward.judge.grader;

import module java.base;

/**
 * The result of a grader.
 *
 * @param reward 0 if there is a fault
 * @param parts rewards of the graders in a {@code multi} grader
 * @param fault why there is no proper reward
 */
public record Grade(double reward, Map<String, Double> parts, Optional<Fault> fault) {
    public Grade { parts = Collections.unmodifiableMap(new LinkedHashMap<>(parts)); }

    /** Causes of a missing reward. */
    public enum Cause {
        /** The answer lacks a required value, such as JSON. It scores 0, so that the model learns the format. */
        ANSWER,
        /** The row lacks a column. */
        ROW,
        /** The judge did not answer. */
        JUDGE_SILENT,
        /** The judge's reply cannot be parsed. */
        JUDGE_UNREADABLE,
        /** The result of the formula is not finite. */
        FORMULA
    }

    /** A cause with the details. */
    public record Fault(Cause cause, String message) {}

    static Grade of(double reward) { return new Grade(reward, Map.of(), Optional.empty()); }

    public static Grade fault(Cause cause, String message) {
        return new Grade(0, Map.of(), Optional.of(new Fault(cause, message)));
    }
}
