package dev.hone.text.data.file;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.RowTexts;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A row of a file.
 *
 * @param fields values by the names of their columns
 */
public record Row(ObjectNode fields, Origin origin) {
    private static final Pattern NO_NUMBER = Pattern.compile("\\s*(nan|na|n/a|null|none)?\\s*",
            Pattern.CASE_INSENSITIVE);

    /**
     * A JSON value as a row; a bare string is the text of a document, and two lists of texts are turns and replies
     * to them.
     */
    public static Row of(JsonNode value, Origin origin) {
        if (value instanceof ObjectNode fields) { return new Row(fields, origin); }
        Row row = new Row(JsonText.MAPPER.createObjectNode(), origin);
        if (value.isString() && value.stringValue().startsWith("{") && isRow(value.stringValue())) {
            return of(JsonText.MAPPER.readTree(value.stringValue()), origin); // written as JSON twice
        } else if (value.isString()) {
            row.fields.set("text", value);
        } else if (value.isArray() && value.size() == 2 && isTexts(value.path(0)) && isTexts(value.path(1))) {
            row.fields.set("prefix", value.path(0));
            row.fields.set("replies", value.path(1));
        } else {
            throw new BadRowException(origin,
                    "found " + describe(value) + ", expected an object with named fields, as {\"text\": \"…\"}");
        }
        return row;
    }

    private static boolean isRow(String text) {
        return TryParse.json(JsonText.MAPPER, text)
                .filter(row -> row.propertyNames().stream().anyMatch(ColumnNames::isUsual)).isPresent();
    }

    private static boolean isTexts(JsonNode value) {
        return value.isArray() && !value.isEmpty() && value.valueStream().allMatch(JsonNode::isString);
    }

    public BadRowException bad(String field, String problem) {
        return new BadRowException(origin, "field " + field + ": " + problem);
    }

    /** A {@link #bad} row, because of a value of the wrong type. */
    public BadRowException unexpected(String field, JsonNode found, String expected) {
        return bad(field, "found " + describe(found) + ", expected " + expected);
    }

    /** The text of a field that a row must have. */
    public String text(String field) { return text(required(field), field); }

    /** A value that must be a text. */
    public String text(JsonNode value, String field) {
        if (!value.isString()) { throw unexpected(field, value, "text"); }
        return value.stringValue();
    }

    /** The text of a field that may be missing or null, which both mean the empty text. */
    public String optionalText(String field) { return fields.hasNonNull(field) ? text(field) : ""; }

    /** The number in an optional field: empty if it is missing, null, an empty cell or a word such as NA. */
    public OptionalDouble optionalNumber(String field) {
        JsonNode value = fields.path(field);
        boolean none = !fields.hasNonNull(field)
                || value.isString() && NO_NUMBER.matcher(value.stringValue()).matches();
        return none ? OptionalDouble.empty() : OptionalDouble.of(number(required(field), field));
    }

    /** A finite number, also one written as text. */
    public double number(JsonNode value, String field) {
        double number = value.isNumber() ? value.doubleValue() : Double.NaN;
        if (value.isString()) {
            number = TryParse.number(value.stringValue().strip()).orElseThrow(() -> unexpected(field, value,
                    value.stringValue().matches("[-+\\d\\s]+,\\d+") ? "a number with a decimal point" : "a number"));
        }
        if (!Double.isFinite(number)) { throw unexpected(field, value, "a finite number"); }
        return number;
    }

    /** The elements of a list, which may be text in a cell. */
    public List<JsonNode> list(String field) {
        JsonNode value = required(field);
        if (value.isString() && value.stringValue().strip().startsWith("[")) {
            value = json(value.stringValue(), field, "a list");
        }
        if (!value.isArray()) { throw unexpected(field, value, "a list"); }
        return value.valueStream().toList();
    }

    /** Parses a value in a cell, in the syntax of JSON or Python. */
    public JsonNode json(String text, String field, String expected) {
        try {
            return JsonText.MAPPER.readTree(text);
        } catch (JacksonException e) {
            return PythonText.read(text)
                    .orElseThrow(() -> bad(field, JsonText.problem(e) + ", expected " + expected));
        }
    }

    /** Some fields as text, those that the row has; lists and objects as JSON. */
    public Map<String, String> texts(Collection<String> names) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (String name : names) {
            JsonNode value = fields.path(name);
            if (fields.hasNonNull(name)) { texts.put(name, value.isString() ? value.stringValue() : value.toString()); }
        }
        return texts;
    }

    /** Like {@link #texts}, but the result knows which values are not strings. */
    public RowTexts typedTexts(Collection<String> names) {
        return new RowTexts(texts(names),
                names.stream().filter(name -> fields.hasNonNull(name) && !fields.path(name).isString())
                        .collect(Collectors.toSet()));
    }

    public JsonNode required(String field) {
        JsonNode value = fields.path(field);
        if (value.isMissingNode()) {
            throw bad(field, "it is missing; the row has " + String.join(", ", fields.propertyNames()));
        }
        if (value.isNull()) { throw unexpected(field, value, "a value"); }
        return value;
    }

    /** A JSON value in few words, for messages. */
    public static String describe(JsonNode value) {
        return switch (value.getNodeType()) {
            case ARRAY -> "a list of " + value.size();
            case OBJECT -> "an object with the fields " + String.join(", ", value.propertyNames());
            case STRING -> "the text " + shortened(value);
            case NUMBER -> "the number " + shortened(value);
            case BOOLEAN -> "the boolean " + value;
            case NULL -> "null";
            default -> "nothing";
        };
    }

    public static String shortened(Object value) {
        String text = value.toString();
        return text.length() <= 60 ? text : text.substring(0, 57) + "…";
    }

    /** The beginning of a text, in one line. */
    public static String excerpt(String text, int most) {
        return text.replaceAll("[\\s\\p{Cc}]+", " ").strip().replaceFirst("(?s)^(.{" + most + "}).+", "$1…");
    }
}
