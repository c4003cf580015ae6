package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.duckdb.DuckDBStruct;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BinaryNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Reads Parquet through DuckDB without network access. Each row is converted to JSON text, which is the fastest way for
 * nested columns. Columns with the bytes of images are read separately, because their text would be 3.6 times longer.
 */
final class ParquetRows extends RowReader {
    private final ResultSet rows;
    private final List<String> images = new ArrayList<>();
    private final Map<String, List<String>> classNames = new HashMap<>();
    private long number;

    ParquetRows(Path file) { this(file, connection()); }

    private ParquetRows(Path file, Connection connection) {
        super(file, connection);
        try {
            String name = literal(file.toAbsolutePath().toString());
            try (ResultSet columns = query(connection, "DESCRIBE SELECT * FROM read_parquet(?)", name)) {
                while (columns.next()) {
                    if (columns.getString(1).matches("images?") && columns.getString(2).contains("BLOB")) {
                        images.add(columns.getString(1));
                    }
                }
            }
            readClassNames(connection, name);
            String others = images.stream().map(column -> ", " + column + " := NULL").collect(Collectors.joining());
            String row = images.isEmpty() ? "t" : "struct_update(t" + others + ")";
            this.rows = query(connection, "SELECT CAST(to_json(" + row + ") AS VARCHAR)"
                    + others.replace(" := NULL", "") + " FROM read_parquet(?) t", name);
        } catch (SQLException e) {
            close();
            throw damaged(e);
        }
    }

    /** The library datasets describes its columns in the file's metadata. A column can also have lists of classes. */
    private void readClassNames(Connection connection, String name) throws SQLException {
        try (ResultSet found = query(connection, "SELECT value FROM parquet_kv_metadata(?) WHERE key = 'huggingface'",
                name)) {
            if (!found.next() || !(json(found.getObject(1)) instanceof BinaryNode bytes)) { return; }
            JsonText.container(new String(bytes.binaryValue(), StandardCharsets.UTF_8))
                    .ifPresent(all -> all.at("/info/features").forEachEntry(this::addClassNames));
        }
    }

    private void addClassNames(String column, JsonNode type) {
        JsonNode element = type.isArray() ? type.path(0) : type.has("feature") ? type.path("feature") : type;
        if (element.path("_type").asString("").equals("ClassLabel")) {
            classNames.put(column, element.path("names").valueStream().map(each -> each.asString("")).toList());
        }
    }

    @Override public Map<String, List<String>> classNames() { return classNames; }

    private static ResultSet query(Connection connection, String sql, String file) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.closeOnCompletion();
        statement.setString(1, file);
        return statement.executeQuery();
    }

    /** A value of a column with images: bytes, a path, a struct of both, or a list of these. */
    private static JsonNode json(@Nullable Object value) throws SQLException {
        switch (value) {
            case Blob blob -> {
                return BinaryNode.valueOf(blob.getBytes(1, Math.toIntExact(blob.length())));
            }
            case DuckDBStruct struct -> {
                ObjectNode object = JsonText.MAPPER.createObjectNode();
                for (Map.Entry<String, Object> field : struct.getMap().entrySet()) {
                    object.set(field.getKey(), json(field.getValue()));
                }
                return object;
            }
            case java.sql.Array array -> {
                ArrayNode list = JsonText.MAPPER.createArrayNode();
                for (Object element : (Object[]) array.getArray()) { list.add(json(element)); }
                return list;
            }
            case null -> {
                return JsonText.MAPPER.nullNode();
            }
            default -> {
                return StringNode.valueOf(value.toString());
            }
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
            Row row = Row.of(JsonText.MAPPER.readTree(rows.getString(1)), Origin.row(file, number));
            for (int i = 0; i < images.size(); i++) { row.fields().set(images.get(i), json(rows.getObject(i + 2))); }
            for (String column : classNames.keySet()) { // -1 means that a row has no class
                if (row.fields().path(column).asInt(0) == -1) { row.fields().putNull(column); }
            }
            return Optional.of(row);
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
