package dev.hone.text.encode;

import dev.hone.text.DataException;

/** A row that can be skipped: it is too long, or its two answers are equal. */
final class LeftOutException extends DataException {
    final boolean tooLong;

    LeftOutException(String message, boolean tooLong) {
        super(message);
        this.tooLong = tooLong;
    }

    static final String WAY_OUT = "; raise max_length if the model supports longer rows, shorten the text, or skip such"
            + " rows with skip_long_rows: true";

    /** For a row whose tokens were not counted. */
    static LeftOutException farTooLong(long characters, int maxLength) {
        return new LeftOutException("the row has " + characters + " characters, which is far too long"
                + (maxLength == Integer.MAX_VALUE ? "; shorten the text" : " for max_length " + maxLength + WAY_OUT),
                true);
    }

    /** For a row whose truncation would remove an image or a part of one. */
    static LeftOutException cutImage(int tokens, int maxLength) {
        return new LeftOutException("the row has " + tokens + " tokens, and max_length " + maxLength + " would cut an"
                + " image; raise it, or give images fewer tokens with image_processor", true);
    }
}
