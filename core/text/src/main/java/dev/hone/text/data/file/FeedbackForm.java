package dev.hone.text.data.file;

/** The rows that the folder of a recorder yields. Other files have only one form. */
public enum FeedbackForm {
    /** Corrections, and replies that were rated good: {@code prompt} and {@code completion}, or {@code text} and {@code label}. */
    DEMONSTRATIONS,
    /** All replies and classes as {@code completion}, without their feedback. */
    RECORDS,
    /** A row for each judgement of a reply or class: the columns of {@link #DEMONSTRATIONS}, and {@link #RATING}. */
    JUDGEMENTS,
    /** A row for each judgement of a reply: {@code prompt}, {@code completion}, {@code label} true or false, and {@link #RATING}. */
    REPLY_JUDGEMENTS;

    /** The column with a judgement's {@code value} from 0 to 1, and the marks {@code truncated} and {@code redacted}. */
    public static final String RATING = "judgement of the recorder";
}
