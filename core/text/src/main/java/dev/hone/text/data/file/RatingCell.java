package dev.hone.text.data.file;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DoubleNode;

/** The notations in which people and their tools write a rating. */
public final class RatingCell {
    private static final Pattern MISSING = Pattern
            .compile("(?i)[-–—_]*|nan?|#?n/a|<na>|null|none|undefined|unrated|not rated|no rating|n\\.a\\.?");
    /** A comma before three digits can also separate thousands, so it is not read. */
    private static final Pattern NUMBER = Pattern
            .compile("(?i)([-+−]?\\d+(?:\\.\\d+|,(?!\\d{3}\\b)\\d+)?)(?: ?(?:/ ?\\d+|stars?|★))?");
    /** A number with its scale or its meaning: {@code 90 %}, {@code 4 out of 5}, {@code 5 - Excellent}. */
    private static final Pattern EXPLAINED = Pattern
            .compile(
                    "(?i)([-+−]?\\d+(?:[.,]\\d\\d?)?) ?(?:%|(?:out )?of \\d+(?: stars)?|[-–:=(] ?\\p{L}[\\p{L} ]*\\)?)");
    private static final Pattern STARS = Pattern.compile("[★⭐]+☆*");
    private static final Pattern MAXIMUM = Pattern.compile("(?i)(?:/|(?<!\\p{L})of)[ _]?([1-9]\\d*)(?: stars)?\\)?$");
    /** The range of a scale in the name of a column, or the mark of a question. */
    private static final Pattern RANGE = Pattern.compile("\\(?\\d+ ?(?:-|–|to) ?\\d+\\)?|/ ?\\d+|[?？:]");

    private RatingCell() {}

    /** The name of a column as words with underscores: {@code userRating (1-5)} becomes {@code user_rating}. */
    public static String words(String column) {
        return ColumnNames.english(RANGE.matcher(column).replaceAll("").strip()
                .replaceAll("(?<=\\p{Ll})(?=\\p{Lu})|[\\s.-]+", "_").toLowerCase(Locale.ROOT));
    }

    /** Whether a cell marks its row as unrated. */
    public static boolean isMissing(JsonNode cell) {
        JsonNode value = inner(cell);
        return value.isContainer() ? value.isEmpty() : MISSING.matcher(value.asString("").strip()).matches();
    }

    /** The rating in a cell. Texts such as {@code 4,5}, {@code 4/5} and {@code ★★★★☆} become numbers. */
    public static JsonNode value(JsonNode cell) {
        JsonNode value = inner(cell);
        if (!value.isString()) { return value; }
        String text = value.stringValue().replace("\uFE0F", "").strip();
        Matcher number = NUMBER.matcher(text);
        if (number.matches() || number.usePattern(EXPLAINED).matches()) {
            return DoubleNode.valueOf(Double.parseDouble(number.group(1).replace(',', '.').replace('−', '-')));
        }
        return STARS.matcher(text).matches() ? DoubleNode.valueOf(text.replace("☆", "").length()) : value;
    }

    /** The rating in a cell as it is written. */
    public static String text(JsonNode cell) { return inner(cell).asString("").replace("\uFE0F", "").strip(); }

    /** The end of the scale that a cell or a header states: {@code 4/10}, {@code 80 %}, {@code ★★☆}. */
    public static Optional<Double> maximum(String text) {
        if (text.contains("%")) { return Optional.of(100.0); }
        if (text.endsWith("☆")) { return Optional.of((double) text.length()); }
        Matcher stated = MAXIMUM.matcher(text);
        return stated.find() ? Optional.of(Double.parseDouble(stated.group(1))) : Optional.empty();
    }

    /** Labelling tools wrap a rating, as in {@code [{"rating": 4}]}. */
    private static JsonNode inner(JsonNode cell) {
        JsonNode value = JsonText.unpacked(cell);
        if (value.has("rating") || value.has("score")) {
            return inner(value.path(value.has("rating") ? "rating" : "score"));
        }
        return value.isContainer() && value.size() == 1 ? inner(value.iterator().next()) : value;
    }
}
