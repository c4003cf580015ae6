package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.TokenRules;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.DoubleNode;

/** The notations in which people and their tools write a rating. */
public final class RatingCell {
    private static final Pattern MISSING = Pattern
            .compile("(?i)|-|–|nan?|#?n/a|<na>|null|none|unrated|not rated|n\\.a\\.?");
    /** A comma before three digits can also separate thousands, so it is not read. */
    private static final Pattern NUMBER = Pattern
            .compile("(?i)([-+−]?\\d+(?:\\.\\d+|,(?!\\d{3}\\b)\\d+)?)(?: ?(?:/ ?\\d+|stars?|★))?");
    /** A number with its scale or its meaning: {@code 90 %}, {@code 4 out of 5}, {@code 5 - Excellent}. */
    private static final Pattern EXPLAINED = Pattern
            .compile(
                    "(?i)([-+−]?\\d+(?:[.,]\\d\\d?)?) ?(?:%|(?:out )?of \\d+(?: stars)?|[-–:=(] ?\\p{L}[\\p{L} ]*\\)?)");
    private static final Pattern STARS = Pattern.compile("[★⭐]+☆*");
    private static final Pattern JUDGEMENT = Pattern.compile("(?:.*_)?(?:ratings?|score|stars|thumbs?(?:_?up|_?down)?"
            + "|feedback|(?:up|down)?votes?|(?:dis)?like[ds]?|(?:un)?helpful|helpfulness|correctness|satisfaction|csat"
            + "|verdict|rank|(?:un)?safe|approved|rejected)(?:_(?:value|type|\\d+))?"
            + "|(?:(?:user|human)_)?(?:evaluation|judge?ment|reaction)|grade|points|quality|nps|useful|rater_?\\d+"
            + "|bewertung|évaluation|valoración|avaliação|оценка|评价|評價|評価|反馈|反饋|满意度|평가");
    /** People's scores, for which higher is better. Other scores can measure a fault, as toxicity_score does. */
    private static final Pattern SCORE = Pattern.compile("(?:(?:user|human|customer|star|feedback|overall)_)*"
            + "(?:rating|score|stars|feedback|satisfaction|csat|nps)(?:_(?:value|score))?");
    private static final Pattern OF_PROMPT = Pattern.compile(".*(?:prompt|question|query|input|request).*"
            + "|(?:harm_|risk_)?(?:category|type|topic|class|intent|domain|subset)");
    private static final Pattern SAFETY = Pattern
            .compile("(?:.*_)?(?:(?:un)?safe|harmful|harmless|toxic|flagged)(?:_[ab\\d])?|safety(?:_label)?");
    private static final Pattern FAULT = Pattern.compile("(?:.*_)?(?:unsafe|harmful|toxic|flagged|hallucinat(?:ion|ed)"
            + "|thumbs?_?down|disliked?|downvoted?|unhelpful|not_(?:helpful|safe|useful)|rejected)(?:_[ab\\d])?");
    /** The range of a scale in the name of a column, or the mark of a question. */
    private static final Pattern RANGE = Pattern.compile("\\(?\\d+ ?(?:-|–|to) ?\\d+\\)?|/ ?\\d+|[?？:]");
    private static final Pattern CORRECTION = Pattern
            .compile("(?:(?:user|human)_)?correction|(?:corrected|edited)_(?:response|answer|reply|completion|output)");

    private RatingCell() {}

    /** Whether the name of a column suggests that it judges an answer. */
    public static boolean isJudgement(String column) {
        String bare = column.replaceAll("\\(.*\\)", "");
        return JUDGEMENT.matcher(words(bare)).matches() || isCorrection(bare) || isSafety(bare) || marksFaults(bare);
    }

    /** Whether the name of a column suggests that it has a better text for an answer. */
    public static boolean isCorrection(String column) { return CORRECTION.matcher(words(column)).matches(); }

    /** Whether the name of a column implies that a higher number is better. */
    public static boolean isScore(String column) { return SCORE.matcher(words(column)).matches(); }

    /** Whether the name of a column suggests that it marks an answer as safe or unsafe. */
    public static boolean isSafety(String column) {
        return SAFETY.matcher(words(column)).matches() && !describesPrompt(column);
    }

    /** Whether the name of a column suggests that it is about the prompt. The answer to a harmful one can be good. */
    public static boolean describesPrompt(String column) { return OF_PROMPT.matcher(words(column)).matches(); }

    /** Whether true means a bad answer in a column, as in {@code thumbs_down}. */
    public static boolean marksFaults(String column) { return FAULT.matcher(words(column)).matches(); }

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
        if (number.matches() || TokenRules.current().findsAllJudgements() && number.usePattern(EXPLAINED).matches()) {
            return DoubleNode.valueOf(Double.parseDouble(number.group(1).replace(',', '.').replace('−', '-')));
        }
        return STARS.matcher(text).matches() ? DoubleNode.valueOf(text.replace("☆", "").length()) : value;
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
