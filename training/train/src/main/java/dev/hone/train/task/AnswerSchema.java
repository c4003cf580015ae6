package dev.hone.train.task;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.model.TrainingRecord;
import dev.hone.rollout.constraint.JsonSchema;
import dev.hone.text.data.file.JsonText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads the file of the setting {@code answer_schema}. */
public final class AnswerSchema {
    public static final String KEY = TrainingRecord.ANSWER_SCHEMA;

    private AnswerSchema() {}

    /** @throws ConfigException if the file is unreadable, or if generation cannot follow its schema */
    public static JsonNode read(Path file) {
        try {
            JsonNode schema = JsonText.MAPPER.readTree(Files.readAllBytes(file));
            JsonSchema.grammar(schema);
            return schema;
        } catch (IOException | JacksonException | IllegalArgumentException unusable) {
            throw new ConfigException(
                    new Problem(KEY, file.toString(), "a readable file with a supported JSON schema", "",
                            String.valueOf(unusable.getMessage())));
        }
    }
}
