package dev.hone.text.data.file;

import static tools.jackson.core.JsonToken.END_ARRAY;
import static tools.jackson.core.JsonToken.END_OBJECT;
import static tools.jackson.core.JsonToken.PROPERTY_NAME;
import static tools.jackson.core.JsonToken.START_ARRAY;
import static tools.jackson.core.JsonToken.START_OBJECT;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.data.file.JsonLayout.Kind;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A JSON document read as a stream: a list of rows, objects one after the other, or an object around the rows
 * ({@link JsonLayout}).
 */
final class JsonRows extends RowReader {
    private final JsonParser parser;
    private final JsonLayout layout;
    private final Set<String> before = new HashSet<>();
    private boolean started;
    /** The token at the end of the rows, if they are in a list or object. */
    private Optional<JsonToken> end = Optional.empty();

    JsonRows(Path file, JsonParser parser, JsonLayout layout) {
        super(file, parser);
        this.parser = parser;
        this.layout = layout;
    }

    @Override public Optional<Row> next() {
        try {
            JsonToken token = started ? parser.nextToken() : first();
            started = true;
            if (end.isPresent() && token == end.get()) {
                end();
                return Optional.empty();
            }
            if (token == null) { return Optional.empty(); }
            return Optional.of(end.isPresent() ? element(token) : object(token));
        } catch (JacksonException e) {
            throw damaged(file, parser, e);
        }
    }

    static DataException damaged(Path file, JsonParser parser, JacksonException e) {
        return new DataException(here(file, parser) + ": " + JsonText.problem(e)
                + ", expected a list of objects; a damaged list cannot be read further, correct it or convert it to .jsonl",
                e);
    }

    private JsonToken first() {
        JsonToken token = parser.nextToken();
        if (layout.kind() == Kind.IN_EXPORT) {
            end = Optional.of(END_ARRAY);
            if (nextField()) { parser.nextToken(); }
        } else if (token == START_ARRAY) {
            end = Optional.of(END_ARRAY);
        } else if (layout.kind() == Kind.KEYED) {
            end = Optional.of(END_OBJECT);
        } else if (layout.kind() != Kind.ROWS) {
            end = Optional.of(END_ARRAY);
            while (parser.nextToken() == PROPERTY_NAME && !parser.currentName().equals(layout.field())) {
                before.add(parser.currentName());
                parser.nextToken();
                parser.skipChildren();
            }
            parser.nextToken();
        }
        return end.isPresent() ? parser.nextToken() : token;
    }

    /** Goes to the next field with rows, at any depth. */
    private boolean nextField() {
        JsonToken token = parser.nextToken();
        while (token != null && !(token == PROPERTY_NAME && parser.currentName().equals(layout.field()))) {
            token = parser.nextToken();
        }
        return token != null;
    }

    private Row element(JsonToken token) {
        Origin origin = here(file, parser);
        if (token == PROPERTY_NAME) { parser.nextToken(); }
        JsonNode value = parser.readValueAsTree();
        if (layout.kind() != Kind.SPLIT) {
            boolean numbered = value.path("row_idx").isNumber() && value.path("row").isObject(); // the hub's viewer
            return Row.of(numbered ? value.path("row") : value, origin);
        }
        List<String> columns = layout.columns();
        if (value.size() != columns.size()) {
            throw new BadRowException(origin, "found " + Row.describe(value) + ", expected a value for each of "
                    + String.join(", ", columns));
        }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        for (int i = 0; i < columns.size(); i++) { fields.set(columns.get(i), value.path(i)); }
        return new Row(fields, origin);
    }

    private Row object(JsonToken token) {
        Origin origin = here(file, parser);
        if (token != START_OBJECT) {
            throw new DataException(origin + ": found " + Row.describe(parser.readValueAsTree())
                    + ", expected a list of objects, or objects one after the other");
        }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        while (parser.nextToken() != END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            if (fields.replace(name, parser.readValueAsTree()) != null) {
                throw new DataException(origin + ": field " + name + " occurs twice in one object; keep one of them");
            }
        }
        return Row.of(fields, origin);
    }

    /** Checks that no other rows follow the end of the rows. */
    private void end() {
        end = Optional.empty();
        if (layout.kind() == Kind.IN_EXPORT && nextField()) {
            throw new DataException(here(file, parser) + ": found a second table, expected one; export each table to"
                    + " its own file");
        }
        if (layout.kind() == Kind.IN_FIELD || layout.kind() == Kind.SPLIT) {
            while (parser.nextToken() == PROPERTY_NAME) {
                String name = parser.currentName();
                if (ColumnNames.isUsual(name)) {
                    throw new DataException(here(file, parser) + ": found the field " + name + " next to "
                            + layout.field()
                            + ", which was read as a list of rows; write each row as an object on its own line");
                }
                if (parser.nextToken() == START_ARRAY && parser.nextToken() != END_ARRAY) {
                    if (JsonLayout.holdsRows(name, before, parser.readValueAsTree())) {
                        throw new DataException(here(file, parser) + ": found rows in the field " + name + " and in "
                                + layout.field() + ", expected one list of rows in a file; save each list in its own"
                                + " file");
                    }
                    while (parser.nextToken() != END_ARRAY) { parser.skipChildren(); }
                }
                parser.skipChildren();
            }
        }
        if (parser.nextToken() != null) {
            throw new DataException(
                    here(file, parser) + ": found more data after the end of the list, expected one list in the file");
        }
    }

    static Origin here(Path file, JsonParser parser) {
        return Origin.line(file, Math.max(1, parser.currentTokenLocation().getLineNr()));
    }
}
