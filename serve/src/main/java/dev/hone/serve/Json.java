package dev.hone.serve;

import module java.base;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.NullNode;

/** Reads and writes JSON for requests and responses. Parsing is strict, and the nesting depth is limited. */
public final class Json {
    /** Maximum nesting depth of objects and lists. */
    public static final int DEPTH = 100;

    public static final JsonMapper MAPPER = JsonMapper
            .builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(DEPTH)
                            .maxStringLength(Integer.MAX_VALUE).build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .build();

    private Json() {}

    public static String text(Object value) { return MAPPER.writeValueAsString(value); }

    /** Converts an empty optional to JSON's {@code null}. */
    public static Object orNull(Optional<?> value) {
        return value.<Object>map(any -> any).orElse(NullNode.instance);
    }

    /** Creates an object from alternating keys and values, in this order. */
    public static Map<String, Object> object(Object... keysAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }

    /** Converts JSON to String, Number, Boolean, List and Map. Omits keys with null values. */
    public static Object plain(JsonNode node) {
        if (node.isObject()) {
            Map<String, Object> map = new LinkedHashMap<>();
            node.properties().stream().filter(entry -> !entry.getValue().isNull())
                    .forEach(entry -> map.put(entry.getKey(), plain(entry.getValue())));
            return map;
        }
        return node.isArray()
                ? node.valueStream().filter(each -> !each.isNull()).map(Json::plain).toList()
                : MAPPER.convertValue(node, Object.class);
    }
}
