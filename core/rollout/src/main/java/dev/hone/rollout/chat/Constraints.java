package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.constraint.ForcedCall;
import dev.hone.rollout.constraint.Grammar;
import dev.hone.rollout.constraint.GrammarConstraint;
import dev.hone.rollout.constraint.JsonSchema;
import dev.hone.rollout.constraint.TokenTexts;
import dev.hone.text.template.ChatTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Creates and caches the constraints of requests. Requests with the same schema and tools share one. */
final class Constraints {
    private static final int KEPT = 32;
    private static final JsonMapper JSON = new JsonMapper();

    private final Supplier<TokenTexts> texts;
    private final Set<Integer> ends;
    private final Optional<ChatTemplate> template;
    private final Map<String, Chosen> kept = new LinkedHashMap<>(16, 0.75f, true) {
        @Override protected boolean removeEldestEntry(Map.Entry<String, Chosen> eldest) { return size() > KEPT; }
    };

    /** @param begin start of the reply, which is added to the prompt */
    record Chosen(Optional<GrammarConstraint.Compiled> grammar, String begin) {
        static final Chosen NONE = new Chosen(Optional.empty(), "");
    }

    Constraints(Supplier<TokenTexts> texts, Set<Integer> ends, Optional<ChatTemplate> template) {
        this.texts = texts;
        this.ends = ends;
        this.template = template;
    }

    /** @throws IllegalArgumentException if a schema is invalid or not supported */
    synchronized Chosen of(ChatRequest request) {
        boolean forced = request.choice().kind() == ChatRequest.ToolChoice.Kind.REQUIRED;
        if (!forced && request.schema().isEmpty()) { return Chosen.NONE; }
        boolean tools = !request.tools().isEmpty() && request.choice().kind() != ChatRequest.ToolChoice.Kind.NONE;
        String key = JSON
                .writeValueAsString(List.of(request.schema(), tools ? request.tools() : List.of(), request.choice()));
        Chosen known = kept.get(key);
        if (known != null) { return known; }
        Chosen made = forced || tools
                ? withCalls(request, forced)
                : compiled(JsonSchema.grammar(request.schema().orElseThrow()), "");
        kept.put(key, made);
        return made;
    }

    private Chosen withCalls(ChatRequest request, boolean forced) {
        Map<String, JsonNode> parameters = new LinkedHashMap<>(parameters(request.tools()));
        request.choice().name().ifPresent(name -> parameters.keySet().removeIf(other -> !other.equals(name)));
        if (parameters.isEmpty()) {
            throw new IllegalArgumentException(
                    "tool_choice requires a call of " + request.choice().name().orElse("a tool")
                            + ", expected one of the tools " + parameters(request.tools()).keySet());
        }
        ForcedCall call = ForcedCall.of(parameters, template);
        return forced
                ? compiled(call.grammar(), call.begin())
                : compiled(Grammar.choice(JsonSchema.grammar(request.schema().orElseThrow()),
                        Grammar.sequence(Grammar.optional(Grammar.text(call.begin())), call.grammar())), "");
    }

    private Chosen compiled(Grammar grammar, String begin) {
        return new Chosen(Optional.of(new GrammarConstraint.Compiled(grammar, texts.get(), ends)), begin);
    }

    /** The parameter schemas of the tools, by tool name. */
    static Map<String, JsonNode> parameters(List<Map<String, Object>> tools) {
        Map<String, JsonNode> parameters = new LinkedHashMap<>();
        for (Map<String, Object> tool : tools) {
            JsonNode function = JSON.valueToTree(tool.getOrDefault("function", tool));
            parameters.put(function.path("name").asString(""), function.has("parameters")
                    ? function.get("parameters")
                    : JSON.readTree("{\"type\":\"object\",\"properties\":{}}"));
        }
        return parameters;
    }
}
