package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
    @TempDir
    Path folder;

    private String first(String content) throws IOException {
        try (RowReader rows = DataFiles.open(Files.writeString(folder.resolve("a.tsv"), content), true)) {
            return rows.next().map(row -> row.fields().toString()).orElse("none");
        }
    }

    @Test
    void linesWithTabsAreRankingsUnlessTheFirstOneIsAHeader() throws IOException {
        assertThat(first("A red one.\tRed\tred or green\n"))
                .isEqualTo("{\"answers\":[\"A red one.\",\"Red\",\"red or green\"]}");
        assertThat(first("red\tgreen\n")).isEqualTo("{\"answers\":[\"red\",\"green\"]}");
        assertThat(first("question\tchosen\trejected\nColour?\tred\tgreen\n"))
                .isEqualTo("{\"question\":\"Colour?\",\"chosen\":\"red\",\"rejected\":\"green\"}");
        assertThat(first("answer_1\tanswer_2\nred\tgreen\n"))
                .isEqualTo("{\"answer_1\":\"red\",\"answer_2\":\"green\"}");
        assertThat(first("Best\tWorst\nred\tgreen\n")).isEqualTo("{\"Best\":\"red\",\"Worst\":\"green\"}");
    }
}
