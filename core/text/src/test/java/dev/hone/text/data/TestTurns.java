package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.data.file.Row;

/** Reads the turns of one field, for tests of other packages. */
public final class TestTurns {
    private TestTurns() {}

    public static List<Message> read(Row row, String field) {
        return new PassageReader(row, new Schema(Shape.MESSAGES, Map.of())).turns(field);
    }
}
