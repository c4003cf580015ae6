package dev.hone.rollout.chat;

import module java.base;
import tools.jackson.databind.JsonNode;

/** Restricts a reply to certain texts. A reply that reaches its length limit is only the beginning of such a text. */
public sealed interface TextFormat {
    /** The format of a typed answer: the bare text for a schema that only lists strings, otherwise JSON. */
    static TextFormat ofAnswer(JsonNode schema) {
        return schema.path("enum").isArray() && schema.get("enum").valueStream().allMatch(JsonNode::isString)
                ? new Choice(schema.get("enum").valueStream().map(JsonNode::asString).toList())
                : new Json(schema);
    }

    /** JSON that is valid for a schema. */
    record Json(JsonNode schema) implements TextFormat {}

    /** A text that a regular expression matches as a whole. */
    record Regex(String pattern) implements TextFormat {}

    /** One of these texts. */
    record Choice(List<String> texts) implements TextFormat {
        public Choice { texts = List.copyOf(texts); }
    }

    /** A text of a grammar in GBNF, the notation of llama.cpp. */
    record Gbnf(String rules) implements TextFormat {}
}
