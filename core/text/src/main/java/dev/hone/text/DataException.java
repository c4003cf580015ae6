package dev.hone.text;

import dev.hone.config.HoneException;

/** Invalid data. The message has the problem, the expected data, the place (file, line, field) and a way to fix it. */
public class DataException extends HoneException {
    public DataException(String message) { super(message); }

    public DataException(String message, Throwable cause) { super(message, cause); }
}
