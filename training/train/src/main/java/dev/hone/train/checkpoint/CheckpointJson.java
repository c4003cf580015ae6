package dev.hone.train.checkpoint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes the JSON files of a checkpoint as records. Reading returns a record equal to the written one. */
public final class CheckpointJson {
    /** Integers are read as {@code Long}; record components are written in snake_case. */
    public static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_LONG_FOR_INTS, DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT).disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

    private CheckpointJson() {}

    public static byte[] bytes(Object value) {
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(value);
    }

    /** @throws CheckpointException with the file and the problem if the JSON does not fit the type */
    public static <R> R read(byte[] json, Class<R> type, Path file) {
        try {
            JsonNode root = MAPPER.readTree(json);
            if (root.isObject() && root.valueStream().noneMatch(JsonNode::isNull)) {
                return MAPPER.readerFor(type).readValue(root);
            }
            throw wrong("not an object, or an object with a null value", file, null);
        } catch (JacksonException e) {
            throw wrong(e.getOriginalMessage(), file, e);
        }
    }

    /** Reads a file that a run can do without; empty if it is missing or does not fit the type. */
    public static <R extends Record> Optional<R> readIfValid(Path file, Class<R> type) {
        try {
            return Optional.ofNullable(MAPPER.readValue(Files.readAllBytes(file), type));
        } catch (IOException | JacksonException unreadable) {
            return Optional.empty();
        }
    }

    private static CheckpointException wrong(String found, Path file, @Nullable Throwable cause) {
        return new CheckpointException("Found invalid JSON (" + found
                + "), expected a file written by a training run, in "
                + file + ". The checkpoint is damaged or was edited: use another one.", cause);
    }
}
