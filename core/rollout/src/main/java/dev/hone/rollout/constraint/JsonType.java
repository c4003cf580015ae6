package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON form of a Java type: its schema, and the conversion of values. {@link JsonTypes} derives it. */
sealed interface JsonType {
    JsonMapper JSON = JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
            DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    /** @param longest maximum length of strings, which also limits lists; {@link Grammar#ANY} = no limit */
    ObjectNode schema(int longest);

    /** @param prompt the text that the value answers */
    JsonNode write(Object value, String prompt);

    /** @throws IllegalArgumentException if the JSON does not fit the type */
    Object read(JsonNode json);

    private static ObjectNode ofKind(String kind) { return JSON.createObjectNode().put("type", kind); }

    private static void require(boolean fits, JsonNode json, Object expected) {
        if (!fits) { throw new IllegalArgumentException("found " + json + ", expected " + expected); }
    }

    private static Object present(@Nullable Object value, String name) {
        if (value == null) {
            throw new DataException(name + " is null: use an Optional for a value that can be missing");
        }
        return value;
    }

    /** A string, a number, a truth value or an enum constant. */
    record Scalar(String name, ObjectNode definition, Function<String, ?> parser) implements JsonType {
        private boolean isText() { return definition.path("type").asString().equals("string"); }

        @Override public ObjectNode schema(int longest) {
            boolean limited = isText() && definition.size() == 1 && longest != Grammar.ANY;
            return limited ? definition.deepCopy().put("maxLength", longest) : definition.deepCopy();
        }

        @Override public JsonNode write(Object value, String prompt) {
            if (value instanceof Number number && !Double.isFinite(number.doubleValue())) {
                throw new DataException(name + " is " + value + ", expected a finite number");
            }
            if (!isText()) { return JSON.valueToTree(value); }
            return JSON.stringNode(value instanceof Enum<?> constant ? constant.name() : value.toString());
        }

        @Override public Object read(JsonNode json) {
            boolean truth = definition.path("type").asString().equals("boolean");
            require(isText() ? json.isString() : truth ? json.isBoolean() : json.isNumber(), json, name);
            return parser.apply(json.asString());
        }
    }

    /** A list or a set. */
    record Items(String name, JsonType item, boolean set) implements JsonType {
        @Override public ObjectNode schema(int longest) {
            ObjectNode schema = ofKind("array").set("items", item.schema(longest));
            return longest == Grammar.ANY ? schema : schema.put("maxItems", (int) Math.sqrt(longest));
        }

        @Override public JsonNode write(Object value, String prompt) {
            List<JsonNode> items = new ArrayList<>();
            for (Object entry : (Collection<?>) value) {
                items.add(item.write(present(entry, "an entry of " + name), prompt));
            }
            if (set) { items.sort(Comparator.comparing(JsonNode::toString)); } // equal sets get equal texts
            return JSON.createArrayNode().addAll(items);
        }

        @Override public Object read(JsonNode json) {
            require(json.isArray(), json, "a list for " + name);
            List<Object> items = json.valueStream().map(item::read).toList();
            return set ? Collections.unmodifiableSet(new LinkedHashSet<>(items)) : items;
        }
    }

    /** A map whose keys are strings in JSON. */
    record Entries(String name, JsonType key, JsonType item) implements JsonType {
        @Override public ObjectNode schema(int longest) {
            ObjectNode schema = ofKind("object").set("propertyNames", key.schema(longest))
                    .set("additionalProperties", item.schema(longest));
            return longest == Grammar.ANY ? schema : schema.put("maxProperties", (int) Math.sqrt(longest));
        }

        @Override public JsonNode write(Object value, String prompt) {
            Map<String, JsonNode> sorted = new TreeMap<>();
            for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
                sorted.put(key.write(present(entry.getKey(), "a key of " + name), prompt).asString(),
                        item.write(present(entry.getValue(), "a value of " + name), prompt));
            }
            return JSON.createObjectNode().setAll(sorted);
        }

        @Override public Object read(JsonNode json) {
            require(json.isObject(), json, "an object for " + name);
            Map<Object, Object> entries = new LinkedHashMap<>();
            json.forEachEntry((text, value) -> entries.put(key.read(JSON.stringNode(text)), item.read(value)));
            return Collections.unmodifiableMap(entries);
        }
    }

    /** A component of a record. An empty Optional is left out of the JSON. */
    record Component(Method accessor, JsonType type, boolean optional) {
        String name() { return accessor.getName(); }

        Optional<?> of(Object record) {
            String name = record.getClass().getSimpleName() + "." + name();
            try {
                Object value = present(accessor.invoke(record), name);
                return optional ? (Optional<?>) value : Optional.of(value);
            } catch (ReflectiveOperationException failure) {
                throw new DataException(name + " cannot be read: " + failure.getCause(), failure);
            }
        }
    }

    /**
     * A record. Its optional strings are written in the order in which they occur in the prompt, so that a model can
     * copy them from left to right.
     *
     * @param tag the property with the record's name; only records of sealed interfaces have one
     */
    record Fields(Constructor<?> constructor, Optional<String> tag, List<Component> components) implements JsonType {
        String name() { return constructor.getDeclaringClass().getSimpleName(); }

        boolean isTagOf(JsonNode json) { return tag.isEmpty() || name().equals(json.path(tag.get()).stringValue("")); }

        @Override public ObjectNode schema(int longest) {
            ObjectNode schema = ofKind("object");
            ObjectNode properties = schema.putObject("properties");
            ArrayNode required = schema.putArray("required");
            if (tag.isPresent()) {
                properties.putObject(tag.get()).put("const", name());
                required.add(tag.get());
            }
            for (Component component : components) {
                properties.set(component.name(), component.type.schema(longest));
                if (!component.optional) { required.add(component.name()); }
            }
            schema.put("additionalProperties", false);
            return properties.size() - required.size() > 1 ? schema.put(JsonSchema.ANY_ORDER, true) : schema;
        }

        @Override public JsonNode write(Object value, String prompt) {
            Map<String, JsonNode> values = new LinkedHashMap<>();
            Map<String, Integer> places = new LinkedHashMap<>();
            tag.ifPresent(key -> values.put(key, JSON.stringNode(name())));
            for (Component component : components) {
                Optional<?> part = component.of(value);
                if (part.isEmpty()) { continue; }
                values.put(component.name(), component.type.write(part.get(), prompt));
                if (component.optional && part.get() instanceof String text && prompt.contains(text)) {
                    places.put(component.name(), place(text, prompt));
                }
            }
            Iterator<String> quoted = places.entrySet().stream().sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey).iterator();
            ObjectNode json = JSON.createObjectNode();
            for (String declared : values.keySet()) {
                String key = places.containsKey(declared) ? quoted.next() : declared;
                json.set(key, values.get(key));
            }
            return json;
        }

        /** Prefers an occurrence as whole words. */
        private static int place(String text, String prompt) {
            Matcher words = Pattern.compile("(?U)(?<!\\w)" + Pattern.quote(text) + "(?!\\w)").matcher(prompt);
            return words.find() ? words.start() : prompt.indexOf(text);
        }

        @Override public Object read(JsonNode json) {
            require(json.isObject() && isTagOf(json), json, "the record " + name());
            Set<String> unknown = new TreeSet<>(json.propertyNames());
            tag.ifPresent(unknown::remove);
            List<Object> values = new ArrayList<>();
            for (Component component : components) {
                unknown.remove(component.name());
                Optional<Object> value = json.hasNonNull(component.name())
                        ? Optional.of(component.type.read(json.get(component.name())))
                        : Optional.empty();
                require(component.optional || value.isPresent(), json, "a value of " + component.name());
                values.add(component.optional ? value : value.orElseThrow());
            }
            if (!unknown.isEmpty()) { throw new IllegalArgumentException(name() + " has no components " + unknown); }
            try {
                return constructor.newInstance(values.toArray());
            } catch (ReflectiveOperationException refused) {
                throw new IllegalArgumentException("the constructor of " + name() + " threw " + refused.getCause(),
                        refused);
            }
        }
    }

    /** A sealed interface. */
    record Variants(List<Fields> records) implements JsonType {
        @Override public ObjectNode schema(int longest) {
            ObjectNode schema = JSON.createObjectNode();
            schema.putArray("anyOf").addAll(records.stream().map(record -> record.schema(longest)).toList());
            return schema;
        }

        @Override public JsonNode write(Object value, String prompt) {
            return records.stream().filter(record -> record.constructor.getDeclaringClass().isInstance(value))
                    .findFirst().orElseThrow().write(value, prompt);
        }

        @Override public Object read(JsonNode json) {
            // A record with a component named type has another tag, and this component can hold any name.
            Optional<Fields> found = records.stream().filter(record -> record.isTagOf(json))
                    .min(Comparator.comparing(record -> record.tag.orElseThrow()));
            require(found.isPresent(), json, "one of the types " + records.stream().map(Fields::name).toList());
            return found.orElseThrow().read(json);
        }
    }
}
