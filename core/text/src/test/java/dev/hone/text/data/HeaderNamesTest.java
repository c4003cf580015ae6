package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeaderNamesTest {
    @TempDir
    Path folder;

    /** The readers of tables find a header below a title by the usual name of each part. */
    @Test
    void theUsualNameOfAPartTellsAHeader() throws IOException {
        List<String> names = Arrays.stream(Part.values()).map(part -> part.names().getFirst()).distinct().toList();
        for (String name : names) {
            Path file = Files.writeString(folder.resolve("a.csv"), "A title,\n" + name + ",id\nx,1\n");
            try (RowReader rows = DataFiles.open(file, false)) {
                assertThat(rows.next().map(Row::fields).orElseThrow().path(name).asString("")).as(name).isEqualTo("x");
            }
        }
    }
}
