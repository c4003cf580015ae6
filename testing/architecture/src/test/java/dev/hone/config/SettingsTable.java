package dev.hone.config;

import module java.base;

/** Writes the manual's tables of settings. */
public final class SettingsTable {
    private SettingsTable() {}

    /** A table of the settings of a record. Its column "value" has the choices, or the type with its range. */
    public static String of(Class<? extends Record> type) { return of(type, Map.of()); }

    /** @param defaults replace those of the record, by key */
    public static String of(Class<? extends Record> type, Map<String, String> defaults) {
        StringBuilder text = new StringBuilder("| key | value | default | meaning |\n|---|---|---|---|\n");
        for (KeySpec key : new Keys(List.of(type)).all()) {
            String fallback = key.required()
                    ? "required"
                    : key.optional() ? "unset" : "`" + defaults.getOrDefault(key.name(), key.defaultText()) + "`";
            text.append(Stream.of("`" + key.name() + "`", values(key), fallback, key.meaning())
                    .map(cell -> cell.replace("|", "\\|").replaceAll("\\s*\\R\\s*", " "))
                    .collect(Collectors.joining(" | ", "| ", " |\n")));
        }
        return text.toString();
    }

    private static String values(KeySpec key) {
        Map<String, Object> schema = key.type().schema();
        Map<?, ?> entry = schema.get("anyOf") instanceof List<?> forms ? (Map<?, ?>) forms.getFirst() : schema;
        return entry.get("enum") instanceof List<?> names && !names.isEmpty()
                ? names.stream().map(Object::toString)
                        .collect(Collectors.joining(", ", key.type().many() ? "list of " : "", ""))
                : around(Range.of(key.setting()), key.type().label());
    }

    /** The bounds around a label: "int ≥ 1", "0 ≤ number &lt; 1" …; only the label without bounds. */
    private static String around(Range range, String label) {
        String upper = Double.isFinite(range.max())
                ? " ≤ " + Show.number(range.max())
                : Double.isFinite(range.below()) ? " < " + Show.number(range.below()) : "";
        double lower = Math.max(range.min(), range.above());
        boolean inclusive = Double.isFinite(range.min());
        if (!Double.isFinite(lower)) { return label + upper; }
        return upper.isEmpty()
                ? label + (inclusive ? " ≥ " : " > ") + Show.number(lower)
                : Show.number(lower) + (inclusive ? " ≤ " : " < ") + label + upper;
    }
}
