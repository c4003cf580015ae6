package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.config.io.JsonNodes;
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
    /** The keyword that lets the optional properties of an object appear at any place. */
    static final String ANY_ORDER = "x-any-order";

    private static final int DEPTH = 200;
    private static final Set<String> REFUSED = Set.of("not", "if", "then", "else", "dependentRequired",
            "dependentSchemas", "dependencies", "contains", "unevaluatedProperties", "unevaluatedItems",
            "$dynamicRef", "$recursiveRef");
    /** Keywords whose strictest value applies if schemas are combined; true if the largest value is the strictest. */
    private static final Map<String, Boolean> BOUNDS = Map.ofEntries(Map.entry("minimum", true),
            Map.entry("maximum", false),
            Map.entry("exclusiveMinimum", true), Map.entry("exclusiveMaximum", false), Map.entry("minLength", true),
            Map.entry("maxLength", false), Map.entry("minItems", true), Map.entry("maxItems", false),
            Map.entry("minProperties", true), Map.entry("maxProperties", false));
    /** Keywords that restrict values, without those of the two tables above. All other keywords are notes. */
    private static final Set<String> RESTRICTIONS = Set.of("$ref", "allOf", "anyOf", "oneOf", "nullable", "const",
            "enum", "type", "multipleOf", "pattern", "format", "items", "prefixItems", "additionalItems", "uniqueItems",
            "properties", "required", "additionalProperties", "patternProperties", "propertyNames");
    private static final List<String> COMBINATIONS = List.of("$ref", "allOf", "anyOf", "oneOf");
    private static final int MOST_SCHEMAS = 50_000;

    private final JsonNode root;
    private final boolean sorted;
    /** The grammars of schemas that can contain themselves. */
    private final Map<JsonNode, Grammar> combined = new HashMap<>();
    private int count;
    private int depth;

    private JsonSchema(JsonNode root, boolean sorted) {
        this.root = root;
        this.sorted = sorted;
    }

    /** @throws IllegalArgumentException with the location in the schema, if it is invalid or not supported */
    public static Grammar grammar(JsonNode schema) { return new JsonSchema(schema, false).read(schema, "#"); }

    /** Like {@link #grammar}, but properties appear in the order of their names. */
    static Grammar sorted(JsonNode schema) { return new JsonSchema(schema, true).read(schema, "#"); }

    private static IllegalArgumentException refused(String path, String message) {
        return new IllegalArgumentException(path + " " + message);
    }

    private Grammar read(JsonNode schema, String path) {
        if (schema.isBoolean()) { return schema.booleanValue() ? JsonGrammar.ANY_VALUE : Grammar.choice(); }
        if (!schema.isObject()) { throw refused(path, "is " + schema + ", expected a schema: an object or true"); }
        if (++depth > DEPTH) { throw refused(path, "nests more than " + DEPTH + " schemas"); }
        if (++count > MOST_SCHEMAS) { throw refused("#", "expands to more than " + MOST_SCHEMAS + " schemas"); }
        try {
            if (COMBINATIONS.stream().noneMatch(schema::has)) { return expand(JsonNodes.object(schema), path); }
            Grammar.Reference made = new Grammar.Reference();
            Grammar known = combined.putIfAbsent(schema, made);
            return known != null ? known : made.to(expand(JsonNodes.object(schema), path));
        } finally {
            depth--;
        }
    }

    private Grammar expand(ObjectNode schema, String path) {
        if (schema.has("not") && schema.get("not").isObject() && isPlain(JsonNodes.object(schema.get("not")))) {
            return Grammar.choice(); // zod writes this for a missing value
        }
        for (String keyword : REFUSED) {
            if (schema.has(keyword) && !isMet(keyword, schema)) {
                throw refused(path, "has " + keyword + ", which cannot be enforced during generation: remove it and"
                        + " validate the answer afterwards");
            }
        }
        if (schema.path("nullable").asBoolean(false)) {
            return Grammar.choice(read(without(schema, "nullable"), path), JsonGrammar.NULL);
        }
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asString("");
            return read(isPlain(without(schema, "$ref")) ? target(name, path) : resolved(schema, path), name);
        }
        if (schema.has("allOf")) {
            ObjectNode whole = without(schema, "allOf");
            for (JsonNode part : list(schema, "allOf", path)) { whole = merged(whole, resolved(part, path), path); }
            return read(whole, path);
        }
        for (String keyword : List.of("anyOf", "oneOf")) {
            if (schema.has(keyword)) {
                ObjectNode rest = without(schema, keyword);
                return choice(list(schema, keyword, path), path + "/" + keyword,
                        alternative -> isPlain(rest) ? alternative : merged(rest, resolved(alternative, path), path));
            }
        }
        if (schema.has("const")) { return constant(schema.get("const")); }
        if (schema.has("enum")) {
            List<JsonNode> values = list(schema, "enum", path);
            return Grammar.choice(values.stream().filter(value -> !schema.has("type") || types(schema, path).stream()
                    .anyMatch(type -> isOf(type, value))).map(JsonSchema::constant).toList());
        }
        return Grammar.choice(types(schema, path).stream().map(type -> ofType(type, schema, path)).toList());
    }

    /** Whether all objects of the grammar satisfy a keyword, because they have only declared properties. */
    private static boolean isMet(String keyword, ObjectNode schema) {
        return keyword.equals("unevaluatedProperties") && (schema.has("properties") || schema.has("allOf"));
    }

    private Grammar choice(List<JsonNode> alternatives, String path, UnaryOperator<JsonNode> whole) {
        return Grammar.choice(IntStream.range(0, alternatives.size())
                .mapToObj(i -> read(whole.apply(alternatives.get(i)), path + "/" + i)).toList());
    }

    private static List<JsonNode> list(ObjectNode schema, String keyword, String path) {
        JsonNode list = schema.get(keyword);
        if (!list.isArray()) { throw refused(path + "/" + keyword, "is " + list + ", expected a list"); }
        return list.valueStream().toList();
    }

    private static Grammar constant(JsonNode value) {
        return Grammar.text(JsonMapper.shared().writeValueAsString(value));
    }

    private JsonNode target(String name, String path) {
        if (!name.equals("#") && !name.startsWith("#/")) {
            return named(root, name).orElseThrow(() -> refused(path,
                    "refers to " + name + ", expected a location in the same schema, such as #/$defs/name"));
        }
        JsonNode target = root.at(URLDecoder.decode(name.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8));
        if (target.isMissingNode()) { throw refused(path, "refers to " + name + ", which the schema does not have"); }
        return target;
    }

    /** Finds a schema by its id, as Jackson refers to it, or by its anchor. */
    private static Optional<JsonNode> named(JsonNode node, String name) {
        boolean same = Stream.of("$id", "id").anyMatch(key -> name.equals(node.path(key).stringValue(null)))
                || name.equals("#" + node.path("$anchor").stringValue(null));
        return same ? Optional.of(node) : node.valueStream().flatMap(part -> named(part, name).stream()).findFirst();
    }

    /** Replaces the reference of a schema by its target. References in nested schemas are not replaced. */
    private ObjectNode resolved(JsonNode schema, String path) {
        JsonNode found = schema;
        for (int steps = 0; found.has("$ref"); steps++) {
            if (steps > DEPTH) { throw refused(path, "refers to itself"); }
            ObjectNode rest = without(JsonNodes.object(found), "$ref");
            JsonNode target = target(found.get("$ref").asString(""), path);
            found = isPlain(rest) ? target : merged(resolvedTarget(target, path), rest, path);
        }
        if (!found.isObject()) { throw refused(path, "combines " + found + ", expected schemas that are objects"); }
        return JsonNodes.object(found);
    }

    private ObjectNode resolvedTarget(JsonNode target, String path) {
        if (++depth > DEPTH) { throw refused(path, "refers to itself"); }
        try {
            return resolved(target, path);
        } finally {
            depth--;
        }
    }

    private static boolean isNote(String keyword) {
        return !RESTRICTIONS.contains(keyword) && !BOUNDS.containsKey(keyword) && !REFUSED.contains(keyword);
    }

    /** Whether a schema allows all values. Jackson marks properties with {@code "required": true}. */
    private static boolean isPlain(ObjectNode schema) {
        return schema.properties().stream().allMatch(entry -> isNote(entry.getKey())
                || entry.getKey().equals("required") && entry.getValue().isBoolean());
    }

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
            if (existing == null || isNote(keyword) || existing.equals(incoming)) {
                both.set(keyword, incoming);
            } else if (BOUNDS.containsKey(keyword)) {
                boolean larger = incoming.asDouble() > existing.asDouble();
                both.set(keyword, larger == Boolean.TRUE.equals(BOUNDS.get(keyword)) ? incoming : existing);
            } else if (keyword.equals("required")) {
                Set<JsonNode> names = new LinkedHashSet<>(existing.valueStream().toList());
                incoming.forEach(names::add);
                both.putArray(keyword).addAll(names);
            } else if (keyword.equals("properties")) {
                ObjectNode properties = both.putObject(keyword).setAll(JsonNodes.object(existing));
                incoming.properties()
                        .forEach(property -> properties.set(property.getKey(), properties.has(property.getKey())
                                ? JsonNodeFactory.instance.objectNode().set("allOf",
                                        JsonNodeFactory.instance.arrayNode()
                                                .add(properties.get(property.getKey())).add(property.getValue()))
                                : property.getValue()));
            } else if (keyword.equals("allOf") && existing.isArray() && incoming.isArray()) {
                both.putArray(keyword).addAll(JsonNodes.array(existing)).addAll(JsonNodes.array(incoming));
            } else if (keyword.equals("pattern")) { // a lookahead tests the first pattern
                both.put(keyword, "^(?=" + anywhere(existing.asString("")) + ")" + anywhere(incoming.asString("")));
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

    private static String anywhere(String pattern) {
        return (pattern.startsWith("^") ? "" : "[\\s\\S]*") + "(?:" + pattern + ")";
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
        List<String> found = type.isMissingNode() || type.asString("").equals("any")
                ? Stream.of(Map.entry("properties", "object"), Map.entry("required", "object"),
                        Map.entry("additionalProperties", "object"), Map.entry("items", "array"),
                        Map.entry("prefixItems", "array"), Map.entry("pattern", "string"),
                        Map.entry("format", "string"), Map.entry("minLength", "string"),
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
        Optional<BigDecimal> factor = bound(schema, "multipleOf", path);
        if (schema.has("multipleOf") && factor.filter(each -> each.signum() > 0).isEmpty()) {
            throw refused(path + "/multipleOf", "is " + schema.get("multipleOf") + ", expected a number above 0");
        }
        if (integer && schema.path("format").asString("").equals("int32")) {
            least = least.or(() -> Optional.of(BigDecimal.valueOf(Integer.MIN_VALUE)));
            most = most.or(() -> Optional.of(BigDecimal.valueOf(Integer.MAX_VALUE)));
        }
        return least.isEmpty() && most.isEmpty() && factor.isEmpty()
                ? integer ? JsonGrammar.INTEGER : JsonGrammar.NUMBER
                : NumberInRange.of(integer, least, above || schema.path("exclusiveMinimum").asBoolean(false), most,
                        below || schema.path("exclusiveMaximum").asBoolean(false), factor);
    }

    private static Optional<BigDecimal> bound(ObjectNode schema, String keyword, String path) {
        if (!schema.has(keyword)) { return Optional.empty(); }
        JsonNode value = schema.get(keyword);
        if (!value.isNumber() || Math.abs(value.doubleValue()) > 1e300) {
            throw refused(path + "/" + keyword, "is " + value + ", expected a number");
        }
        return Optional.of(value.decimalValue())
                .filter(number -> number.abs().compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) < 0);
    }

    private static Grammar string(ObjectNode schema, String path) {
        int least = count(schema, "minLength", 0, path);
        int most = count(schema, "maxLength", Grammar.ANY, path);
        List<String> patterns = new ArrayList<>();
        if (schema.has("pattern")) { patterns.add(schema.get("pattern").asString("")); }
        if (schema.has("format")) {
            StringFormats.pattern(schema.get("format").asString("")).ifPresent(patterns::add);
            if (patterns.isEmpty()) { // zod has further formats, and defines each by a pattern
                throw refused(path + "/format", "is " + schema.get("format") + ", expected a pattern beside it, or one"
                        + " of " + String.join(", ", StringFormats.names()));
            }
        }
        if (patterns.isEmpty()) { return JsonGrammar.string(Grammar.repeat(JsonGrammar.CHARACTER, least, most)); }
        try {
            return JsonGrammar.string(RegexGrammar.inJson(patterns, least, most));
        } catch (IllegalArgumentException mistake) {
            throw refused(path + "/pattern", "cannot be enforced: " + mistake.getMessage());
        }
    }

    private Grammar array(ObjectNode schema, String path) {
        boolean old = schema.path("items").isArray(); // a tuple before draft 2020-12
        String firstKey = old ? "items" : "prefixItems";
        String restKey = old ? "additionalItems" : "items";
        List<JsonNode> first = schema.has(firstKey) ? list(schema, firstKey, path) : List.of();
        Grammar item = schema.has(restKey)
                ? read(schema.get(restKey), path + "/" + restKey)
                : first.isEmpty() || schema.path("minItems").asInt(0) > first.size()
                        ? JsonGrammar.ANY_VALUE
                        : Grammar.choice();
        int least = count(schema, "minItems", first.size(), path);
        int most = count(schema, "maxItems", Grammar.ANY, path);
        if (schema.path("uniqueItems").asBoolean(false)) {
            if (!first.isEmpty()) { throw refused(path, "has uniqueItems and " + firstKey + ": remove one of them"); }
            return UniqueList.of(item, least, most);
        }
        return JsonGrammar.list(IntStream.range(0, first.size())
                .mapToObj(i -> read(first.get(i), path + "/" + firstKey + "/" + i)).toList(), item, least, most);
    }

    /** The grammar of property names that satisfy all of these schemas. */
    private Grammar name(List<JsonNode> schemas, String path) {
        ObjectNode all = JsonNodeFactory.instance.objectNode().put("type", "string");
        all.putArray("allOf").addAll(schemas.stream().filter(JsonNode::isObject).toList());
        return schemas.contains(JsonNodeFactory.instance.booleanNode(false))
                ? Grammar.choice()
                : read(all, path + "/propertyNames");
    }

    private void requireNames(JsonNode schema, Set<String> names, String path) {
        if (names.isEmpty()) { return; }
        Automaton allowed = new Automaton(Grammar.optional(name(List.of(schema), path)));
        for (String name : names) {
            if (!allowed.matches(JsonMapper.shared().writeValueAsString(name))) {
                throw refused(path, "has the property " + name + ", which its propertyNames forbid");
            }
        }
    }

    /** A member of an object without named properties. */
    private Grammar freeMember(ObjectNode schema, String path) {
        JsonNode names = schema.path("propertyNames");
        JsonNode patterns = schema.path("patternProperties");
        if (patterns.size() > 1) { throw refused(path, "has several patternProperties, expected at most one"); }
        if (patterns.isObject() && !patterns.isEmpty()) {
            String pattern = patterns.propertyNames().iterator().next();
            return JsonGrammar.member(
                    name(List.of(names, JsonNodeFactory.instance.objectNode().put("pattern", pattern)), path),
                    read(patterns.get(pattern), path + "/patternProperties"));
        }
        Grammar value = schema.has("additionalProperties")
                ? read(schema.get("additionalProperties"), path + "/additionalProperties")
                : schema.has("properties") ? Grammar.choice() : JsonGrammar.ANY_VALUE;
        return JsonGrammar.member(name(List.of(names), path), value);
    }

    private Grammar object(ObjectNode schema, String path) {
        JsonNode properties = schema.path("properties");
        if (schema.has("properties") && !properties.isObject()) {
            throw refused(path + "/properties", "is " + properties + ", expected an object of schemas");
        }
        JsonNode more = schema.path("additionalProperties");
        Set<String> required = schema.path("required").valueStream().map(name -> name.asString(""))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        properties.properties().stream().filter(each -> each.getValue().path("required").booleanValue(false))
                .forEach(each -> required.add(each.getKey())); // as Jackson writes it
        SequencedSet<String> names = sorted ? new TreeSet<>() : new LinkedHashSet<>();
        names.addAll(properties.propertyNames());
        names.addAll(required);
        int least = count(schema, "minProperties", 0, path);
        int most = count(schema, "maxProperties", Grammar.ANY, path);
        if (schema.has("patternProperties") && !names.isEmpty()) {
            throw refused(path, "has patternProperties together with named properties: remove one of them");
        }
        if (schema.has("propertyNames")) { requireNames(schema.get("propertyNames"), names, path); }
        if (names.isEmpty()) {
            return JsonGrammar.object(least == 0 ? Grammar.EMPTY : Grammar.choice(),
                    JsonGrammar.separated(freeMember(schema, path), least, most));
        }
        if (least > required.size() || most != Grammar.ANY && most < names.size()) {
            throw refused(path,
                    "limits the number of its properties, which cannot be enforced together with named properties: make"
                            + " them required");
        }
        SequencedMap<String, Grammar> members = new LinkedHashMap<>();
        for (String name : names.reversed()) {
            JsonNode value = properties.path(name);
            members.putFirst(name, JsonGrammar.member(constant(JsonNodeFactory.instance.stringNode(name)),
                    value.isMissingNode()
                            ? more.isObject() ? read(more, path + "/additionalProperties") : JsonGrammar.ANY_VALUE
                            : read(value, path + "/properties/" + name)));
        }
        Grammar all = schema.path(ANY_ORDER).booleanValue(false)
                ? AnyOrder.of(members, required)
                : inOrder(members, required);
        return Grammar.sequence(Grammar.text("{"), JsonGrammar.SPACE, all, JsonGrammar.SPACE, Grammar.text("}"));
    }

    private static Grammar inOrder(SequencedMap<String, Grammar> members, Set<String> required) {
        Grammar first = Grammar.EMPTY; // the rest if there is no member yet
        Grammar next = Grammar.EMPTY; // the rest after a member
        for (Map.Entry<String, Grammar> entry : members.reversed().entrySet()) {
            String name = entry.getKey();
            Grammar member = entry.getValue();
            Grammar begun = Grammar.sequence(member, next);
            Grammar continued = Grammar.sequence(JsonGrammar.comma(), member, next);
            first = required.contains(name) ? begun : Grammar.choice(begun, first);
            next = required.contains(name) ? continued : Grammar.choice(continued, next);
        }
        return first;
    }
}
