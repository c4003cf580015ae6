package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParquetClassesTest {
    private static final String TEAMS = "{\"names\": [\"shipping\", \"Büro\"], \"_type\": \"ClassLabel\"}";
    private static final ClassColumns COLUMNS = new ClassColumns("", "text", "label", false);

    @TempDir
    Path folder;

    /** Writes a file with the metadata of the library datasets. */
    private List<String> file(String labels, String type) throws SQLException {
        Path file = folder.resolve("rows.parquet");
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    COPY (SELECT 'a ticket' AS text, unnest(%s) AS label) TO '%s'
                    (FORMAT parquet, KV_METADATA {huggingface: '{"info": {"features": {"label": %s}}}'})"""
                    .formatted(labels, file, type));
        }
        return List.of(file.toString());
    }

    private static Dataset read(List<String> files) {
        return ClassColumns.find(files, ReadOptions.defaults(), false).orElseThrow().read(files,
                ReadOptions.defaults());
    }

    @Test
    void classesGetTheirNamesAndRowsWithoutOneAreSkipped() throws SQLException {
        Dataset all = read(file("[0, -1, 1]", TEAMS));
        ClassNames names = new ClassNames(COLUMNS, all.samples(), List.of(), false);
        Dataset labelled = names.labelled(all, false);
        assertThat(labelled.samples()).flatMap(names::written).containsExactly("shipping", "Büro");
        assertThat(names.names()).containsExactly("shipping", "Büro");
        assertThat(labelled.skipped().examples()).singleElement().asString().contains("row 2", "-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[%s]", "{\"feature\": %s, \"_type\": \"List\"}"})
    void listsAreSeveralLabels(String type) throws SQLException {
        List<Sample> rows = read(file("[[0, 1], [1], []]", type.formatted(TEAMS))).samples();
        assertThat(rows).map(new ClassNames(COLUMNS, rows, List.of(), false)::written).containsExactly(
                List.of("shipping", "Büro"),
                List.of("Büro"), List.of());
    }

    @Test
    void earlierModelsKeepTheirNumbers() throws SQLException {
        List<String> files = file("[0, -1, 1]", TEAMS);
        List<Sample> rows = read(files).samples();
        assertThat(rows).flatMap(new ClassNames(COLUMNS, rows, List.of("0", "1"), false)::written).containsExactly("0",
                "1");
    }

    @Test
    void damagedMetadataLeavesTheNumbers() throws SQLException {
        assertThat(read(file("[0, 1]", "{")).samples()).map(COLUMNS::cell).containsExactly("0", "1");
    }
}
