package dev.hone.serve;

import module java.base;
import dev.hone.config.io.JsonLimits;
import dev.hone.config.Nearest;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;

/**
 * The fields of a JSON object in a request. Null values count as missing. Invalid values cause status 400 with the
 * field's name.
 */
public final class Fields {
    private final JsonNode object;
    private final String path;

    private Fields(JsonNode object, String path) {
        this.object = object;
        this.path = path;
    }

    /** Parses a request body. */
    public static Fields parse(byte[] body) {
        JsonNode node;
        try {
            node = Json.MAPPER.readTree(body);
        } catch (StreamConstraintsException beyond) {
            throw ApiException.badRequest("the body has " + JsonLimits.describe(beyond));
        } catch (JacksonException mistake) {
            String where = mistake.getLocation() == null
                    ? ""
                    : " at line " + mistake.getLocation().getLineNr()
                            + ", column " + mistake.getLocation().getColumnNr();
            throw ApiException.badRequest("the body is not valid JSON" + where + ": "
                    + String.valueOf(mistake.getOriginalMessage()).lines().findFirst().orElse(""));
        }
        if (!node.isObject()) {
            throw ApiException.badRequest("the body is " + kind(node) + ", expected a JSON object");
        }
        return new Fields(node, "");
    }

    /** Wraps an object inside a request. Errors name its fields with this path. */
    public static Fields of(JsonNode object, String path) {
        if (!object.isObject()) {
            throw ApiException.badField(path, path + " is " + kind(object) + ", expected an object");
        }
        return new Fields(object, path);
    }

    /** The path of the object in the request; empty for the body itself. */
    public String path() { return path; }

    /** The path of a field. */
    public String path(String field) { return path.isEmpty() ? field : path + "." + field; }

    public JsonNode json() { return object; }

    /** The names of all fields with a value other than null. */
    public Set<String> names() {
        return object.properties().stream().filter(entry -> !entry.getValue().isNull()).map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Refuses all other fields, because a client expects each field to have an effect.
     *
     * @param neutral further fields that are allowed if they have this value, which switches them off
     */
    public void requireOnly(Collection<String> known, Map<String, ?> neutral) {
        for (String field : names()) {
            if (known.contains(field)) { continue; }
            JsonNode value = object.get(field);
            Optional<JsonNode> off = Optional.ofNullable(neutral.get(field)).map(Json.MAPPER::valueToTree);
            if (off.isEmpty()) {
                throw ApiException.badField(path(field), "this server does not support the field " + path(field) + ": "
                        + Nearest.of(field, known).map(near -> "did you mean " + near + "?").orElse("leave it out"))
                        .code("unsupported_parameter");
            }
            boolean numbers = value.isNumber() && off.get().isNumber();
            if (numbers ? value.doubleValue() != off.get().doubleValue() : !value.equals(off.get())) {
                throw wrong(field, off.get() + ": this server supports no other value");
            }
        }
    }

    public boolean has(String field) { return node(field).isPresent(); }

    public Optional<JsonNode> node(String field) {
        return Optional.ofNullable(object.get(field)).filter(value -> !value.isNull());
    }

    public Optional<String> text(String field) {
        return value(field, JsonNode::isString, "a string").map(JsonNode::stringValue);
    }

    public String requiredText(String field) { return text(field).orElseThrow(() -> missing(field)); }

    public Optional<Boolean> flag(String field) {
        return value(field, JsonNode::isBoolean, "true or false").map(JsonNode::booleanValue);
    }

    public Optional<Double> number(String field, double least, double most) {
        return value(field, node -> node.isNumber() && node.doubleValue() >= least && node.doubleValue() <= most,
                "a number " + range(least, most)).map(JsonNode::doubleValue);
    }

    public Optional<Long> whole(String field, long least, long most) {
        return value(field,
                node -> node.isNumber() && node.canConvertToLong() && node.longValue() >= least
                        && node.longValue() <= most,
                "a whole number " + range(least, most))
                .map(JsonNode::longValue);
    }

    private static String range(double least, double most) {
        return Math.abs(least) >= 1e15
                ? Math.abs(most) >= 1e15 ? "of 64 bits" : "up to " + formatted(most)
                : Math.abs(most) >= 1e15
                        ? "from " + formatted(least)
                        : "from " + formatted(least) + " to " + formatted(most);
    }

    private static String formatted(double number) {
        return number == Math.rint(number) ? String.valueOf((long) number) : String.valueOf(number);
    }

    public Optional<Fields> object(String field) {
        return value(field, JsonNode::isObject, "an object").map(node -> new Fields(node, path(field)));
    }

    public Fields requiredObject(String field) { return object(field).orElseThrow(() -> missing(field)); }

    /** The objects of a list; an empty list if the field is missing. */
    public List<Fields> objects(String field) {
        List<JsonNode> items = items(field);
        return IntStream.range(0, items.size()).mapToObj(i -> of(items.get(i), path(field) + "[" + i + "]")).toList();
    }

    /** The strings of a list; an empty list if the field is missing. */
    public List<String> texts(String field) {
        return items(field).stream().map(item -> {
            if (!item.isString()) { throw wrong(field, "a list of strings"); }
            return item.stringValue();
        }).toList();
    }

    /** The values of a list; an empty list if the field is missing. */
    public List<JsonNode> items(String field) {
        return value(field, JsonNode::isArray, "a list").map(node -> node.valueStream().toList()).orElse(List.of());
    }

    private Optional<JsonNode> value(String field, Predicate<JsonNode> fits, String expected) {
        Optional<JsonNode> node = node(field);
        if (node.isPresent() && !fits.test(node.get())) { throw wrong(field, expected); }
        return node;
    }

    public ApiException missing(String field) {
        return ApiException.badField(path(field), path(field) + " is missing").code("missing_required_parameter");
    }

    /** @param expected completes the message "expected …" */
    public ApiException wrong(String field, String expected) {
        return ApiException.badField(path(field),
                path(field) + " is " + node(field).map(Fields::kind).orElse("missing") + ", expected " + expected)
                .code("invalid_value");
    }

    private static String kind(JsonNode node) {
        if (node.isObject()) { return "an object"; }
        if (node.isArray()) { return node.isEmpty() ? "an empty list" : "a list"; }
        String text = node.toString();
        return text.length() <= 60 ? text : text.substring(0, 60) + "…";
    }
}
