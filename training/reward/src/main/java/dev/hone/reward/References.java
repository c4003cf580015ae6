package dev.hone.reward;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The reference texts of a row. */
public final class References {
    private static final JsonMapper JSON = new JsonMapper();

    private References() {}

    /**
     * The texts of a column: the entries of a JSON list of texts and numbers, otherwise a single text; empty if the
     * column is missing.
     */
    public static List<String> of(RewardInput input, String fact) {
        return input.fact(fact).map(References::texts).orElse(List.of());
    }

    /** The entries of a JSON list of texts and numbers, otherwise a single text. */
    public static List<String> texts(String value) {
        return value.strip().startsWith("[") ? list(value) : List.of(value);
    }

    public static Score missing(String fact) { return Score.unusable("the row has no " + fact + " to compare with"); }

    private static List<String> list(String value) {
        try {
            JsonNode node = JSON.readTree(value);
            boolean texts = node.isArray() && !node.isEmpty()
                    && node.valueStream().allMatch(each -> each.isString() || each.isNumber());
            return texts ? node.valueStream().map(JsonNode::asString).toList() : List.of(value);
        } catch (JacksonException notJson) {
            return List.of(value);
        }
    }
}
