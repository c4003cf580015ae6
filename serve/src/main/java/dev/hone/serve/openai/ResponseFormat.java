package dev.hone.serve.openai;

import module java.base;
import dev.hone.config.io.JsonLimits;
import dev.hone.rollout.chat.TextFormat;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads the fields that constrain an answer: OpenAI's {@code response_format}, and those of vLLM and llama.cpp. */
public final class ResponseFormat {
    public static final String FIELD = "response_format";
    private static final String NESTED = "structured_outputs";
    /** Each field with the name of its kind in {@code structured_outputs}. */
    private static final Map<String, String> KINDS = Map.of("guided_json", "json", "json_schema", "json",
            "guided_regex",
            "regex", "guided_choice", "choice", "guided_grammar", "grammar", "grammar", "grammar");
    static final Set<String> FIELDS = Stream.concat(Stream.of(FIELD, NESTED), KINDS.keySet().stream())
            .collect(Collectors.toUnmodifiableSet());

    private ResponseFormat() {}

    /**
     * The JSON schema for the answer; empty if any text is allowed.
     *
     * @param body the object that contains the field
     */
    public static Optional<JsonNode> schema(Fields body) {
        return body.object(FIELD).flatMap(format -> schema(format, () -> format.requiredObject("json_schema")));
    }

    /** @param holder returns the object with the field {@code schema} */
    static Optional<JsonNode> schema(Fields format, Supplier<Fields> holder) {
        return switch (format.requiredText("type")) {
            case "text" -> Optional.empty();
            case "json_object" -> format.node("schema").or(() -> Optional.of(anyObject())); // llama.cpp has a schema
            case "json_schema" ->
                Optional.of(holder.get().node("schema").orElseThrow(() -> holder.get().missing("schema")));
            default -> throw format.wrong("type", "text, json_object or json_schema");
        };
    }

    private static JsonNode anyObject() { return Json.MAPPER.createObjectNode().put("type", "object"); }

    /** The constraint of a request; empty if any text is allowed. */
    static Optional<TextFormat> of(Fields body) {
        SortedMap<String, TextFormat> found = new TreeMap<>();
        schema(body).ifPresent(schema -> found.put(FIELD, new TextFormat.Json(schema)));
        KINDS.forEach((field, kind) -> read(body, field, kind).ifPresent(format -> found.put(field, format)));
        body.object(NESTED).ifPresent(nested -> {
            nested.requireOnly(Set.of("json", "json_object", "regex", "choice", "grammar", "disable_fallback"),
                    Map.of("disable_any_whitespace", false, "disable_additional_properties", false));
            for (String kind : nested.names()) {
                read(nested, kind, kind).ifPresent(format -> found.put(nested.path(kind), format));
            }
        });
        if (found.size() > 1) {
            throw ApiException.badField(found.lastKey(),
                    "the request has " + String.join(" and ", found.keySet()) + ", expected only one constraint");
        }
        return found.values().stream().findFirst();
    }

    private static Optional<TextFormat> read(Fields body, String field, String kind) {
        if (!body.has(field)) { return Optional.empty(); }
        return switch (kind) {
            case "json" -> Optional.of(new TextFormat.Json(json(body, field)));
            case "json_object" -> body.flag(field).filter(set -> set).map(_ -> new TextFormat.Json(anyObject()));
            case "regex" -> body.text(field).map(TextFormat.Regex::new);
            case "choice" -> Optional.of(new TextFormat.Choice(body.texts(field)));
            case "grammar" -> body.text(field).filter(rules -> !rules.isEmpty()).map(TextFormat.Gbnf::new);
            default -> Optional.empty();
        };
    }

    /** Reads a field that contains JSON or its text. */
    static JsonNode json(Fields body, String field) {
        JsonNode value = body.node(field).orElseThrow(() -> body.missing(field));
        try {
            return value.isString() ? Json.MAPPER.readTree(value.stringValue()) : value;
        } catch (JacksonException mistake) {
            throw body.wrong(field, "JSON: " + JsonLimits.describe(mistake));
        }
    }
}
