package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherFormatTest {
    @TempDir
    Path folder;

    private void refused(String name, String content, String... messages) throws IOException {
        Path file = Files.write(folder.resolve(name), content.getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> {
            DataFiles.find(List.of(file.toString()));
            TestRows.read(file);
        }).as(name).isInstanceOf(DataException.class).message().contains(name).contains(messages);
    }

    @Test
    void filesOfOtherProgramsAreRefusedWithTheWayToExport() throws IOException {
        refused("a.xls", "PK", "a spreadsheet", "CSV UTF-8");
        refused("a.xlsx", "PK", "cannot be read as a workbook", "CSV UTF-8");
        refused("a.ods", "PK", "a spreadsheet");
        refused("a.zip", "PK", "an archive", "unpack it");
        refused("a.feather", "ARROW1", "an Arrow file", "to_json");
        refused("a.pkl", "x", "Python objects", "orient=\"records\"");
        refused("a.sqlite", "x", "a database", "sqlite3 -json");
        refused("a.docx", "x", "a document", ".txt");
        refused("a.pdf", "%PDF", "a document");
        refused("a.rds", "x", "convert it to Parquet, CSV or JSON Lines");
        refused("a.dat", "x", "rename or convert it");
    }

    @Test
    void theFirstBytesTellAFileWithAWrongName() throws IOException {
        refused("a.csv", "PK\3\4\24\0\6\0\10\0\0\0!\0abcdefghijklmnop[Content_Types].xml", "a spreadsheet");
        refused("b.csv", "PK\3\4\24\0\0\0\10\0\0\0!\0abcdefghijklmnoprows.csv", "an archive");
        refused("a.json", "SQLite format 3\0", "a database");
        refused("a.txt", "%PDF-1.7", "a document");
        refused("a.jsonl", "<!DOCTYPE html><html>", "a document");
        refused("a.tsv", "\u00d0\u00cf\u0011\u00e0\u00a1\u00b1\u001a\u00e1", "CSV UTF-8");
    }

    @Test
    void compressionIsReadUnderEveryName() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write("{\"text\":\"a\"}\n".getBytes(StandardCharsets.UTF_8));
        }
        assertThat(TestRows.read(Files.write(folder.resolve("a.jsonl"), bytes.toByteArray())))
                .containsExactly("{\"text\":\"a\"}");
        refused("a.jsonl.gz", "{\"text\":\"a\"}\n", "it is not compressed", "remove this ending");
    }
}
