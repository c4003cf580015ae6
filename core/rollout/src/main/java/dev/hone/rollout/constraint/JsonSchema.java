package dev.hone.rollout.constraint;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a JSON schema to a grammar that matches only valid JSON for this schema. Properties appear in the order of
 * the schema, and undeclared properties are not allowed. Keywords that a grammar cannot guarantee are rejected with
 * their location.
 *
 * @see <a href="https://json-schema.org/draft/2020-12">JSON Schema 2020-12</a>
 */
public final class JsonSchema {
    /** Any JSON object. */
    public static final Grammar OBJECT = JsonGrammar.OBJECT;

    private static final int DEPTH = 200;
    private static final Set<String> REFUSED = Set.of("not", "if", "then", "else", "dependentRequired",
            "dependentSchemas", "dependencies", "patternProperties", "propertyNames", "contains", "multipleOf",
            "unevaluatedProperties", "unevaluatedItems", "$dynamicRef", "$recursiveRef");
    /** Keywords whose strictest value applies if schemas are combined; true if the largest value is the strictest. */
    private static final Map<String, Boolean> BOUNDS = Map.ofEntries(Map.entry("minimum", true),
            Map.entry("maximum", false),
            Map.entry("exclusiveMinimum", true), Map.entry("exclusiveMaximum", false), Map.entry("minLength", true),
            Map.entry("maxLength", false), Map.entry("minItems", true), Map.entry("maxItems", false),
            Map.entry("minProperties", true), Map.entry("maxProperties", false));
    private static final Set<String> NOTES = Set.of("title", "description", "default", "examples", "$schema", "$id",
            "$comment", "deprecated", "readOnly", "writeOnly", "$defs", "definitions");
    private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(\\.\\d{1,9})?(Z|[+-]([01]\\d|2[0-3]):[0-5]\\d)";
    private static final String LEAP = "(\\d\\d(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)";
    private static final String DATE = "(\\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|"
            + LEAP + "-02-29)";
    private static final Map<String, String> FORMATS = Map.of("date", DATE, "time", TIME, "date-time",
            DATE + "T" + TIME, "uuid", "[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}", "ipv4",
            "((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)\\.){3}(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)", "email",
            "[A-Za-z0-9_+-]{1,32}(\\.[A-Za-z0-9_+-]{1,32}){0,4}@[A-Za-z0-9]{1,32}(-[A-Za-z0-9]{1,32}){0,4}(\\.[A-Za-z]{2,16}){1,4}");

    private final JsonNode root;
    private final Map<String, Grammar> references = new HashMap<>();
    private int depth;

    private JsonSchema(JsonNode root) { this.root = root; }

    /** @throws IllegalArgumentException with the location in the schema, if it is invalid or not supported */
    public static Grammar grammar(JsonNode schema) { return new JsonSchema(schema).read(schema, "#"); }

    private static IllegalArgumentException refused(String path, String message) {
        return new IllegalArgumentException(path + " " + message);
    }

    private Grammar read(JsonNode schema, String path) {
        if (schema.isBoolean()) { return schema.booleanValue() ? JsonGrammar.ANY_VALUE : Grammar.choice(); }
        if (!schema.isObject()) { throw refused(path, "is " + schema + ", expected a schema: an object or true"); }
        if (++depth > DEPTH) { throw refused(path, "nests more than " + DEPTH + " schemas"); }
        try {
            return read(schema.asObject(), path);
        } finally {
            depth--;
        }
    }

    private Grammar read(ObjectNode schema, String path) {
        for (String keyword : REFUSED) {
            if (schema.has(keyword)) {
                throw refused(path, "has " + keyword + ", which cannot be enforced during generation: remove it and"
                        + " validate the answer afterwards");
            }
        }
        if (schema.path("uniqueItems").asBoolean(false)) {
            throw refused(path,
                    "has uniqueItems, which cannot be enforced during generation: remove it and validate the answer"
                            + " afterwards");
        }
        if (schema.has("$ref")) { return reference(schema, path); }
        if (schema.has("allOf")) {
            ObjectNode whole = without(schema, "allOf");
            for (JsonNode part : schema.get("allOf")) { whole = merged(whole, resolved(part, path), path); }
            return read(whole, path);
        }
        for (String keyword : List.of("anyOf", "oneOf")) {
            if (schema.has(keyword)) {
                ObjectNode rest = without(schema, keyword);
                return ways(list(schema, keyword, path), path + "/" + keyword,
                        way -> isPlain(rest) ? way : merged(rest, resolved(way, path), path));
            }
        }
        if (schema.path("nullable").asBoolean(false)) {
            return Grammar.choice(read(without(schema, "nullable"), path), JsonGrammar.NULL);
        }
        if (schema.has("const")) { return constant(schema.get("const")); }
        if (schema.has("enum")) {
            List<JsonNode> values = list(schema, "enum", path);
            return Grammar.choice(values.stream().filter(value -> !schema.has("type") || types(schema, path).stream()
                    .anyMatch(type -> isOf(type, value))).map(JsonSchema::constant).toList());
        }
        return Grammar.choice(types(schema, path).stream().map(type -> ofType(type, schema, path)).toList());
    }

    private Grammar ways(List<JsonNode> ways, String path, UnaryOperator<JsonNode> whole) {
        return Grammar.choice(IntStream.range(0, ways.size())
                .mapToObj(i -> read(whole.apply(ways.get(i)), path + "/" + i)).toList());
    }

    private static List<JsonNode> list(ObjectNode schema, String keyword, String path) {
        JsonNode list = schema.get(keyword);
        if (!list.isArray()) { throw refused(path + "/" + keyword, "is " + list + ", expected a list"); }
        return list.valueStream().toList();
    }

    private static Grammar constant(JsonNode value) {
        return Grammar.text(JsonMapper.shared().writeValueAsString(value));
    }

    private Grammar reference(ObjectNode schema, String path) {
        ObjectNode rest = without(schema, "$ref");
        if (!isPlain(rest)) { return read(merged(rest, resolved(schema, path), path), path); }
        String name = schema.get("$ref").asString("");
        Grammar known = references.get(name);
        if (known != null) { return known; }
        Grammar.Reference made = new Grammar.Reference();
        references.put(name, made);
        return made.to(read(target(name, path), name));
    }

    private JsonNode target(String name, String path) {
        if (!name.equals("#") && !name.startsWith("#/")) {
            throw refused(path, "refers to " + name + ", expected a location in the same schema, such as #/$defs/name");
        }
        JsonNode target = root.at(name.substring(1).replace("%25", "%"));
        if (target.isMissingNode()) { throw refused(path, "refers to " + name + ", which the schema does not have"); }
        return target;
    }

    /** Replaces the reference of a schema by its target. References in nested schemas are not replaced. */
    private ObjectNode resolved(JsonNode schema, String path) {
        JsonNode found = schema;
        for (int steps = 0; found.has("$ref"); steps++) {
            if (steps > DEPTH) { throw refused(path, "refers to itself"); }
            ObjectNode rest = without(found.asObject(), "$ref");
            JsonNode target = target(found.get("$ref").asString(""), path);
            found = isPlain(rest) ? target : merged(rest, resolved(target, path), path);
        }
        if (!found.isObject()) { throw refused(path, "combines " + found + ", expected schemas that are objects"); }
        return found.asObject();
    }

    private static boolean isPlain(ObjectNode schema) { return NOTES.containsAll(schema.propertyNames()); }

    private static ObjectNode without(ObjectNode schema, String keyword) {
        ObjectNode rest = schema.deepCopy();
        rest.remove(keyword);
        return rest;
    }

    /** A schema that combines the requirements of both schemas. */
    private static ObjectNode merged(ObjectNode one, ObjectNode other, String path) {
        ObjectNode both = one.deepCopy();
        requireOpen(one, other, path);
        requireOpen(other, one, path);
        for (Map.Entry<String, JsonNode> entry : other.properties()) {
            String keyword = entry.getKey();
            JsonNode incoming = entry.getValue();
            JsonNode existing = both.get(keyword);
            if (existing == null || NOTES.contains(keyword) || existing.equals(incoming)) {
                both.set(keyword, incoming);
            } else if (BOUNDS.containsKey(keyword)) {
                boolean larger = incoming.asDouble() > existing.asDouble();
                both.set(keyword, larger == Boolean.TRUE.equals(BOUNDS.get(keyword)) ? incoming : existing);
            } else if (keyword.equals("required")) {
                Set<JsonNode> names = new LinkedHashSet<>(existing.valueStream().toList());
                incoming.forEach(names::add);
                both.putArray(keyword).addAll(names);
            } else if (keyword.equals("properties")) {
                ObjectNode properties = both.putObject(keyword).setAll(existing.asObject());
                incoming.properties()
                        .forEach(property -> properties.set(property.getKey(), properties.has(property.getKey())
                                ? JsonNodeFactory.instance.objectNode().set("allOf",
                                        JsonNodeFactory.instance.arrayNode()
                                                .add(properties.get(property.getKey())).add(property.getValue()))
                                : property.getValue()));
            } else if (keyword.equals("additionalProperties")) {
                both.put(keyword, false);
            } else {
                throw refused(path,
                        "combines two values of " + keyword + ", " + existing + " and " + incoming
                                + ": write one schema");
            }
        }
        return both;
    }

    /** Rejects two schemas if one forbids a property that the other one declares. */
    private static void requireOpen(ObjectNode closed, ObjectNode other, String path) {
        if (!closed.path("additionalProperties").asBoolean(true)) {
            other.path("properties").propertyNames().stream().filter(name -> !closed.path("properties").has(name))
                    .findFirst().ifPresent(name -> {
                        throw refused(path, "combines a schema with the property " + name
                                + " and one that forbids it by additionalProperties");
                    });
        }
    }

    private static List<String> types(ObjectNode schema, String path) {
        JsonNode type = schema.path("type");
        List<String> all = List.of("object", "array", "string", "number", "boolean", "null");
        List<String> found = type.isMissingNode()
                ? Stream.of(Map.entry("properties", "object"), Map.entry("required", "object"),
                        Map.entry("additionalProperties", "object"), Map.entry("items", "array"),
                        Map.entry("prefixItems", "array"), Map.entry("pattern", "string"),
                        Map.entry("minLength", "string"),
                        Map.entry("maxLength", "string"), Map.entry("minimum", "number"),
                        Map.entry("maximum", "number"))
                        .filter(each -> schema.has(each.getKey())).map(Map.Entry::getValue).limit(1).toList()
                : type.isArray()
                        ? type.valueStream().map(each -> each.asString("")).toList()
                        : List.of(type.asString(""));
        for (String name : found) {
            if (!all.contains(name) && !name.equals("integer")) {
                throw refused(path + "/type", "is " + type + ", expected " + String.join(", ", all) + " or integer");
            }
        }
        return found.isEmpty() ? all : found;
    }

    private static boolean isOf(String type, JsonNode value) {
        return switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isString();
            case "boolean" -> value.isBoolean();
            case "null" -> value.isNull();
            case "integer" -> value.isNumber() && value.doubleValue() == Math.rint(value.doubleValue());
            default -> value.isNumber();
        };
    }

    private Grammar ofType(String type, ObjectNode schema, String path) {
        return switch (type) {
            case "object" -> object(schema, path);
            case "array" -> array(schema, path);
            case "string" -> string(schema, path);
            case "boolean" -> JsonGrammar.BOOLEAN;
            case "null" -> JsonGrammar.NULL;
            default -> number(schema, type.equals("integer"), path);
        };
    }

    private static int count(ObjectNode schema, String keyword, int otherwise, String path) {
        if (!schema.has(keyword)) { return otherwise; }
        JsonNode value = schema.get(keyword);
        boolean whole = value.isNumber() && value.doubleValue() == Math.rint(value.doubleValue());
        if (!whole || value.doubleValue() < 0 || value.doubleValue() > Integer.MAX_VALUE) {
            throw refused(path + "/" + keyword, "is " + value + ", expected a whole number of at least 0");
        }
        return value.asInt();
    }

    private static Grammar number(ObjectNode schema, boolean integer, String path) {
        boolean above = schema.path("exclusiveMinimum").isNumber()
                && schema.path("exclusiveMinimum").asDouble() >= schema.path("minimum")
                        .asDouble(Double.NEGATIVE_INFINITY);
        boolean below = schema.path("exclusiveMaximum").isNumber()
                && schema.path("exclusiveMaximum").asDouble() <= schema.path("maximum")
                        .asDouble(Double.POSITIVE_INFINITY);
        Optional<BigDecimal> least = bound(schema, above ? "exclusiveMinimum" : "minimum", path);
        Optional<BigDecimal> most = bound(schema, below ? "exclusiveMaximum" : "maximum", path);
        return least.isEmpty() && most.isEmpty()
                ? integer ? JsonGrammar.INTEGER : JsonGrammar.NUMBER
                : NumberInRange.of(integer, least, above || schema.path("exclusiveMinimum").asBoolean(false), most,
                        below || schema.path("exclusiveMaximum").asBoolean(false));
    }

    private static Optional<BigDecimal> bound(ObjectNode schema, String keyword, String path) {
        if (!schema.has(keyword)) { return Optional.empty(); }
        JsonNode value = schema.get(keyword);
        if (!value.isNumber() || Math.abs(value.doubleValue()) > 1e300) {
            throw refused(path + "/" + keyword, "is " + value + ", expected a number");
        }
        return Optional.of(value.decimalValue()).filter(number -> number.abs().compareTo(new BigDecimal("1e18")) < 0);
    }

    private static Grammar string(ObjectNode schema, String path) {
        int least = count(schema, "minLength", 0, path);
        int most = count(schema, "maxLength", Grammar.ANY, path);
        Optional<String> pattern = Optional.ofNullable(schema.get("pattern")).map(node -> node.asString(""))
                .or(() -> Optional.ofNullable(FORMATS.get(schema.path("format").asString("")))
                        .map(form -> "^(" + form + ")$"));
        if (pattern.isEmpty()) { return JsonGrammar.string(Grammar.repeat(JsonGrammar.CHARACTER, least, most)); }
        if (least > 0 || most != Grammar.ANY) {
            throw refused(path,
                    "has both a length limit and a pattern or format, but only one can be enforced: express the length"
                            + " in a pattern");
        }
        try {
            return JsonGrammar.string(RegexGrammar.of(pattern.get()));
        } catch (IllegalArgumentException mistake) {
            throw refused(path + "/pattern", "cannot be enforced: " + mistake.getMessage());
        }
    }

    private Grammar array(ObjectNode schema, String path) {
        List<JsonNode> first = schema.has("prefixItems") ? list(schema, "prefixItems", path) : List.of();
        Grammar item = schema.has("items") ? read(schema.get("items"), path + "/items") : JsonGrammar.ANY_VALUE;
        int least = count(schema, "minItems", first.size(), path);
        int most = count(schema, "maxItems", Grammar.ANY, path);
        return JsonGrammar.list(IntStream.range(0, first.size())
                .mapToObj(i -> read(first.get(i), path + "/prefixItems/" + i)).toList(), item, least, most);
    }

    private Grammar object(ObjectNode schema, String path) {
        JsonNode properties = schema.path("properties");
        if (schema.has("properties") && !properties.isObject()) {
            throw refused(path + "/properties", "is " + properties + ", expected an object of schemas");
        }
        JsonNode more = schema.path("additionalProperties");
        Set<String> required = schema.path("required").valueStream().map(name -> name.asString(""))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        SequencedSet<String> names = new LinkedHashSet<>(
                properties.isObject() ? properties.propertyNames() : List.of());
        names.addAll(required);
        int least = count(schema, "minProperties", 0, path);
        int most = count(schema, "maxProperties", Grammar.ANY, path);
        if (names.isEmpty()) {
            boolean closed = more.isBoolean() && !more.booleanValue()
                    || schema.has("properties") && !schema.has("additionalProperties");
            Grammar value = more.isObject() ? read(more, path + "/additionalProperties") : JsonGrammar.ANY_VALUE;
            Grammar some = closed ? Grammar.choice() : JsonGrammar.members(JsonGrammar.STRING, value, least, most);
            return JsonGrammar.object(least == 0 ? Grammar.EMPTY : Grammar.choice(), some);
        }
        if (least > required.size() || most != Grammar.ANY && most < names.size()) {
            throw refused(path,
                    "limits the number of its properties, which cannot be enforced together with named properties: make"
                            + " them required");
        }
        Grammar first = Grammar.EMPTY; // the rest if there is no member yet
        Grammar next = Grammar.EMPTY; // the rest after a member
        for (String name : names.reversed()) {
            JsonNode value = properties.path(name);
            Grammar member = JsonGrammar.member(constant(JsonNodeFactory.instance.stringNode(name)),
                    value.isMissingNode()
                            ? more.isObject() ? read(more, path + "/additionalProperties") : JsonGrammar.ANY_VALUE
                            : read(value, path + "/properties/" + name));
            Grammar begun = Grammar.sequence(member, next);
            Grammar continued = Grammar.sequence(JsonGrammar.comma(), member, next);
            first = required.contains(name) ? begun : Grammar.choice(begun, first);
            next = required.contains(name) ? continued : Grammar.choice(continued, next);
        }
        return Grammar.sequence(Grammar.text("{"), JsonGrammar.SPACE, first, JsonGrammar.SPACE, Grammar.text("}"));
    }
}
