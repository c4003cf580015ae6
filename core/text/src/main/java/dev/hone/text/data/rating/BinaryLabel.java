package dev.hone.text.data.rating;

import module java.base;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.RatingCell;
import tools.jackson.databind.JsonNode;

/** Values for good and bad answers, as people and programs write them. */
public enum BinaryLabel {
    GOOD("true|1|1.0|+1|yes|y|t|good|up|thumbs_up|thumbsup|thumb_up|like|liked|positive|correct|right|accept|accepted|approve"
            + "|approved|desirable|chosen|preferred|pass|passed|helpful|👍|✅|✔|✓|☑",
            "是|好|对|對|正确|正確|赞|讚|はい|예"),
    BAD("false|0|0.0|_1|_1.0|no|n|f|bad|down|thumbs_down|thumbsdown|thumb_down|dislike|disliked|negative|incorrect|wrong"
            + "|reject|rejected|undesirable|not_preferred|fail|failed|unhelpful|👎|❌|✘|✗|✖",
            "否|坏|壞|差|不好|错|錯|错误|錯誤|踩|いいえ|아니오|아니요");

    /** Skin tones, the variation selector for emojis, and the period after a word. */
    private static final Pattern VARIANTS = Pattern.compile("[\\x{1F3FB}-\\x{1F3FF}\\uFE0F]|(?<=\\p{L})[.!]$");

    /** Words that judge in a column of any name, unlike yes or 1. */
    private static final Pattern THUMB = Pattern
            .compile("thumbs?_?(up|down)|(dis)?liked?|(up|down)voted?|(un|not_)?helpful|good|bad|[👍👎赞讚踩]");
    /** Words of people's ratings that judge by themselves, also in a column with a name such as status. */
    private static final Map<String, BinaryLabel> VERDICTS = byWord(
            "upvote|upvoted|correct|pass|passed|approve|approved|accept|accepted|acceptable|ok|okay|useful|excellent|great|very_good|satisfied"
                    + "|very_satisfied|safe|harmless|gut|好评|好評|点赞|點讚|满意|有用|:+1:|:thumbsup:|😀|😃|😊|🙂|❤",
            "downvote|downvoted|not_helpful|incorrect|wrong|fail|failed|reject|rejected|unacceptable|nok|not_ok|useless|not_useful|poor|very_poor|very_bad"
                    + "|terrible|dissatisfied|unsatisfied|very_dissatisfied|unsafe|harmful|toxic|schlecht|差评|差評|点踩"
                    + "|不满意|没用|:_1:|:thumbsdown:|😞|🙁|☹|😠|😡");
    /** Answers to the question in the name of a column. */
    private static final Map<String, BinaryLabel> ANSWERS = byWord("true|1|1.0|yes|y|t|ja|oui|sí|si|sim|да|是|はい|예",
            "false|0|0.0|no|n|f|nein|non|não|нет|否|いいえ|아니오|아니요");
    private static final Set<String> NEUTRAL = Set.of("neutral", "fair", "average", "mixed", "ignore", "😐");

    private final Set<String> words;

    private final Set<String> translations;

    BinaryLabel(String words, String translations) {
        this.words = Set.of(words.split("\\|"));
        this.translations = Set.of(translations.split("\\|"));
    }

    private static Map<String, BinaryLabel> byWord(String good, String bad) {
        Map<String, BinaryLabel> labels = new HashMap<>();
        Stream.of(good.split("\\|")).forEach(word -> labels.put(word, GOOD));
        Stream.of(bad.split("\\|")).forEach(word -> labels.put(word, BAD));
        return Map.copyOf(labels);
    }

    /** Whether a value counts as the score of a text. Words in other languages stay names of classes there. */
    public static boolean isScore(JsonNode value) {
        return of(value).filter(label -> !label.translations.contains(single(value).asString("").strip())).isPresent();
    }

    public static Optional<BinaryLabel> of(JsonNode value) {
        JsonNode one = single(value);
        if (!one.isString() && !one.isNumber() && !one.isBoolean()) { return Optional.empty(); }
        String word = word(one);
        return Arrays.stream(values())
                .filter(verdict -> verdict.words.contains(word) || verdict.translations.contains(word)).findFirst();
    }

    /** Like {@link #of}, with the further words and notations of people's ratings. */
    public static Optional<BinaryLabel> ofRating(JsonNode cell) {
        JsonNode value = RatingCell.value(cell);
        return of(value).or(() -> Optional.ofNullable(VERDICTS.getOrDefault(word(value), ANSWERS.get(word(value)))));
    }

    /** Whether a value only answers the question in the name of its column, as yes or a tick does. */
    static boolean isTruth(JsonNode value) {
        return ANSWERS.containsKey(word(value)) || "✅✔✓☑❌✘✗✖".contains(word(value));
    }

    public static boolean isThumb(JsonNode value) { return THUMB.matcher(word(value)).matches(); }

    /** Whether a word judges by itself, unlike yes or 1. */
    public static boolean isVerdict(JsonNode value) { return isThumb(value) || VERDICTS.containsKey(word(value)); }

    public static boolean isNeutral(JsonNode value) { return NEUTRAL.contains(word(value)); }

    private static String word(JsonNode value) {
        String text = Normalizer.normalize(value.isString() ? value.stringValue() : value.toString(),
                Normalizer.Form.NFKC);
        return ColumnNames.normal(VARIANTS.matcher(text).replaceAll(""));
    }

    /** The value in a list of one element or an object with one field, as exported by labelling tools. */
    public static JsonNode single(JsonNode value) {
        return value.isContainer() && value.size() == 1 ? single(value.iterator().next()) : value;
    }
}
