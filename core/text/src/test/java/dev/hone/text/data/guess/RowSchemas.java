package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Schema;
import dev.hone.text.data.file.Row;

/** Guesses the schema of a single row. */
public final class RowSchemas {
    /** The number of rows from which a file's schema is guessed. */
    public static final int FIRST = SchemaDetector.ROWS;

    private RowSchemas() {}

    public static Schema of(Row row, DataKind kind) {
        return new SchemaDetector(List.of(row), ReadOptions.defaults().withKind(kind), ReadMode.EACH).detect();
    }
}
