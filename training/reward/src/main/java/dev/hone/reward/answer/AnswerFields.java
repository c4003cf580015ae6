package dev.hone.reward.answer;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Splits an answer into fields, so that two answers can be compared regardless of spacing and the order of properties. */
public final class AnswerFields {
    /** The name of the only field of an answer that is not a JSON object, such as a class. */
    public static final String WHOLE = "answer";

    private static final JsonMapper JSON = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

    private AnswerFields() {}

    /** The values by their paths, such as {@code address.city}. A list is one value, and null is no value. */
    public static Map<String, String> of(String answer) {
        String text = answer.strip();
        if (!text.startsWith("{") && !text.startsWith("[")) { return Map.of(WHOLE, text); }
        try {
            if (text.startsWith("[")) { return Map.of(WHOLE, canonical(JSON.readTree(text))); }
            Map<String, String> fields = new LinkedHashMap<>();
            add(JSON.readTree(text), "", fields);
            return fields;
        } catch (JacksonException | NumberFormatException notJson) {
            return Map.of(WHOLE, text);
        }
    }

    private static void add(JsonNode object, String prefix, Map<String, String> fields) {
        object.forEachEntry((name, value) -> {
            if (value.isObject() && !value.isEmpty()) {
                add(value, prefix + name + ".", fields);
            } else if (!value.isNull()) { fields.put(prefix + name, canonical(value)); }
        });
    }

    private static String canonical(JsonNode value) {
        if (value.isNumber()) {
            BigDecimal number = value.decimalValue().stripTrailingZeros();
            return Math.abs((long) number.scale()) < 20 ? number.toPlainString() : number.toString();
        }
        if (value.isArray()) { return value.valueStream().map(AnswerFields::canonical).toList().toString(); }
        if (!value.isObject()) { return value.toString(); }
        Map<String, String> sorted = new TreeMap<>();
        add(value, "", sorted);
        return sorted.toString();
    }

    /** The share of equal fields among those that one of the answers has. It is 1 only for equal answers. */
    public static double agreement(String expected, String answer) {
        Map<String, String> wanted = of(expected);
        Map<String, String> found = of(answer);
        return Stream.concat(wanted.keySet().stream(), found.keySet().stream()).distinct()
                .mapToInt(name -> Objects.equals(wanted.get(name), found.get(name)) ? 1 : 0).average().orElse(1);
    }
}
