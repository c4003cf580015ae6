package dev.hone.rollout.chat;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.rollout.constraint.ForcedCall;
import dev.hone.rollout.constraint.GbnfGrammar;
import dev.hone.rollout.constraint.Grammar;
import dev.hone.rollout.constraint.GrammarConstraint;
import dev.hone.rollout.constraint.JsonSchema;
import dev.hone.rollout.constraint.RegexGrammar;
import dev.hone.rollout.constraint.StrictCalls;
import dev.hone.rollout.constraint.TokenTexts;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.template.ChatTemplate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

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

    /**
     * @param grammar of the whole reply
     * @param begin start of the reply, which is added to the prompt
     * @param strict the strict tools of a reply without a grammar
     */
    record Chosen(Optional<GrammarConstraint.Compiled> grammar, String begin, Optional<StrictCalls> strict) {
        static final Chosen NONE = new Chosen(Optional.empty(), "", Optional.empty());

        /** Creates the constraint of one reply. */
        LogitsProcessor processor(ReplyReader.Form form) {
            return grammar.<LogitsProcessor>map(GrammarConstraint::new)
                    .or(() -> strict.map(calls -> calls.constraint(form.decoder(), form.prompt())))
                    .orElse(LogitsProcessor.NONE);
        }
    }

    Constraints(Supplier<TokenTexts> texts, Set<Integer> ends, Optional<ChatTemplate> template) {
        this.texts = texts;
        this.ends = ends;
        this.template = template;
    }

    /** @throws IllegalArgumentException if a schema or a format is invalid or not supported */
    Chosen of(ChatRequest request) {
        if (request.schema().isPresent() && request.options().format().isPresent()) {
            throw new IllegalArgumentException("the request has a schema and another format, expected one of them");
        }
        Optional<TextFormat> format = request.schema().<TextFormat>map(TextFormat.Json::new)
                .or(request.options()::format);
        boolean forced = request.choice().kind() == ChatRequest.ToolChoice.Kind.REQUIRED;
        boolean tools = !request.tools().isEmpty() && request.choice().kind() != ChatRequest.ToolChoice.Kind.NONE;
        if (!forced && !tools) { return of(format); }
        if (!forced && format.isEmpty()) { return strict(request.tools()); }
        return kept(List.of(format.toString(), request.tools(), request.choice()),
                () -> withCalls(request, forced, format));
    }

    /** The constraint of a reply without tool calls. */
    Chosen of(Optional<TextFormat> format) {
        return format.map(each -> kept(List.of(each.getClass().getName(), each), () -> compiled(grammar(each), "")))
                .orElse(Chosen.NONE);
    }

    /** The constraint of a reply in which the model decides about calls. */
    private Chosen strict(List<Map<String, Object>> tools) {
        List<Map<String, Object>> strict = tools.stream().filter(tool -> tool.getOrDefault("function",
                tool) instanceof Map<?, ?> function && Boolean.TRUE.equals(function.get("strict"))).toList();
        if (strict.isEmpty()) { return Chosen.NONE; }
        return kept(List.of("strict", strict),
                () -> new Chosen(Optional.empty(), "", Optional.of(new StrictCalls(parameters(strict), texts.get()))));
    }

    private synchronized Chosen kept(List<?> key, Supplier<Chosen> maker) {
        return kept.computeIfAbsent(JSON.writeValueAsString(key), _ -> maker.get());
    }

    private Grammar grammar(TextFormat format) {
        return switch (format) {
            case TextFormat.Json json -> spaced(JsonSchema.grammar(json.schema()));
            case TextFormat.Regex regex -> exact(RegexGrammar.text(regex.pattern()));
            case TextFormat.Choice choice -> exact(Grammar.choice(choice.texts().stream().map(Grammar::text).toList()));
            case TextFormat.Gbnf gbnf -> exact(GbnfGrammar.of(gbnf.rules()));
        };
    }

    /** Allows a space at the start, because some tokenizers write it before every text. */
    private static Grammar spaced(Grammar grammar) {
        return Grammar.sequence(Grammar.optional(Grammar.text(" ")), grammar);
    }

    /** Allows the space only if it does not become part of the reply. */
    private Grammar exact(Grammar grammar) { return texts.get().dropsFirstSpace() ? spaced(grammar) : grammar; }

    private Chosen withCalls(ChatRequest request, boolean forced, Optional<TextFormat> format) {
        Map<String, JsonNode> parameters = new LinkedHashMap<>(parameters(request.tools()));
        request.choice().name().ifPresent(name -> parameters.keySet().removeIf(other -> !other.equals(name)));
        if (parameters.isEmpty()) {
            throw new IllegalArgumentException(
                    "tool_choice requires a call of " + request.choice().name().orElse("a tool")
                            + ", expected one of the tools " + parameters(request.tools()).keySet());
        }
        ForcedCall call = ForcedCall.of(parameters, template);
        return forced
                ? compiled(spaced(call.grammar()), call.begin())
                : compiled(Grammar.choice(grammar(format.orElseThrow()),
                        spaced(Grammar.sequence(Grammar.optional(Grammar.text(call.begin())), call.grammar()))), "");
    }

    private Chosen compiled(Grammar grammar, String begin) {
        return new Chosen(Optional.of(GrammarConstraint.Compiled.exactly(grammar, texts.get(), ends)), begin,
                Optional.empty());
    }

    /** The parameter schemas of the tools, by tool name. */
    static Map<String, JsonNode> parameters(List<Map<String, Object>> tools) {
        Map<String, JsonNode> parameters = new LinkedHashMap<>();
        for (Map<String, Object> tool : tools) {
            JsonNode function = JSON.valueToTree(tool.getOrDefault("function", tool));
            ObjectNode schema = function.path("parameters").isObject()
                    ? JsonNodes.object(function.get("parameters"))
                    : JSON.createObjectNode();
            if (schema.isEmpty()) { schema.putObject("properties"); }
            schema.putIfAbsent("type", JSON.stringNode("object")); // arguments are always an object
            parameters.put(function.path("name").asString(""), schema);
        }
        return parameters;
    }
}
