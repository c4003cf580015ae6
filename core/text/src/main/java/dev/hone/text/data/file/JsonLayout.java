package dev.hone.text.data.file;

import static tools.jackson.core.JsonToken.END_ARRAY;
import static tools.jackson.core.JsonToken.END_OBJECT;
import static tools.jackson.core.JsonToken.PROPERTY_NAME;
import static tools.jackson.core.JsonToken.START_ARRAY;
import static tools.jackson.core.JsonToken.START_OBJECT;

import module java.base;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/**
 * The place of the rows in a JSON document.
 *
 * @param field the field of an object that holds the rows
 * @param columns the names of the columns, if rows are lists of values
 */
record JsonLayout(Kind kind, String field, List<String> columns) {
    /** The kinds of documents. */
    enum Kind {
        /** A list of rows, or rows one after the other. */
        ROWS,
        /** A list in a field of an object: LMFlow, exports of databases, pandas with {@code table}. */
        IN_FIELD,
        /** A list of objects about a database, one of which has the rows in a field: phpMyAdmin. */
        IN_EXPORT,
        /** The same with the columns apart: pandas with {@code split}. */
        SPLIT,
        /** An object of rows, each under its number or name: pandas with {@code index}. */
        KEYED,
        /** An object of columns, each an object or a list of values: pandas, {@code Dataset.to_dict}, R. */
        COLUMNS
    }

    private static final Set<String> FIELDS = Set.of("instances", "data", "rows", "records", "examples", "items",
            "samples");
    private static final Set<String> TURN = Set.of("role", "from", "content", "value");

    static JsonLayout rows() { return of(Kind.ROWS); }

    private static JsonLayout of(Kind kind) { return new JsonLayout(kind, "", List.of()); }

    /** Detects the layout from the first fields of a document. */
    static JsonLayout of(JsonParser in) {
        JsonToken first = in.nextToken();
        if (first == START_OBJECT) { return new Finder(in).find(); }
        if (first != START_ARRAY || in.nextToken() != START_OBJECT) { return rows(); }
        JsonNode about = in.readValueAsTree();
        return about.path("comment").asString("").contains("phpMyAdmin")
                ? new JsonLayout(Kind.IN_EXPORT, "data", List.of())
                : rows();
    }

    /** Whether a field holds the rows, judged by the fields before it and its first element. */
    static boolean holdsRows(String field, Set<String> before, JsonNode element) {
        return element.isObject() && TURN.stream().noneMatch(element::has) && !ColumnNames.isUsual(field)
                && before.stream().noneMatch(ColumnNames::isUsual)
                && (FIELDS.contains(field) || element.propertyNames().stream().anyMatch(ColumnNames::isUsual));
    }

    /** Reads an object until its layout is clear. */
    private static final class Finder {
        private final JsonParser in;
        private final Set<String> names = new LinkedHashSet<>();
        private final Set<Integer> lengths = new HashSet<>();
        private List<String> columns = List.of();
        /** The first name in the first object. */
        private String key = "";
        /** A field that may hold the rows, unless the object itself is a row. */
        private String rows = "";

        Finder(JsonParser in) { this.in = in; }

        JsonLayout find() {
            while (in.nextToken() == PROPERTY_NAME) {
                String name = in.currentName();
                JsonToken value = in.nextToken();
                Optional<JsonLayout> found = value == START_OBJECT
                        ? object(name)
                        : value == START_ARRAY ? list(name) : Optional.empty();
                if (found.isPresent()) { return found.get(); }
                if (value != START_ARRAY) { lengths.add(-1); }
                names.add(name);
            }
            if (!rows.isEmpty() && names.stream().noneMatch(ColumnNames::isUsual)) {
                return new JsonLayout(Kind.IN_FIELD, rows, List.of());
            }
            boolean alike = lengths.size() == 1 && !lengths.contains(-1) && !lengths.contains(0);
            boolean numbered = names.size() == 1 && isNumber(key);
            return of((alike || numbered) && in.nextToken() == null ? Kind.COLUMNS : Kind.ROWS);
        }

        /** An object may be a row under its number, or a column with the numbers of the rows. */
        private Optional<JsonLayout> object(String name) {
            String first = in.nextToken() == PROPERTY_NAME ? in.currentName() : "";
            if (names.isEmpty() && isNumber(name)) { return Optional.of(of(Kind.KEYED)); }
            if (names.size() == 1 && first.equals(key) && !TURN.contains(first)
                    && (isNumber(first) || ColumnNames.isUsual(first) != ColumnNames.isUsual(name))) {
                return Optional.of(of(ColumnNames.isUsual(first) ? Kind.KEYED : Kind.COLUMNS));
            }
            key = names.isEmpty() ? first : key;
            skipObject();
            return Optional.empty();
        }

        private Optional<JsonLayout> list(String name) {
            if (in.nextToken() == END_ARRAY) {
                lengths.add(0);
                return Optional.empty();
            }
            JsonNode element = in.readValueAsTree();
            if (element.isArray() && name.equals("data") && !columns.isEmpty()) {
                return Optional.of(new JsonLayout(Kind.SPLIT, name, columns));
            }
            if (holdsRows(name, names, element)) {
                if (FIELDS.contains(name)) { return Optional.of(new JsonLayout(Kind.IN_FIELD, name, List.of())); }
                rows = rows.isEmpty() ? name : rows;
            }
            List<String> texts = new ArrayList<>(List.of(element.asString("")));
            int length = 1;
            while (in.nextToken() != END_ARRAY) {
                if (name.equals("columns")) { texts.add(in.getString()); }
                in.skipChildren();
                length++;
            }
            if (name.equals("columns")) { columns = texts; }
            lengths.add(ColumnNames.isList(name) && !element.isArray() || element.isObject() ? -1 : length);
            return Optional.empty();
        }

        /** Skips the rest of an object after its first name. */
        private void skipObject() {
            while (in.currentToken() != END_OBJECT) {
                in.nextToken();
                in.skipChildren();
                in.nextToken();
            }
        }
    }

    private static boolean isNumber(String name) { return name.matches("-?\\d+"); }
}
