package dev.hone.tensor.safetensors;

import dev.hone.config.HoneException;

/**
 * Thrown when a safetensors file or model folder cannot be read or written. The message contains the problem, the
 * expected state, the file or tensor, and a fix.
 */
public final class SafetensorsException extends HoneException {
    private static final int LONGEST_QUOTE = 120;

    public SafetensorsException(String message) { super(message); }

    /** Formats all messages of this package in the same order. */
    static SafetensorsException found(String found, String expected, Object where, String advice) {
        return new SafetensorsException("Found " + found + ", expected " + expected + ", in " + where + ". " + advice);
    }

    SafetensorsException because(Exception cause) {
        initCause(cause);
        return this;
    }

    /**
     * Quotes a name from a file for a message. Long names are cut and control characters escaped, so that a malicious
     * file cannot flood a log or forge log lines.
     */
    static String quoted(String name) {
        StringBuilder text = new StringBuilder("'");
        int at = 0;
        for (int count = 0; at < name.length() && count < LONGEST_QUOTE; count++) {
            int point = name.codePointAt(at);
            at += Character.charCount(point);
            int type = Character.getType(point);
            if (type == Character.CONTROL || type == Character.SURROGATE || type == Character.FORMAT) {
                text.append("\\u").append(String.format("%04x", point));
            } else {
                text.appendCodePoint(point);
            }
        }
        return text.append(at < name.length() ? "…'" : "'").toString();
    }
}
