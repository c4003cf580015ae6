package dev.hone.text.data.file;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DoubleNode;

/** The notations in which people and their tools write a rating. */
public final class RatingCell {
    private static final Pattern MISSING = Pattern.compile("(?i)|-|–|nan?|#?n/a|<na>|null|none|unrated");
    /** A comma before three digits can also separate thousands, so it is not read. */
    private static final Pattern NUMBER = Pattern
            .compile("(?i)([-+−]?\\d+(?:\\.\\d+|,(?!\\d{3}\\b)\\d+)?)(?: ?(?:/ ?\\d+|stars?|★))?");
    private static final Pattern STARS = Pattern.compile("[★⭐]+☆*");
    private static final Pattern JUDGEMENT = Pattern.compile("(?:.*_)?(?:ratings?|score|stars|thumbs?(?:_?up|_?down)?"
            + "|feedback|(?:up|down)?votes?|(?:dis)?like[ds]?|(?:un)?helpful|helpfulness|correctness|satisfaction|csat"
            + "|verdict|rank|(?:un)?safe|approved|rejected)(?:_(?:value|type|\\d+))?");

    private static final Pattern CORRECTION = Pattern
            .compile("(?:(?:user|human)_)?correction|(?:corrected|edited)_(?:response|answer|reply|completion|output)");

    private RatingCell() {}

    /** Whether the name of a column suggests that it judges an answer. */
    public static boolean isJudgement(String column) {
        return JUDGEMENT.matcher(words(column)).matches() || isCorrection(column);
    }

    /** Whether the name of a column suggests that it has a better text for an answer. */
    public static boolean isCorrection(String column) { return CORRECTION.matcher(words(column)).matches(); }

    private static String words(String column) {
        return ColumnNames
                .english(column.strip().replaceAll("(?<=\\p{Ll})(?=\\p{Lu})|[\\s.-]+", "_").toLowerCase(Locale.ROOT));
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
        if (number.matches()) {
            return DoubleNode.valueOf(Double.parseDouble(number.group(1).replace(',', '.').replace('−', '-')));
        }
        return STARS.matcher(text).matches() ? DoubleNode.valueOf(text.replace("☆", "").length()) : value;
    }

    /** Labelling tools wrap a rating, as in {@code [{"rating": 4}]}. */
    private static JsonNode inner(JsonNode cell) {
        JsonNode value = JsonText.unpacked(cell);
        if (value.has("rating")) { return inner(value.path("rating")); }
        return value.isContainer() && value.size() == 1 ? inner(value.iterator().next()) : value;
    }
}
