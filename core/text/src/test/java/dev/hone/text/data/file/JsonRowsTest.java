package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JSON as programs and people write it. */
class JsonRowsTest {
    private static final String TREE = "{\"prompt\":\"Which tree?\",\"completion\":\"An oak.\"}";
    private static final String SUM = "{\"prompt\":\"3+4?\",\"completion\":\"7\"}";

    @TempDir
    Path folder;

    private void bothRows(String content) throws IOException {
        for (String name : List.of("a.json", "a.jsonl", "a.txt", "a.csv")) {
            assertThat(TestRows.read(folder, name, content)).as(name + ": " + content).containsExactly(TREE, SUM);
        }
    }

    @Test
    void tooManyColumnsAreRefused() {
        String columns = IntStream.range(0, 1200).mapToObj(i -> "\"c" + i + "\": {\"0\": 1, \"1\": 2}")
                .collect(Collectors.joining(",\n", "{\n", "}"));
        assertThatThrownBy(() -> DataFiles.open(Files.writeString(folder.resolve("wide.json"), columns), false))
                .hasMessageContaining("1000 or more columns");
    }

    @Test
    void listsAndObjectsAreReadUnderEveryName() throws IOException {
        bothRows(TREE + "\n" + SUM);
        bothRows("[" + TREE + ", " + SUM + "]");
        bothRows("[\n  " + TREE.replace(",", ",\n    ") + ",\n" + SUM + "\n]\n");
        bothRows(TREE.replace(",", ",\n  ") + "\n" + SUM.replace("{", "{\n"));
        bothRows(TREE + SUM);
        bothRows("[" + TREE + ",\n" + SUM + ",\n]");
        bothRows(TREE + ",\n" + SUM + ",\n");
        bothRows("// trees and sums\n" + TREE + "\n// sums\n" + SUM);
    }

    @Test
    void textsThatBeginLikeJsonStayTexts() throws IOException {
        for (String text : List.of("[Chapter 1]", "{a} is a set", "[1, 2]", "{\"a\": 1} is an object")) {
            assertThat(TestRows.read(folder, "a.txt", text + "\nMore of it.")).hasSize(2).first()
                    .isEqualTo(JsonText.MAPPER.createObjectNode().put("text", text).toString());
        }
    }

    @Test
    void everyOrientationOfPandas() throws IOException {
        bothRows("{\"prompt\":{\"0\":\"Which tree?\",\"1\":\"3+4?\"},\"completion\":{\"0\":\"An oak.\",\"1\":\"7\"}}");
        bothRows("{\"prompt\":{\"a\":\"Which tree?\",\"b\":\"3+4?\"},\"completion\":{\"a\":\"An oak.\",\"b\":\"7\"}}");
        bothRows("{\"0\":" + TREE + ",\"1\":" + SUM + "}");
        bothRows("{\"tree\":" + TREE + ",\"sum\":" + SUM + "}");
        bothRows(
                "{\"columns\":[\"prompt\",\"completion\"],\"index\":[0,1],\"data\":[[\"Which tree?\",\"An oak.\"],[\"3+4?\",\"7\"]]}");
        bothRows(
                "{\"schema\":{\"fields\":[{\"name\":\"prompt\",\"type\":\"string\"}],\"pandas_version\":\"1.4.0\"},\"data\":["
                        + TREE + "," + SUM + "]}");
    }

    @Test
    void columnsAsLists() throws IOException {
        bothRows("{\"prompt\": [\"Which tree?\", \"3+4?\"], \"completion\": [\"An oak.\", \"7\"]}");
        // Lists that belong to one row stay in it.
        for (String row : List.of(
                "{\"prompt\":[{\"role\":\"user\",\"content\":\"3+4?\"}],\"completion\":[{\"role\":\"assistant\",\"content\":\"7\"}]}",
                "{\"answers\":[\"7\",\"8\"],\"scores\":[1,0]}", "{\"prompt\":\"3+4?\",\"answers\":[\"7\",\"8\"]}",
                "{\"prompt\":{\"role\":\"user\",\"content\":\"3+4?\"},\"completion\":{\"role\":\"assistant\",\"content\":\"7\"}}",
                "{\"sources\":[{\"text\":\"Sums\"}],\"question\":\"3+4?\",\"answer\":\"7\"}",
                "{\"votes\":{\"1\":2,\"2\":0},\"prompt\":\"3+4?\",\"completion\":\"7\"}",
                "{\"instruction\":\"Add.\",\"instances\":[{\"input\":\"3+4\",\"output\":\"7\"}]}")) {
            for (String name : List.of("a.json", "a.jsonl")) {
                assertThat(TestRows.read(folder, name, row)).as(name).containsExactly(row);
            }
        }
    }

    @Test
    void rowsInsideOfAnObject() throws IOException {
        bothRows("{\"type\": \"text2text\", \"instances\": [" + TREE + "," + SUM + "], \"more\": {\"x\": [1]}}");
        String table = "{\"type\":\"table\",\"name\":\"t\",\"data\":\n[\n" + TREE + ",\n" + SUM + "\n]\n}\n";
        String export = "[\n{\"type\":\"header\",\"version\":\"5.2.1\",\"comment\":\"Export to JSON plugin for phpMyAdmin\"},\n";
        bothRows(export + "{\"type\":\"database\",\"name\":\"d\"},\n" + table + "]\n");
        TestRows.refused(folder, "a.json", export + table + "," + table + "]").hasMessageContaining("a second table");
        bothRows("{\"questions\": [" + TREE + "," + SUM + "]}");
        bothRows("{\"features\":[{\"name\":\"prompt\"}],\"rows\":[{\"row_idx\":0,\"row\":" + TREE
                + ",\"truncated_cells\":[]},{\"row_idx\":1,\"row\":" + SUM + "}],\"num_rows_total\":2}");
        TestRows.refused(folder, "a.json", "{\"train\": [" + TREE + "],\n\"test\": [" + SUM + "]}")
                .hasMessageContaining("a.json, line 2: found rows in the field test and in train")
                .hasMessageContaining("each list in its own file");
        TestRows.refused(folder, "a.json", "{\"data\": [{\"text\": \"Sums\"}], \"question\": \"3+4?\"}")
                .hasMessageContaining("found the field question next to data");
    }

    @Test
    void columnsOfDifferentRowsAreRefused() throws IOException {
        TestRows.refused(folder, "a.json",
                "{\"prompt\":{\"0\":\"Which tree?\",\"1\":\"3+4?\"},\"completion\":{\"0\":\"An oak.\",\"2\":\"7\"}}")
                .hasMessageContaining("row 2: the columns prompt, completion have different row keys here (1, 2)")
                .hasMessageContaining("orient=\"records\"");
        TestRows.refused(folder, "a.json", "{\"prompt\":{\"0\":\"3+4?\"},\"completion\":{\"0\":\"7\"},\"id\":3}")
                .hasMessageContaining("field id")
                .hasMessageContaining("expected a whole column");
    }

    @Test
    void aDamagedRowIsNamedWithItsLine() throws IOException {
        TestRows.refused(folder, "a.jsonl", "[\n" + TREE + ",\n{\"prompt\": \n]").hasMessageContaining("a.jsonl, line")
                .hasMessageContaining("expected a list of objects").message().doesNotContain("REDACTED", "marker");
        TestRows.refused(folder, "a.jsonl", "{\"prompt\": \"Which tree?\", \"compl\n" + TREE + "\n" + SUM)
                .hasMessageContaining("line 1: not valid JSON").message().doesNotContain("REDACTED");
    }
}
