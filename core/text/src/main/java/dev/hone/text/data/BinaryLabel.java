package dev.hone.text.data;

import module java.base;
import tools.jackson.databind.JsonNode;

/** Values for good and bad answers, as people and programs write them. */
enum BinaryLabel {
    GOOD("true|1|1.0|+1|yes|y|t|good|up|thumbs_up|thumbsup|thumb_up|like|liked|positive|correct|right|accept|accepted|approve"
            + "|approved|desirable|chosen|preferred|pass|passed|helpful|👍|✅|✔|✓|☑"),
    BAD("false|0|0.0|_1|_1.0|no|n|f|bad|down|thumbs_down|thumbsdown|thumb_down|dislike|disliked|negative|incorrect|wrong"
            + "|reject|rejected|undesirable|not_preferred|fail|failed|unhelpful|👎|❌|✘|✗|✖");

    /** Skin tones, and the variation selector for emojis. */
    private static final Pattern VARIANTS = Pattern.compile("[\\x{1F3FB}-\\x{1F3FF}\\uFE0F]");

    private final Set<String> words;

    BinaryLabel(String words) { this.words = Set.of(words.split("\\|")); }

    static Optional<BinaryLabel> of(JsonNode value) {
        JsonNode one = single(value);
        if (!one.isString() && !one.isNumber() && !one.isBoolean()) { return Optional.empty(); }
        String word = Part.normal(VARIANTS.matcher(one.isString() ? one.stringValue() : one.toString()).replaceAll(""));
        return Arrays.stream(values()).filter(verdict -> verdict.words.contains(word)).findFirst();
    }

    /** The value in a list of one element or an object with one field, as exported by labelling tools. */
    static JsonNode single(JsonNode value) {
        return value.isContainer() && value.size() == 1 ? single(value.iterator().next()) : value;
    }
}
