package dev.hone.text.data.file;

/** The rows that the folder of a recorder yields. Other files have only one form. */
public enum FeedbackForm {
    /** Corrections, and replies that were rated good: {@code prompt} and {@code completion}, or {@code text} and {@code label}. */
    DEMONSTRATIONS,
    /** Each correction as {@code chosen}, and its reply as {@code rejected}. */
    PAIRS,
    /** Corrections and rated replies, with {@code label} true or false. */
    LABELS,
    /** All replies and classes as {@code completion}, without their feedback. */
    RECORDS
}
