package dev.hone.serve.openai;

import module java.base;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/** The field {@code response_format}, which requires a JSON answer. */
public final class ResponseFormat {
    public static final String FIELD = "response_format";

    private ResponseFormat() {}

    /**
     * The JSON schema for the answer; empty if any text is allowed.
     *
     * @param body the object that contains the field
     */
    public static Optional<JsonNode> schema(Fields body) {
        Optional<Fields> format = body.object(FIELD);
        return switch (format.map(each -> each.requiredText("type")).orElse("text")) {
            case "text" -> Optional.empty();
            case "json_object" -> Optional.of(Json.MAPPER.readTree("{\"type\":\"object\"}"));
            case "json_schema" ->
                Optional.of(format.orElseThrow().requiredObject("json_schema")).map(schema -> schema.node("schema")
                        .orElseThrow(() -> schema.missing("schema")));
            default -> throw format.orElseThrow().wrong("type", "text, json_object or json_schema");
        };
    }
}
