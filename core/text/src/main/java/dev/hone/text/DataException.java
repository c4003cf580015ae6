package dev.hone.text;

import dev.hone.config.HoneException;
import dev.hone.config.Internal;

/** Invalid data. The message has the problem, the expected data, the place (file, line, field) and a way to fix it. */
public class DataException extends HoneException {
    /** The end of the message, if it explains how to name the columns by settings. */
    private String columnRemedy = "";

    public DataException(String message) { super(message); }

    public DataException(String message, Throwable cause) { super(message, cause); }

    /** An error that other names of columns can fix. The remedy continues the text of the problem. */
    @Internal
    public static DataException ofColumns(String problem, String remedy) {
        DataException error = new DataException(problem + remedy);
        error.columnRemedy = remedy;
        return error;
    }

    /** Whether other names of columns can fix this error. */
    @Internal
    public boolean concernsColumns() { return !columnRemedy.isEmpty(); }

    /** The message for a user who names columns in another way than by settings. */
    @Internal
    public String withColumnRemedy(String remedy) {
        String message = String.valueOf(getMessage());
        return columnRemedy.isEmpty() ? message : message.replace(columnRemedy, remedy);
    }
}
