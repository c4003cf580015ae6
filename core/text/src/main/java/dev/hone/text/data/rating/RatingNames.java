package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.data.file.RatingCell;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** The known names of columns with ratings. For another name, Hone asks for a setting; do not add a pattern for it. */
public final class RatingNames {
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
    private static final Pattern FAULT_WORD = Pattern.compile("unsafe|harmful|toxic|flagged|hallucinat(?:ion|ed)"
            + "|thumbs?_?down|disliked?|downvoted?|unhelpful|not_(?:helpful|safe|useful)|rejected");
    private static final Pattern FAULT = Pattern.compile("(?:.*_)?(?:" + FAULT_WORD + ")(?:_[ab\\d])?");
    private static final Pattern CORRECTION = Pattern
            .compile("(?:(?:user|human)_)?correction|(?:corrected|edited)_(?:response|answer|reply|completion|output)");
    /** Columns with numbers that are not scores. */
    private static final Pattern NEUTRAL = Pattern
            .compile("(^|_|\\.)(ids?|index|lengths?|tokens?|time|date|created|seed|temperature)(_|$)");
    private static final Pattern THUMBS = Pattern
            .compile("((user|human|customer)_?)?(rating|feedback|thumbs?(_?up)?|vote"
                    + "|reaction|annotation)(_(score|value|type))?|(.*_)?(helpful|useful)|like");
    /** Words for a rating in which true or a high number is good, unless another word of the name says otherwise. */
    private static final Set<String> NOUNS = Set
            .of(("label labels class rating ratings score scores reward rewards stars"
                    + " grade feedback thumb thumbs vote votes upvotes winner verdict reaction annotation evaluation judgement"
                    + " judgment kto quality overall helpfulness correctness satisfaction csat nps safety").split(" "));
    /** Words that name the rater or the answer. They do not affect the direction. */
    private static final Set<String> FILLERS = Set.of(("is was has contains did do you find this the it a b left right"
            + " first second other user human customer rater annotator expert judge model moderation response answer"
            + " reply completion output star value type tag final mean avg total").split(" "));
    private static final Set<String> ORDERS = Set.of("best", "worst", "rank", "ranks", "ranking", "rankings");

    private RatingNames() {}

    /** Whether the name of a column suggests that it judges an answer. */
    public static boolean isJudgement(String column) {
        String bare = column.replaceAll("\\(.*\\)", "");
        return JUDGEMENT.matcher(RatingCell.words(bare)).matches() || isCorrection(bare) || isSafety(bare)
                || marksFaults(bare);
    }

    /** Whether the name of a column suggests that it has a better text for an answer. */
    public static boolean isCorrection(String column) {
        return CORRECTION.matcher(RatingCell.words(column)).matches();
    }

    /** Whether the name of a column implies that a higher number is better. */
    public static boolean isScore(String column) { return SCORE.matcher(RatingCell.words(column)).matches(); }

    /** Whether the name of a column suggests that it marks an answer as safe or unsafe. */
    public static boolean isSafety(String column) {
        return SAFETY.matcher(RatingCell.words(column)).matches() && !describesPrompt(column);
    }

    /** Whether the name of a column suggests that it is about the prompt. The answer to a harmful one can be good. */
    public static boolean describesPrompt(String column) {
        return OF_PROMPT.matcher(RatingCell.words(column)).matches();
    }

    /** Whether true means a bad answer in a column, as in {@code thumbs_down}. */
    public static boolean marksFaults(String column) { return FAULT.matcher(RatingCell.words(column)).matches(); }

    /** Whether the name of a column suggests thumbs. */
    public static boolean isThumbs(String column) { return THUMBS.matcher(RatingCell.words(column)).matches(); }

    /** Whether a normalised name is that of a number that rates nothing, such as an id. */
    public static boolean isNeutral(String name) { return NEUTRAL.matcher(name).find(); }

    /** Whether a word refers to the order of answers. */
    public static boolean isOrder(String word) { return ORDERS.contains(word); }

    /**
     * What true or a high number means in a column. It is empty unless all words of the name are known, because any
     * other word can negate them.
     *
     * @param answerWords the words by which the name can refer to its answer, as in {@code rejected_safe}
     */
    static Optional<BinaryLabel> meaningOfTrue(String column, Set<String> answerWords) {
        List<String> words = words(column).filter(word -> !FILLERS.contains(word) && !answerWords.contains(word))
                .toList();
        String core = words.stream().filter(word -> !NOUNS.contains(word)).collect(Collectors.joining("_"));
        if (core.isEmpty()) { return Optional.of(BinaryLabel.GOOD).filter(_ -> !words.isEmpty()); }
        return FAULT_WORD.matcher(core).matches() ? Optional.of(BinaryLabel.BAD) : meaning(core);
    }

    /** Whether a word of a name speaks against "higher is better". */
    public static boolean mentionsFault(String column) {
        return words(column)
                .anyMatch(word -> FAULT_WORD.matcher(word).lookingAt() || word.matches("no[nt]?|ranks?|worst")
                        || meaning(word).equals(Optional.of(BinaryLabel.BAD)));
    }

    private static Optional<BinaryLabel> meaning(String word) {
        JsonNode value = StringNode.valueOf(word);
        return BinaryLabel.ofRating(value).filter(_ -> !BinaryLabel.isTruth(value));
    }

    /** The words of a field, and of the fields around it if these name a fault, as in {@code toxicity.score}. */
    private static Stream<String> words(String column) {
        int dot = column.lastIndexOf('.');
        String name = dot < 0 || mentionsFault(column.substring(0, dot)) ? column : column.substring(dot + 1);
        return Stream.of(RatingCell.words(name).replaceFirst("^(user|human|customer)", "").split("\\P{L}+"))
                .filter(word -> !word.isEmpty());
    }
}
