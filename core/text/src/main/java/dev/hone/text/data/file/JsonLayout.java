package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Finds the rows in a JSON document: in a list, one after the other, or in an object of rows or of columns. */
final class JsonLayout {
    private static final Set<String> FIELDS = Set.of("instances", "data", "rows", "records", "examples", "items",
            "samples");
    private static final Set<String> TURN = Set.of("role", "from", "content", "value");
    private static final int MOST_FIELDS = 1000;

    /**
     * A field of the outer object.
     *
     * @param key the first name inside an object
     * @param first the first element of a list; the whole list for the names of columns
     * @param size of a list; otherwise 0
     */
    private record Field(String name, Origin origin, String key, JsonNode first, int size) {
        boolean holdsRows() {
            return first.isObject() && TURN.stream().noneMatch(first::has) && !ColumnNames.isUsual(name)
                    && (FIELDS.contains(name) || first.propertyNames().stream().anyMatch(ColumnNames::isUsual));
        }

        /** The lists of a single row, such as its answers or turns, are no columns. */
        boolean mayBeColumn() {
            return size > 0 && !first.isObject() && (first.isArray() || !ColumnNames.isList(name));
        }
    }

    /** Whether a file is no JSON, has a value on each line, or has values over any number of lines. */
    enum Form {
        NONE, LINES, DOCUMENT
    }

    private JsonLayout() {}

    /**
     * Detects the form from the beginning of a file.
     *
     * @param usual the form that fits the ending of the file name
     */
    static Form form(String head, Form usual) {
        String text = head.replaceFirst("^(\\s*//.*\\R)*+\\s*", "");
        boolean objects = text.matches("(?s)(\\[\\s*)?\\{.*");
        List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("//"))
                .limit(2).toList();
        if (!objects && (usual == Form.NONE || !text.startsWith("["))) { return usual; }
        String first = lines.getFirst().replaceFirst(",$", "");
        if (TryParse.json(JsonText.MAPPER, first).isPresent()) {
            return lines.size() == 1
                    ? objects ? Form.DOCUMENT : usual
                    : lines.getLast().charAt(0) == first.charAt(0) ? Form.LINES : usual;
        }
        if (lines.size() == 1 && head.length() == TextFile.HEAD) { return usual == Form.NONE ? Form.LINES : usual; } // a very long line
        return isUndamaged(first) && (text.startsWith("[") || isUndamaged(text)) ? Form.DOCUMENT : usual;
    }

    /** Whether the first value and the beginning of the next one are valid. The text may end inside them. */
    private static boolean isUndamaged(String text) {
        try (JsonParser parser = JsonText.MAPPER.createParser(text)) {
            parser.nextToken();
            parser.skipChildren().nextToken();
            return true;
        } catch (JacksonException e) {
            return e instanceof UnexpectedEndOfInputException;
        }
    }

    static RowReader open(TextFile text) {
        JsonParser in = text.json();
        try (in) {
            if (in.nextToken() == JsonToken.START_ARRAY) {
                return JsonRows.in(text, table(text.file(), in), List.of());
            }
            List<Field> fields = new ArrayList<>();
            while (fields.size() < MOST_FIELDS && in.nextToken() == JsonToken.PROPERTY_NAME) {
                fields.add(field(text.file(), in));
            }
            boolean alone = fields.size() == MOST_FIELDS || !fields.isEmpty() && in.nextToken() == null;
            return alone ? ofObject(text, fields) : JsonRows.consecutive(text);
        } catch (JacksonException e) {
            throw JsonRows.damaged(text.file(), in, e);
        }
    }

    /** The path to the rows of a list. phpMyAdmin has them in one of several objects about a database. */
    private static List<Integer> table(Path file, JsonParser in) {
        List<Integer> path = List.of();
        if (in.nextToken() != JsonToken.START_OBJECT
                || !in.<JsonNode>readValueAsTree().path("comment").asString("").contains("phpMyAdmin")) {
            return path;
        }
        for (int element = 1; in.nextToken() == JsonToken.START_OBJECT; element++) {
            for (int place = 0; in.nextToken() == JsonToken.PROPERTY_NAME; place++) {
                Field field = field(file, in);
                if (field.name.equals("data") && !path.isEmpty()) {
                    throw new DataException(
                            field.origin + ": found a second table, expected one; export each table to its own file");
                }
                if (field.name.equals("data")) { path = List.of(element, place); }
            }
        }
        return path;
    }

    private static Field field(Path file, JsonParser in) {
        String name = in.currentName();
        Origin origin = JsonRows.here(file, in);
        JsonToken value = in.nextToken();
        if (name.equals("columns") && value == JsonToken.START_ARRAY) {
            return new Field(name, origin, "", in.readValueAsTree(), 0);
        }
        String key = "";
        JsonNode first = MissingNode.getInstance();
        int size = 0;
        for (; value.isStructStart() && !in.nextValue().isStructEnd(); in.skipChildren()) {
            if (value == JsonToken.START_OBJECT) {
                key = key.isEmpty() ? in.currentName() : key;
            } else if (size++ == 0) { first = in.readValueAsTree(); }
        }
        return new Field(name, origin, key, first, size);
    }

    private static RowReader ofObject(TextFile text, List<Field> fields) {
        List<String> names = fields.stream().map(Field::name).toList();
        int columns = names.indexOf("columns");
        int data = names.indexOf("data");
        if (columns >= 0 && data >= 0 && fields.get(data).first.isArray()) { // pandas with orient="split"
            return JsonRows.in(text, List.of(data),
                    fields.get(columns).first.valueStream().map(name -> name.asString("")).toList());
        }
        List<Field> lists = fields.stream().takeWhile(field -> !ColumnNames.isUsual(field.name))
                .filter(Field::holdsRows).toList();
        Optional<Field> usual = fields.stream().filter(field -> ColumnNames.isUsual(field.name)).findFirst();
        if (usual.isPresent() && !lists.isEmpty() && FIELDS.contains(lists.getFirst().name)) {
            throw new DataException(
                    usual.get().origin + ": found the field " + usual.get().name + " next to " + lists.getFirst().name
                            + ", which seems to be a list of rows; write each row as an object on its own line");
        }
        if (usual.isEmpty() && lists.size() > 1) {
            throw new DataException(lists.get(1).origin + ": found rows in the field " + lists.get(1).name + " and in "
                    + lists.getFirst().name + ", expected one list of rows in a file; save each list in its own file");
        }
        if (usual.isEmpty() && !lists.isEmpty()) {
            return JsonRows.in(text, List.of(fields.indexOf(lists.getFirst())), List.of());
        }
        Field one = fields.getFirst();
        boolean alike = fields.size() > 1 && !one.key.isEmpty() && one.key.equals(fields.get(1).key)
                && !TURN.contains(one.key);
        if (isNumber(one.name) && !one.key.isEmpty() || alike && ColumnNames.isUsual(one.key) && usual.isEmpty()) {
            return JsonRows.in(text, List.of(), List.of());
        }
        boolean columnar = isNumber(one.key) && (alike || fields.size() == 1)
                || alike && usual.isPresent() && !ColumnNames.isUsual(one.key)
                || fields.stream().allMatch(field -> field.mayBeColumn() && field.size == one.size);
        if (columnar && fields.size() == MOST_FIELDS) {
            throw new DataException(fields.getLast().origin + ": found " + MOST_FIELDS + " or more columns, expected"
                    + " fewer; write each row as an object on its own line");
        }
        return columnar ? JsonRows.ofColumns(text, names) : JsonRows.consecutive(text);
    }

    private static boolean isNumber(String name) { return name.matches("-?\\d+"); }
}
