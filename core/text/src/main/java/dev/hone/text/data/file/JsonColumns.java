package dev.hone.text.data.file;

import static tools.jackson.core.JsonToken.PROPERTY_NAME;
import static tools.jackson.core.JsonToken.START_ARRAY;
import static tools.jackson.core.JsonToken.START_OBJECT;

import module java.base;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON documents with a field for each column: {@code {"prompt": {"0": …, "1": …}, "completion": {…}}}, or with lists
 * of values. Each column has its own parser, so that only one row is in memory.
 */
final class JsonColumns extends RowReader {
    private final Map<String, JsonParser> columns;
    private long number;

    private JsonColumns(Path file, Map<String, JsonParser> columns) {
        super(file, () -> columns.values().forEach(JsonParser::close));
        this.columns = columns;
    }

    /** @param open opens the document from its beginning */
    static JsonColumns open(Path file, Supplier<JsonParser> open) {
        Map<String, JsonParser> columns = new LinkedHashMap<>();
        JsonColumns rows = new JsonColumns(file, columns);
        try {
            while (true) {
                JsonParser parser = open.get();
                parser.nextToken();
                for (int i = 0; i < columns.size(); i++) {
                    parser.nextToken();
                    parser.nextToken();
                    parser.skipChildren();
                }
                if (parser.nextToken() != PROPERTY_NAME) {
                    parser.close();
                    return rows;
                }
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (columns.putIfAbsent(name, parser) != null || value != START_OBJECT && value != START_ARRAY) {
                    throw new DataException(JsonRows.here(file, parser) + ": found " + value + " in the field " + name
                            + ", expected a whole column, as in the preceding fields; write the rows one by one"
                            + " (pandas: orient=\"records\", lines=True)");
                }
            }
        } catch (JacksonException e) {
            rows.close();
            throw JsonRows.damaged(file, columns.values().iterator().next(), e);
        } catch (DataException e) {
            rows.close();
            throw e;
        }
    }

    @Override public Optional<Row> next() {
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        Set<String> keys = new LinkedHashSet<>();
        number++;
        for (Map.Entry<String, JsonParser> column : columns.entrySet()) {
            JsonParser parser = column.getValue();
            try {
                JsonToken token = parser.nextToken();
                if (token == PROPERTY_NAME) {
                    keys.add(parser.currentName());
                    token = parser.nextToken();
                } else {
                    keys.add(token.isStructEnd() ? "the end" : "row " + number);
                }
                if (!token.isStructEnd()) { fields.set(column.getKey(), parser.readValueAsTree()); }
            } catch (JacksonException e) {
                throw JsonRows.damaged(file, parser, e);
            }
        }
        if (keys.size() > 1) {
            throw new DataException(Origin.row(file, number) + ": the columns " + String.join(", ", columns.keySet())
                    + " have different row keys here (" + String.join(", ", keys)
                    + "), expected the same keys in every column; write the rows one by one (pandas:"
                    + " orient=\"records\", lines=True)");
        }
        return fields.isEmpty() ? Optional.empty() : Optional.of(new Row(fields, Origin.row(file, number)));
    }
}
