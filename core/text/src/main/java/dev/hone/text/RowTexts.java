package dev.hone.text;

import module java.base;

/**
 * The columns of a row as text. It is an unmodifiable map that also knows which texts are JSON, so that the number
 * {@code 5} can be told from the string {@code "5"}.
 */
public final class RowTexts extends AbstractMap<String, String> {
    private final Map<String, String> texts;
    private final Set<String> json;

    /** @param json names of the columns whose values are not strings */
    public RowTexts(Map<String, String> texts, Set<String> json) {
        this.texts = Collections.unmodifiableMap(new LinkedHashMap<>(texts));
        this.json = Set.copyOf(json);
    }

    /** An unmodifiable map with the same columns. It keeps their types if they are known. */
    public static Map<String, String> copyOf(Map<String, String> columns) {
        return columns instanceof RowTexts ? columns : Map.copyOf(columns);
    }

    /** The same columns and a further one with a string. A column with the same text keeps its type. */
    public static Map<String, String> with(Map<String, String> columns, String name, String text) {
        Map<String, String> texts = new LinkedHashMap<>(columns);
        texts.put(name, text);
        return new RowTexts(texts, columns.keySet().stream()
                .filter(each -> isJson(columns, each) && Objects.equals(columns.get(each), texts.get(each)))
                .collect(Collectors.toSet()));
    }

    /** Whether a column is known to have a number, a truth value, a list or an object. */
    public static boolean isJson(Map<String, String> columns, String name) {
        return columns instanceof RowTexts row && row.json.contains(name);
    }

    @Override public Set<Entry<String, String>> entrySet() { return texts.entrySet(); }
}
