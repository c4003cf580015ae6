package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.assertj.core.api.AbstractThrowableAssert;

/** Writes small files and reads their rows. */
final class TestRows {
    private TestRows() {}

    /** The rows as compact JSON. */
    static List<String> read(Path file) {
        List<String> rows = new ArrayList<>();
        try (RowReader reader = DataFiles.open(file, false)) {
            for (Optional<Row> row = reader.next(); row.isPresent(); row = reader.next()) {
                rows.add(row.get().fields().toString());
            }
        }
        return rows;
    }

    static List<String> read(Path folder, String name, String content) throws IOException {
        return read(Files.writeString(folder.resolve(name), content));
    }

    static AbstractThrowableAssert<?, ?> refused(Path folder, String name, String content) throws IOException {
        Path file = Files.writeString(folder.resolve(name), content);
        return assertThatThrownBy(() -> read(file)).isInstanceOf(DataException.class);
    }
}
