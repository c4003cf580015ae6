package dev.hone.text.template;

import module java.base;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Gives types to values that are written without quotes. Templates write them as JSON or as Python prints them, so
 * {@code True} can be a truth value or a string.
 */
final class ArgumentTypes {
    private static final Pattern PYTHON = Pattern.compile("True|False|None|[\\[{].*", Pattern.DOTALL);
    private static final String STRING = "string";
    private static final int DEPTH = 8;

    private ArgumentTypes() {}

    /** The value that a text spells; the text itself if it spells none or a string. */
    static @Nullable Object untyped(String text) {
        String bare = text.strip();
        Optional<Literals.Value> value = Literals.JSON.read(bare, 0).filter(read -> read.end() == bare.length());
        if (value.isEmpty() && PYTHON.matcher(bare).matches()) {
            value = Literals.PYTHON.read(bare, 0).filter(read -> read.end() == bare.length());
        }
        return value.isEmpty() || value.get().value() instanceof String ? text : value.get().value();
    }

    /**
     * The value of an argument. If its schema allows strings, the text stays a string unless it spells a value of
     * another allowed type.
     *
     * @param parameters the schema of all arguments
     */
    static @Nullable Object typed(String text, JsonNode parameters, String name) {
        JsonNode schema = parameters.path("properties").path(name);
        Set<String> types = new HashSet<>();
        collect(schema.isMissingNode() ? parameters.path("additionalProperties") : schema, parameters, types, DEPTH);
        if (!types.contains(STRING)) { return untyped(text); }
        if (types.size() == 1 || !text.equals(text.strip())) { return text; }
        Object value = untyped(text);
        boolean allowed = switch (value) {
            case null -> types.contains("null");
            case Boolean _ -> types.contains("boolean");
            case Double _ -> types.contains("number");
            case Number _ -> types.contains("number") || types.contains("integer");
            case List<?> _ -> types.contains("array");
            default -> types.contains("object");
        };
        return allowed ? value : text;
    }

    private static void collect(JsonNode schema, JsonNode root, Set<String> types, int depth) {
        if (depth == 0 || !schema.isObject()) { return; }
        JsonNode type = schema.path("type");
        (type.isArray() ? type.valueStream() : Stream.of(type)).filter(JsonNode::isString)
                .map(each -> each.stringValue().toLowerCase(Locale.ROOT))
                .forEach(each -> types.add(each.matches("str\\b.*|text") ? STRING : each)); // data sets use Python's names
        if (schema.path("nullable").booleanValue(false)) { types.add("null"); }
        if (type.isMissingNode()) {
            Stream.concat(schema.path("enum").valueStream(), schema.optional("const").stream())
                    .forEach(value -> types.add(value.getNodeType().name().toLowerCase(Locale.ROOT)));
        }
        for (String keyword : List.of("anyOf", "oneOf", "allOf")) {
            for (JsonNode choice : schema.path(keyword)) { collect(choice, root, types, depth - 1); }
        }
        String reference = schema.path("$ref").stringValue("");
        if (reference.startsWith("#/")) { collect(root.at(reference.substring(1)), root, types, depth - 1); }
    }
}
