package dev.hone.text.encode;

import dev.hone.text.DataException;

/** A row that can be skipped: it is too long, or its two answers are equal. */
final class LeftOutException extends DataException {
    final boolean tooLong;

    LeftOutException(String message, boolean tooLong) {
        super(message);
        this.tooLong = tooLong;
    }

    /** For a row whose truncation would remove an image or a part of one. */
    static LeftOutException cutImage(int tokens, int maxLength) {
        return new LeftOutException("the row has " + tokens + " tokens, and max_length " + maxLength + " would cut an"
                + " image; raise it, or give images fewer tokens with image_processor", true);
    }
}
