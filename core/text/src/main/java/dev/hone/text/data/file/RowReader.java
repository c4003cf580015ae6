package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;

/** Reads the rows of a file, one at a time. */
public abstract class RowReader implements AutoCloseable {
    final Path file;
    private final AutoCloseable source;

    /** @param source closed with the reader */
    RowReader(Path file, AutoCloseable source) {
        this.file = file;
        this.source = source;
    }

    /**
     * The next row; empty at the end.
     *
     * @throws BadRowException for a row that cannot be read; the next call returns the row after it
     * @throws DataException if the file cannot be read any further
     */
    public abstract Optional<Row> next();

    /** For each column with numbered classes, their names, if the file stores them. */
    public Map<String, List<String>> classNames() { return Map.of(); }

    /** A message about an unusual file that the user should check, or an empty text. */
    String note() { return ""; }

    @Override public final void close() {
        try {
            source.close();
        } catch (Exception e) {
            throw unreadable(file, e);
        }
    }

    static DataException unreadable(Path file, Exception e) {
        return new DataException(file + " cannot be read (" + e.getMessage()
                + "): the file is damaged or incomplete, or this user may not read it; copy it again", e);
    }
}
