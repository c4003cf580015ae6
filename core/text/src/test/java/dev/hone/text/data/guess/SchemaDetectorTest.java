package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaDetectorTest {
    @TempDir
    Path folder;

    private List<DataKind> kinds(String content, ReadOptions options) throws IOException {
        return SchemaDetector.kinds(List.of(Files.writeString(folder.resolve("a.jsonl"), content).toString()), options);
    }

    private List<DataKind> kinds(String content) throws IOException { return kinds(content, ReadOptions.defaults()); }

    @Test
    void columnsTellWhatRowsCanBe() throws IOException {
        assertThat(kinds("{\"text\": \"a\"}")).containsExactly(DataKind.DEMONSTRATIONS);
        assertThat(kinds("{\"chosen\": \"a\", \"rejected\": \"b\"}")).containsExactly(DataKind.PREFERENCES);
        assertThat(kinds("{\"prompt\": \"a\", \"completion\": \"b\", \"label\": true}"))
                .startsWith(DataKind.DEMONSTRATIONS).contains(DataKind.JUDGED).doesNotContain(DataKind.PREFERENCES);
        assertThat(kinds("{\"sentence\": \"a\", \"label\": 1}")).containsExactly(DataKind.GRADED);
        assertThat(kinds("{\"prompt\": \"p\", \"completions\": [\"a\"], \"labels\": [true]}")).contains(DataKind.STEPS);
        assertThat(kinds("{\"colour\": \"red\"}")).isEmpty();
    }

    @Test
    void namedColumnsNarrowTheChoice() throws IOException {
        String row = "{\"chosen\": \"a\", \"rejected\": \"b\", \"good\": \"c\", \"bad\": \"d\"}";
        assertThat(kinds(row, ReadOptions.defaults().withColumns(Columns.of("chosen", "", "", "", Map.of()))))
                .contains(DataKind.DEMONSTRATIONS);
        assertThat(kinds(row, ReadOptions.defaults()
                .withColumns(Columns.ofParts(Map.of("chosen", "nowhere"))))).isEmpty();
    }

    @Test
    void badRowsAndEmptyFilesAreLeftToTheReader() throws IOException {
        assertThat(kinds("[1, 2]\n{\"text\": \"a\"}")).containsExactly(DataKind.DEMONSTRATIONS);
        assertThat(kinds("")).isEmpty();
        assertThatThrownBy(() -> SchemaDetector.kinds(List.of("nowhere.jsonl"), ReadOptions.defaults()))
                .isInstanceOf(DataException.class).hasMessageContaining("nowhere.jsonl");
    }
}
