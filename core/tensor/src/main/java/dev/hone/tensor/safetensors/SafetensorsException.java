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
        name.codePoints().limit(LONGEST_QUOTE).forEach(point -> {
            if (Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE
                    || Character.getType(point) == Character.FORMAT) {
                text.append("\\u").append(String.format("%04x", point));
            } else {
                text.appendCodePoint(point);
            }
        });
        boolean cut = name.codePointCount(0, name.length()) > LONGEST_QUOTE;
        return text.append(cut ? "…'" : "'").toString();
    }
}
