package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A Java type as a model's answer: the text to train on, the schema that constrains decoding, and the parser. A string
 * and an enum constant are plain text; all other values are JSON.
 *
 * @param <T> usually a record, an enum or a sealed interface of records
 */
public final class AnswerType<T> {
    private static final ClassValue<JsonType> TYPES = new ClassValue<>() {
        @Override protected JsonType computeValue(Class<?> type) { return JsonTypes.of(type); }
    };

    private final Class<T> type;
    private final JsonType json;

    private AnswerType(Class<T> type) {
        this.type = type;
        this.json = TYPES.get(type);
    }

    /** @throws dev.hone.config.ConfigException with the name of each component that cannot be described */
    public static <T> AnswerType<T> of(Class<T> type) { return new AnswerType<>(type); }

    /** The type of a value: its widest sealed interface that has only records, otherwise its class. */
    @Internal
    @SuppressWarnings("unchecked") // the text of any other object is refused
    public static AnswerType<Object> ofValue(Object value) {
        return of((Class<Object>) (value instanceof Enum<?> constant
                ? constant.getDeclaringClass()
                : widest(value.getClass())));
    }

    private static Class<?> widest(Class<?> type) {
        Class<?> widest = type;
        for (Class<?> parent : type.getInterfaces()) {
            if (!JsonTypes.implementations(parent).stream().allMatch(Class::isRecord)) { continue; }
            Class<?> candidate = widest(parent);
            if (JsonTypes.implementations(candidate).size() >= JsonTypes.implementations(widest).size()) {
                widest = candidate;
            }
        }
        return widest;
    }

    public Class<T> type() { return type; }

    private boolean isPlain() { return type.isEnum() || type == String.class; }

    /** The JSON schema of the answers. */
    public JsonNode schema() { return schema(Grammar.ANY); }

    /** The schema of answers with strings of at most this length, and with short lists. */
    @Internal
    public JsonNode schema(int longest) { return json.schema(longest); }

    /**
     * The text that a model should write for a prompt.
     *
     * @throws DataException if the value contains a null, or a number that is not finite
     */
    public String text(String prompt, T value) {
        if (!type.isPrimitive() && !type.isInstance(value)) {
            throw new DataException("the answer has the type " + value.getClass().getSimpleName() + ", expected "
                    + type.getSimpleName() + ": let the records of all answers implement one sealed interface");
        }
        JsonNode written = json.write(value, prompt);
        return isPlain() ? written.asString() : written.toString();
    }

    /** @throws DataException if the text does not fit the type, or if a record's constructor refuses its values */
    @SuppressWarnings("unchecked") // Class.cast would refuse the values of primitive types
    public T parse(String text) {
        try {
            return (T) json.read(isPlain() ? JsonType.JSON.stringNode(text.strip()) : JsonType.JSON.readTree(text));
        } catch (JacksonException | IllegalArgumentException | DateTimeException wrong) {
            throw new DataException(
                    "the answer " + text + " does not fit " + type.getSimpleName() + ": " + wrong.getMessage(), wrong);
        }
    }
}
