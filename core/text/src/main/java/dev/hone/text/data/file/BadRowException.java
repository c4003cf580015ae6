package dev.hone.text.data.file;

import dev.hone.text.DataException;

/** A row that cannot be used. The rows after it may be fine: {@code skip_bad_rows} counts and skips it. */
public final class BadRowException extends DataException {
    private final String problem;

    public BadRowException(Origin origin, String problem) {
        super(origin + ": " + problem + "; correct the row, or leave such rows out with skip_bad_rows: true");
        this.problem = origin + ": " + problem;
    }

    /** The message without advice, for skipped rows. */
    public String problem() { return problem; }
}
