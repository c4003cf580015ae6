package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Streams the rows of a JSON document from one parser, or from a parser for each column. */
final class JsonRows extends RowReader {
    private static final String AS_LINES = "; write the rows one by one (pandas: orient=\"records\", lines=True)";

    private final List<JsonParser> parsers;
    /** The names of the values, if they come from lists or columns. */
    private final List<String> names;
    private final boolean columns;
    private long number;

    private JsonRows(Path file, List<JsonParser> parsers, List<String> names, boolean columns) {
        super(file, () -> parsers.forEach(JsonParser::close));
        this.parsers = parsers;
        this.names = names;
        this.columns = columns;
    }

    static JsonRows consecutive(TextFile text) {
        return new JsonRows(text.file(), List.of(text.json()), List.of(), false);
    }

    /** @param path to the list or object with the rows, as positions among the values of each level */
    static JsonRows in(TextFile text, List<Integer> path, List<String> names) {
        return new JsonRows(text.file(), List.of(at(text, path)), names, false);
    }

    static JsonRows ofColumns(TextFile text, List<String> names) {
        return new JsonRows(text.file(), IntStream.range(0, names.size()).mapToObj(i -> at(text, List.of(i))).toList(),
                names, true);
    }

    private static JsonParser at(TextFile text, List<Integer> path) {
        JsonParser in = text.json();
        in.nextToken();
        for (int position : path) {
            for (int i = 0; in.nextValue() != null && i < position; i++) { in.skipChildren(); }
        }
        return in;
    }

    @Override public Optional<Row> next() {
        JsonParser in = parsers.getFirst();
        if (in.isClosed()) { return Optional.empty(); }
        if (columns) { return fromColumns(); }
        try {
            JsonToken token = in.nextValue();
            if (token == null || token.isStructEnd()) {
                if (in.streamReadContext().inRoot() && in.nextToken() != null) {
                    throw new DataException(here(file, in)
                            + ": found more data after the end of the list, expected one list in the file");
                }
                in.close();
                return Optional.empty();
            }
            Origin origin = here(file, in);
            JsonNode value = in.readValueAsTree();
            if (names.isEmpty()) { // the hub's viewer puts each row beside its number
                return Optional.of(Row
                        .of(value.path("row_idx").isNumber() && value.has("row") ? value.path("row") : value, origin));
            }
            if (value.size() != names.size()) {
                throw new BadRowException(origin,
                        "found " + Row.describe(value) + ", expected a value for each of " + String.join(", ", names));
            }
            return Optional.of(named(value::path, origin));
        } catch (JacksonException e) {
            throw damaged(file, in, e);
        }
    }

    /** {@link JsonLayout} has checked the syntax of the columns. */
    private Optional<Row> fromColumns() {
        Origin origin = Origin.row(file, ++number);
        Set<String> keys = new LinkedHashSet<>();
        for (JsonParser in : parsers) {
            if (number == 1 && !in.currentToken().isStructStart()) {
                throw new DataException(here(file, in) + ": found one value in the field " + in.currentName()
                        + ", expected a whole column" + AS_LINES);
            }
            JsonToken token = in.nextValue();
            keys.add(token == null || token.isStructEnd()
                    ? "the end"
                    : Objects.requireNonNullElse(in.currentName(), "row " + number));
        }
        if (keys.size() > 1) {
            throw new DataException(origin + ": the columns " + String.join(", ", names) + " have different row keys"
                    + " here (" + String.join(", ", keys) + "), expected the same keys in every column" + AS_LINES);
        }
        if (!keys.contains("the end")) { return Optional.of(named(i -> parsers.get(i).readValueAsTree(), origin)); }
        parsers.forEach(JsonParser::close);
        return Optional.empty();
    }

    private Row named(IntFunction<JsonNode> values, Origin origin) {
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        for (int i = 0; i < names.size(); i++) { fields.set(names.get(i), values.apply(i)); }
        return new Row(fields, origin);
    }

    static DataException damaged(Path file, JsonParser parser, JacksonException e) {
        return new DataException(here(file, parser) + ": " + JsonText.problem(e)
                + ", expected a list of objects; a damaged list cannot be read further, correct it or convert it to .jsonl",
                e);
    }

    static Origin here(Path file, JsonParser parser) {
        return Origin.line(file, Math.max(1, parser.currentTokenLocation().getLineNr()));
    }
}
