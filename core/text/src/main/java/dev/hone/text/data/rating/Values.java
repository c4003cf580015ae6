package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/** The values of a column with judgements, each with its meaning and its number of cells. */
public record Values(String column, List<Value> values) {
    /** A column with more different values has a range, or a rest, for each meaning. */
    static final int MOST = 12;

    public Values {
        values = values.stream()
                .sorted(Comparator.comparingLong((Value value) -> -value.count).thenComparing(Value::text)).toList();
    }

    /** @param text as it is shown: a cell in quotes, or a range of numbers */
    public record Value(String text, String meaning, long count) {}

    static String quoted(JsonNode cell) {
        return '"' + Row.shortened(Meanings.written(cell)).replaceAll("\\p{Cc}", " ") + '"';
    }

    /** As in {@code winner: "A" → first (212), "tie" → none (31)}. */
    public String describe() {
        return column + ": " + values.stream()
                .map(each -> String.format(Locale.ROOT, "%s → %s (%,d)", each.text, each.meaning, each.count))
                .collect(Collectors.joining(", "));
    }
}
