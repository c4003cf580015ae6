package dev.hone.text.data.rating;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.text.DataException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The setting {@code meanings}, with entries {@code COLUMN:VALUE=MEANING}. It replaces such values by words that Hone knows. */
public final class Meanings {
    /** The value that stands for all empty cells and placeholders. */
    public static final String UNRATED = "unrated";
    private static final Pattern MEANING = Pattern
            .compile("first|second|none|good|bad|safe|unsafe|kept|dropped|-?\\d+(\\.\\d+)?");

    /** By column and value. */
    private final Map<String, Map<String, String>> meanings = new HashMap<>();

    /** A meaning in the place of a value. */
    private static final class Defined extends StringNode {
        private final String written;

        Defined(String meaning, String written) {
            super(meaning);
            this.written = written;
        }
    }

    /** @param setting has passed {@link #require} */
    public Meanings(Map<String, String> setting) {
        setting.forEach((key, meaning) -> meanings.computeIfAbsent(column(key), _ -> new HashMap<>())
                .put(normal(key.substring(key.indexOf(':') + 1)), meaning));
    }

    /** Adds the checks of the setting. */
    public static Checks require(Map<String, String> setting, Checks checks) {
        new TreeMap<>(setting).forEach((key, meaning) -> checks.require(
                key.indexOf(':') > 0 && MEANING.matcher(meaning).matches(), "meanings", key + "=" + meaning,
                "COLUMN:VALUE=MEANING",
                "A meaning is first, second, none, good, bad, safe, unsafe, kept, dropped or a number."));
        return checks;
    }

    /** The column of an entry, as {@link #name} writes it. */
    public static String column(String key) { return name(key.substring(0, key.indexOf(':'))); }

    /** A column without the place in a list, and without the colons that an entry cannot have. */
    public static String name(String column) { return ColumnNames.normal(column.replaceAll(":|\\[\\d+]", "")); }

    private static String normal(String value) {
        return value.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " ").replaceFirst("^(-?\\d+)\\.0$", "$1");
    }

    /** Whether the user has given a cell its meaning. */
    public static boolean isDefined(JsonNode cell) { return cell instanceof Defined; }

    /** The text of a cell in its file. */
    public static String written(JsonNode cell) {
        return cell instanceof Defined defined
                ? defined.written
                : RatingCell.text(cell).replaceFirst("^(-?\\d+)\\.0$", "$1");
    }

    /** Replaces the defined values in the columns of a row, and in the fields of its lists, such as {@code messages.feedback}. */
    public Row apply(Row row) {
        if (!meanings.isEmpty()) { apply(row.fields(), ""); }
        return row;
    }

    private void apply(ObjectNode fields, String outer) {
        Set<String> absent = new HashSet<>(outer.isEmpty() ? meanings.keySet() : Set.of());
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            String column = outer + name(field.getKey());
            absent.remove(column);
            if (meanings.containsKey(column)) { field.setValue(defined(field.getValue(), meanings.get(column))); }
            field.getValue().forEach(turn -> { if (turn instanceof ObjectNode inner) { apply(inner, column + "."); } });
        }
        absent.forEach(column -> Optional.ofNullable(meanings.getOrDefault(column, Map.of()).get(UNRATED))
                .ifPresent(meaning -> fields.set(column, new Defined(meaning, ""))));
    }

    private static JsonNode defined(JsonNode cell, Map<String, String> values) {
        if (cell.isArray() && cell.size() > 1) {
            ArrayNode list = JsonText.MAPPER.createArrayNode();
            cell.forEach(each -> list.add(defined(each, values)));
            return list;
        }
        String meaning = values.getOrDefault(normal(written(cell)),
                RatingCell.isMissing(cell) ? values.get(UNRATED) : null);
        return meaning == null ? cell : new Defined(meaning, written(cell));
    }

    /** The flag that defines a value. */
    public static String flag(String column, String value, String meaning) {
        String key = column.replaceAll(":|\\[\\d+]", "") + ":" + value;
        return "--meanings " + ColumnNames.forShell(key.matches("(?s).*[,=()\\[\\]{}\"'].*")
                ? JsonText.MAPPER.writeValueAsString(Map.of(key, meaning))
                : key + "=" + meaning);
    }

    /**
     * Refuses a file because of a value.
     *
     * @param choices the possible meanings; the message has the flag for the first one
     */
    public static DataException unknown(Row row, String column, JsonNode cell, String... choices) {
        String value = written(cell);
        if (value.isEmpty()) { return row.unexpected(column, cell, "one of " + String.join(", ", choices)); }
        return new UnclearValueException(
                row.origin() + ": the column " + column + " has the unknown value \"" + Row.shortened(value) + "\"",
                "Define it, as in " + flag(column, value, choices[0]) + "; it can also mean "
                        + String.join(" or ", List.of(choices).subList(1, choices.length)));
    }
}
