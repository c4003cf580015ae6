package dev.hone.reward.rule;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.reward.InterruptibleText;
import tools.jackson.databind.JsonNode;

/**
 * Checks JSON against a subset of JSON Schema (2020-12). Unsupported keywords are rejected when the schema is read.
 * Numbers are compared by value.
 */
record SchemaCheck(JsonNode schema) {
    private static final Set<String> KEYWORDS = Set.of("type", "enum", "const", "properties", "required",
            "additionalProperties", "minProperties", "maxProperties", "items", "minItems", "maxItems", "uniqueItems",
            "minLength", "maxLength", "pattern", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "anyOf",
            "allOf");
    /** Keywords without an effect on validation. */
    private static final Set<String> NOTES = Set.of("$schema", "$id", "$comment", "title", "description", "default",
            "examples");
    private static final Set<String> TYPES = Set.of("object", "array", "string", "number", "integer", "boolean",
            "null");

    /** @throws ConfigException with all unknown keywords and invalid values */
    static SchemaCheck of(JsonNode schema, String where) {
        List<Problem> problems = new ArrayList<>();
        check(schema, "schema", where, problems);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return new SchemaCheck(schema);
    }

    private static void check(JsonNode schema, String at, String where, List<Problem> problems) {
        if (schema.isBoolean()) { return; }
        if (!schema.isObject()) {
            problems.add(new Problem(at, schema.getNodeType().toString().toLowerCase(Locale.ROOT),
                    "an object with keywords, or true or false", where, ""));
            return;
        }
        for (Map.Entry<String, JsonNode> entry : schema.properties()) {
            String key = entry.getKey();
            String inside = at + "." + key;
            if (!KEYWORDS.contains(key) && !NOTES.contains(key)) {
                problems.add(new Problem(inside, "an unknown keyword",
                        "one of " + String.join(", ", KEYWORDS.stream().sorted().toList()), where, "Remove it."));
            } else if (!fits(key, entry.getValue())) {
                problems.add(new Problem(inside, entry.getValue().toString(), "a valid value for " + key,
                        where, ""));
            } else {
                inner(key, entry.getValue(), inside, where, problems);
            }
        }
    }

    private static void inner(String key, JsonNode value, String at, String where, List<Problem> problems) {
        switch (key) {
            case "properties" -> value.properties()
                    .forEach(each -> check(each.getValue(), at + "." + each.getKey(), where, problems));
            case "items", "additionalProperties" -> check(value, at, where, problems);
            case "anyOf", "allOf" -> value.forEach(each -> check(each, at, where, problems));
            default -> {
            }
        }
    }

    private static boolean fits(String key, JsonNode value) {
        return switch (key) {
            case "type" -> value.isArray() ? !value.isEmpty() && all(value, SchemaCheck::isType) : isType(value);
            case "enum" -> value.isArray();
            case "anyOf", "allOf" -> value.isArray() && !value.isEmpty();
            case "properties" -> value.isObject();
            case "required" -> value.isArray() && all(value, JsonNode::isString);
            case "pattern" -> value.isString() && isPattern(value.stringValue());
            case "uniqueItems" -> value.isBoolean();
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum" -> value.isNumber();
            case "minItems", "maxItems", "minLength", "maxLength", "minProperties", "maxProperties" ->
                value.isInt() && value.intValue() >= 0;
            default -> true;
        };
    }

    private static boolean isType(JsonNode value) { return value.isString() && TYPES.contains(value.stringValue()); }

    private static boolean isPattern(String text) {
        try {
            Pattern.compile(text);
            return true;
        } catch (PatternSyntaxException e) {
            return false;
        }
    }

    private static boolean all(JsonNode list, Predicate<JsonNode> test) { return list.valueStream().allMatch(test); }

    boolean accepts(JsonNode value) { return accepts(schema, value); }

    private static boolean accepts(JsonNode schema, JsonNode value) {
        if (schema.isBoolean()) { return schema.booleanValue(); }
        return schema.properties().stream().allMatch(rule -> accepts(schema, rule.getKey(), rule.getValue(), value));
    }

    /** Whether a value satisfies a keyword. Keywords for other types of values have no effect. */
    private static boolean accepts(JsonNode schema, String key, JsonNode rule, JsonNode value) {
        return switch (key) {
            case "type" ->
                rule.isArray() ? any(rule, type -> isOf(type.stringValue(), value)) : isOf(rule.stringValue(), value);
            case "enum" -> any(rule, each -> equal(each, value));
            case "const" -> equal(rule, value);
            case "anyOf" -> any(rule, each -> accepts(each, value));
            case "allOf" -> all(rule, each -> accepts(each, value));
            case "properties" -> rule.properties().stream().allMatch(
                    each -> !value.has(each.getKey()) || accepts(each.getValue(), value.path(each.getKey())));
            case "required" -> !value.isObject() || all(rule, name -> value.has(name.stringValue()));
            case "additionalProperties" -> !value.isObject() || value.properties().stream()
                    .filter(each -> !schema.path("properties").has(each.getKey()))
                    .allMatch(each -> accepts(rule, each.getValue()));
            case "minProperties" -> !value.isObject() || value.size() >= rule.intValue();
            case "maxProperties" -> !value.isObject() || value.size() <= rule.intValue();
            case "items" -> !value.isArray() || all(value, each -> accepts(rule, each));
            case "minItems" -> !value.isArray() || value.size() >= rule.intValue();
            case "maxItems" -> !value.isArray() || value.size() <= rule.intValue();
            case "uniqueItems" -> !value.isArray() || !rule.booleanValue() || unique(value);
            case "minLength" -> !value.isString() || length(value) >= rule.intValue();
            case "maxLength" -> !value.isString() || length(value) <= rule.intValue();
            case "pattern" -> !value.isString() || Pattern.compile(rule.stringValue())
                    .matcher(new InterruptibleText(value.stringValue())).find();
            case "minimum" -> !value.isNumber() || order(value, rule) >= 0;
            case "maximum" -> !value.isNumber() || order(value, rule) <= 0;
            case "exclusiveMinimum" -> !value.isNumber() || order(value, rule) > 0;
            case "exclusiveMaximum" -> !value.isNumber() || order(value, rule) < 0;
            default -> true;
        };
    }

    private static boolean any(JsonNode list, Predicate<JsonNode> test) { return !all(list, test.negate()); }

    private static long length(JsonNode text) { return text.stringValue().codePoints().count(); }

    private static int order(JsonNode one, JsonNode other) {
        return one.decimalValue().compareTo(other.decimalValue());
    }

    private static boolean isOf(String type, JsonNode value) {
        return switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isString();
            case "number" -> value.isNumber();
            case "integer" -> value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= 0;
            case "boolean" -> value.isBoolean();
            default -> value.isNull();
        };
    }

    private static boolean unique(JsonNode list) {
        for (int i = 0; i < list.size(); i++) {
            for (int j = 0; j < i; j++) { if (equal(list.get(i), list.get(j))) { return false; } }
        }
        return true;
    }

    private static boolean equal(JsonNode one, JsonNode other) {
        return one.equals((a, b) -> a.isNumber() && b.isNumber() ? order(a, b) : a.equals(b) ? 0 : 1, other);
    }
}
