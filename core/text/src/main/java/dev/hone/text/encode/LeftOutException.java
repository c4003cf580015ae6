package dev.hone.text.encode;

import dev.hone.text.DataException;

/** A row that can be skipped: it is too long, or its two answers are equal. */
final class LeftOutException extends DataException {
    final boolean tooLong;

    LeftOutException(String message, boolean tooLong) {
        super(message);
        this.tooLong = tooLong;
    }
}
