package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.DataException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON form of a Java type. {@link JsonTypes} derives it. Jackson converts between values and JSON; this form has the
 * schema, and converts between Jackson's JSON and the model's.
 */
sealed interface JsonType {
    JsonNodeFactory NODES = JsonNodeFactory.instance;

    /**
     * @param nulls names of properties that can be null although their type is not nullable
     */
    ObjectNode schema(Set<String> nulls);

    /**
     * Converts Jackson's JSON of a value to the model's.
     *
     * @param prompt the text that the value answers
     * @param nulls whether a property with this name may be null although its type is not nullable
     * @throws DataException if the schema does not allow the value
     */
    JsonNode write(JsonNode json, String prompt, Predicate<String> nulls);

    /**
     * Converts the model's JSON to Jackson's.
     *
     * @throws IllegalArgumentException if the JSON does not fit the type
     */
    JsonNode read(JsonNode json, Set<String> nulls);

    static ObjectNode ofKind(String kind) { return NODES.objectNode().put("type", kind); }

    private static void require(boolean fits, JsonNode json, Object expected) {
        if (!fits) { throw new IllegalArgumentException("found " + json + ", expected " + expected); }
    }

    private static void requireWritten(boolean fits, String name, String expected) {
        if (!fits) {
            throw new DataException("Jackson does not write " + name + " as " + expected
                    + ": remove the annotation that changes its form, or use another type for the answer");
        }
    }

    private static JsonNode present(JsonNode value, String name) {
        if (value.isNull()) { throw new DataException(name + " is null: leave it out"); }
        return value;
    }

    /**
     * A string, a number, a truth value or an enum constant.
     *
     * @param canonical converts a string to the usual form of its value
     */
    record Scalar(String name, ObjectNode definition, UnaryOperator<String> canonical) implements JsonType {
        Scalar(String name, ObjectNode definition) { this(name, definition, UnaryOperator.identity()); }

        private String kind() { return definition.path("type").asString(); }

        boolean isText() { return kind().equals("string"); }

        @Override public ObjectNode schema(Set<String> nulls) { return definition.deepCopy(); }

        private boolean isOfKind(JsonNode json) {
            return switch (kind()) {
                case "string" -> json.isString();
                case "boolean" -> json.isBoolean();
                case "integer" -> json.isIntegralNumber();
                default -> json.isNumber();
            };
        }

        @Override public JsonNode write(JsonNode json, String prompt, Predicate<String> nulls) {
            requireWritten(isOfKind(json), name, "a JSON " + kind());
            if ((json.isDouble() || json.isFloat()) && !Double.isFinite(json.doubleValue())) {
                throw new DataException(name + " is " + json.asString() + ", expected a finite number");
            }
            if (json.isIntegralNumber() && !json.canConvertToLong()) {
                throw new DataException(
                        name + " is " + json + ", expected a number in the range of long: use a String");
            }
            if (!isText()) { return json; }
            if (definition.has("pattern") && !json.asString().matches(definition.get("pattern").asString())) {
                throw new DataException(
                        name + " is " + json + ", which a model cannot write for this type: use a String");
            }
            return NODES.stringNode(canonical.apply(json.asString()));
        }

        @Override public JsonNode read(JsonNode json, Set<String> nulls) {
            require(isOfKind(json), json, name);
            JsonNode constants = definition.path("enum");
            require(constants.isEmpty()
                    || constants.valueStream().anyMatch(each -> each.asString().equals(json.asString())),
                    json, "a constant of " + name);
            return isText() ? NODES.stringNode(canonical.apply(json.asString())) : json;
        }
    }

    /** A list, a set or an array. */
    record Items(String name, JsonType item, boolean set) implements JsonType {
        @Override
        public ObjectNode schema(Set<String> nulls) { return ofKind("array").set("items", item.schema(nulls)); }

        @Override public JsonNode write(JsonNode json, String prompt, Predicate<String> nulls) {
            requireWritten(json.isArray(), name, "a list");
            List<JsonNode> items = new ArrayList<>();
            for (JsonNode entry : json) { items.add(item.write(present(entry, "an entry of " + name), prompt, nulls)); }
            if (set) { items.sort(Comparator.comparing(JsonNode::toString)); } // equal sets get equal texts
            return NODES.arrayNode().addAll(items);
        }

        @Override public JsonNode read(JsonNode json, Set<String> nulls) {
            require(json.isArray(), json, "a list for " + name);
            return NODES.arrayNode().addAll(json.valueStream().map(entry -> item.read(entry, nulls)).toList());
        }
    }

    /** A map whose keys are strings in JSON. */
    record Entries(String name, JsonType key, JsonType item) implements JsonType {
        @Override public ObjectNode schema(Set<String> nulls) {
            return ofKind("object").set("propertyNames", key.schema(nulls))
                    .set("additionalProperties", item.schema(nulls));
        }

        @Override public JsonNode write(JsonNode json, String prompt, Predicate<String> nulls) {
            requireWritten(json.isObject(), name, "an object");
            Map<String, JsonNode> sorted = new TreeMap<>();
            json.forEachEntry(
                    (text, value) -> sorted.put(text, item.write(present(value, "a value of " + name), prompt, nulls)));
            return NODES.objectNode().setAll(sorted);
        }

        @Override public JsonNode read(JsonNode json, Set<String> nulls) {
            require(json.isObject(), json, "an object for " + name);
            ObjectNode entries = NODES.objectNode();
            json.forEachEntry((text, value) -> entries.set(key.read(NODES.stringNode(text), nulls).asString(),
                    item.read(value, nulls)));
            return entries;
        }
    }

    /** Whether a property can be without a value. */
    enum Presence {
        /** Never, as for a primitive type. */
        ALWAYS,
        /** The type is not nullable, but the training data can have nulls. */
        USUALLY,
        /** It is declared as nullable, and written as {@code null}. */
        NULLABLE,
        /** It is an Optional, and left out if it is empty. */
        OPTIONAL
    }

    /** A property of a record or a bean, with its name in JSON. */
    record Property(String name, JsonType type, Presence presence) {
        boolean isOptional() { return presence == Presence.OPTIONAL; }

        boolean allowsNull(Predicate<String> nulls) {
            return presence == Presence.NULLABLE || presence == Presence.USUALLY && nulls.test(name);
        }
    }

    /**
     * The property that names the class of an object.
     *
     * @param key its name in the model's JSON
     * @param jacksonKey its name in Jackson's JSON
     */
    record Tag(String key, String jacksonKey, String value) {}

    /**
     * A record or a bean. Its optional strings are written in the order in which they occur in the prompt, so that a model
     * can copy them from left to right.
     *
     * @param name of the class
     */
    record Fields(String name, Optional<Tag> tag, List<Property> properties) implements JsonType {
        boolean isTagOf(JsonNode json, Function<Tag, String> key) {
            return tag.isEmpty() || tag.get().value.equals(json.path(key.apply(tag.get())).stringValue(""));
        }

        /** The number of names that only the JSON or only this object has. */
        int distance(JsonNode json) {
            long shared = properties.stream().filter(property -> json.has(property.name)).count();
            return (int) (json.size() + properties.size() - 2 * shared);
        }

        @Override public ObjectNode schema(Set<String> nulls) {
            ObjectNode schema = ofKind("object");
            ObjectNode schemas = schema.putObject("properties");
            ArrayNode required = schema.putArray("required");
            if (tag.isPresent()) {
                schemas.putObject(tag.get().key).put("const", tag.get().value);
                required.add(tag.get().key);
            }
            for (Property property : properties) {
                ObjectNode value = property.type.schema(nulls);
                if (property.allowsNull(nulls::contains)) {
                    schemas.putObject(property.name).putArray("anyOf").add(value).add(ofKind("null"));
                } else {
                    schemas.set(property.name, value);
                }
                if (!property.isOptional()) { required.add(property.name); }
            }
            schema.put("additionalProperties", false);
            return schemas.size() - required.size() > 1 ? schema.put(JsonSchema.ANY_ORDER, true) : schema;
        }

        @Override public JsonNode write(JsonNode json, String prompt, Predicate<String> nulls) {
            requireWritten(json.isObject(), name, "an object");
            Map<String, JsonNode> values = new LinkedHashMap<>();
            Map<String, Integer> places = new LinkedHashMap<>();
            tag.ifPresent(each -> values.put(each.key, NODES.stringNode(each.value)));
            for (Property property : properties) {
                if (json.hasNonNull(property.name)) {
                    JsonNode value = property.type.write(json.get(property.name), prompt, nulls);
                    values.put(property.name, value);
                    if (property.isOptional() && isFreeText(property.type) && prompt.contains(value.asString())) {
                        places.put(property.name, place(value.asString(), prompt));
                    }
                } else if (property.allowsNull(nulls)) {
                    values.put(property.name, NODES.nullNode());
                } else if (!property.isOptional()) {
                    throw new DataException(name + "." + property.name
                            + " is null: mark it @Nullable, or use an Optional for a value that can be missing");
                }
            }
            Iterator<String> quoted = places.entrySet().stream().sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey).iterator();
            ObjectNode ordered = NODES.objectNode();
            for (String declared : values.keySet()) {
                String key = places.containsKey(declared) ? quoted.next() : declared;
                ordered.set(key, values.get(key));
            }
            return ordered;
        }

        private static boolean isFreeText(JsonType type) {
            return type instanceof Scalar scalar && scalar.isText() && scalar.definition.size() == 1;
        }

        /** Prefers an occurrence as whole words. */
        private static int place(String text, String prompt) {
            Matcher words = Pattern.compile("(?U)(?<!\\w)" + Pattern.quote(text) + "(?!\\w)").matcher(prompt);
            return words.find() ? words.start() : prompt.indexOf(text);
        }

        @Override public JsonNode read(JsonNode json, Set<String> nulls) {
            require(json.isObject() && isTagOf(json, Tag::key), json, "an object for " + name);
            Set<String> unknown = new TreeSet<>(json.propertyNames());
            ObjectNode values = NODES.objectNode();
            tag.ifPresent(each -> {
                unknown.remove(each.key);
                values.put(each.jacksonKey, each.value);
            });
            for (Property property : properties) {
                unknown.remove(property.name);
                if (json.hasNonNull(property.name)) {
                    values.set(property.name, property.type.read(json.get(property.name), nulls));
                } else {
                    require(property.isOptional() || property.allowsNull(nulls::contains), json,
                            "a value of " + property.name);
                    values.putNull(property.name); // otherwise a bean would keep its initial value
                }
            }
            if (!unknown.isEmpty()) { throw new IllegalArgumentException(name + " has no properties " + unknown); }
            return values;
        }
    }

    /** A sealed type, or a type with {@code @JsonTypeInfo}. */
    record Variants(List<Fields> classes) implements JsonType {
        @Override public ObjectNode schema(Set<String> nulls) {
            ObjectNode schema = NODES.objectNode();
            schema.putArray("anyOf").addAll(classes.stream().map(each -> each.schema(nulls)).toList());
            return schema;
        }

        /** A class with a property named type has the tag {@code @type}, and this property can hold any name. */
        private Optional<Fields> find(JsonNode json, Function<Tag, String> key) {
            return classes.stream().filter(each -> each.isTagOf(json, key))
                    .min(Comparator.comparing((Fields each) -> each.tag.map(key).orElse(""))
                            .thenComparingInt(each -> each.distance(json)));
        }

        private List<String> names() { return classes.stream().map(Fields::name).toList(); }

        @Override public JsonNode write(JsonNode json, String prompt, Predicate<String> nulls) {
            return find(json, Tag::jacksonKey).orElseThrow(() -> new DataException(
                    "the answer has an unknown class, expected one of " + names() + ": add it to @JsonSubTypes"))
                    .write(json, prompt, nulls);
        }

        @Override public JsonNode read(JsonNode json, Set<String> nulls) {
            Optional<Fields> found = find(json, Tag::key);
            require(found.isPresent(), json, "one of the types " + names());
            return found.orElseThrow().read(json, nulls);
        }
    }
}
