package dev.hone.reward.judge.grader;

import dev.hone.config.HoneException;

/** The definition of a grader is invalid or unsupported. */
public final class GraderException extends HoneException {
    private final String field;
    private final String code;

    GraderException(String field, String message) { this(field, "invalid_grader", message); }

    GraderException(String field, String code, String message) {
        super(message);
        this.field = field;
        this.code = code;
    }

    /** The invalid field, such as {@code graders.right.operation}. */
    public String field() { return field; }

    /** {@code invalid_grader}, or {@code unsupported_grader} for a valid type that Hone does not support. */
    public String code() { return code; }
}
