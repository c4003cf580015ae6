package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Reads Parquet through DuckDB without network access. Each row is converted to JSON text, which is the fastest way for
 * nested columns.
 */
final class ParquetRows extends RowReader {
    private final ResultSet rows;
    private long number;

    ParquetRows(Path file) { this(file, connection()); }

    private ParquetRows(Path file, Connection connection) {
        super(file, connection);
        try {
            PreparedStatement statement = connection
                    .prepareStatement("SELECT CAST(to_json(t) AS VARCHAR) FROM read_parquet(?) t");
            statement.closeOnCompletion();
            statement.setString(1, literal(file.toAbsolutePath().toString()));
            this.rows = statement.executeQuery();
        } catch (SQLException e) {
            close();
            throw damaged(e);
        }
    }

    private static Connection connection() {
        Properties settings = new Properties();
        settings.putAll(Map.of("jdbc_stream_results", "true", "autoinstall_known_extensions", "false",
                "autoload_known_extensions", "false", "memory_limit", "1GB", "preserve_insertion_order", "true"));
        try {
            return DriverManager.getConnection("jdbc:duckdb:", settings);
        } catch (SQLException e) {
            throw new DataException("the Parquet reader cannot start: " + e.getMessage(), e);
        }
    }

    /** DuckDB interprets the file name as a glob: special characters are escaped as character classes. */
    private static String literal(String name) { return name.replaceAll("[*?\\[]", "[$0]"); }

    @Override public Optional<Row> next() {
        try {
            if (!rows.next()) { return Optional.empty(); }
            number++;
            return Optional.of(Row.of(JsonText.MAPPER.readTree(rows.getString(1)), Origin.row(file, number)));
        } catch (SQLException e) {
            throw damaged(e);
        }
    }

    /** DuckDB's first line has the error; the following lines repeat the internal query. */
    private DataException damaged(SQLException e) {
        String found = String.valueOf(e.getMessage()).lines().findFirst().orElse("no reason given")
                .replaceFirst("^.*(Error|Exception): ", "");
        return new DataException(file + " cannot be read as Parquet after row " + number + " (" + found
                + "): the file is damaged or incomplete; copy it again", e);
    }
}
