package dev.hone.text.encode;

/** Which part of a long row to keep. */
public enum Truncation {
    /** The first tokens; the end of the last reply is lost. */
    KEEP_START,
    /** The last tokens; the begin token and the start of the prompt are lost. */
    KEEP_END
}
