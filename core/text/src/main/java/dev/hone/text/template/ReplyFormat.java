package dev.hone.text.template;

import module java.base;
import dev.hone.decision.ReasoningFilter;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The format in which a model writes reasoning and tool calls. It reads replies as the inverse of the model's chat
 * template. Calls are read only if tools are offered; see {@link #withTools}. Immutable and thread-safe.
 *
 * <pre>{@code
 * ReplyParts parts = template.replyFormat().withTools(tools).read(prompt, reply);
 * }</pre>
 */
public final class ReplyFormat {
    /** For an unknown template: reasoning in {@code <think>} tags, and the calls of all known model families. */
    public static final ReplyFormat DEFAULT = new ReplyFormat(ReasoningMarks.DEFAULT, CallFormats.KNOWN, Map.of());

    private final ReasoningMarks reasoning;
    private final List<CallFormat> calls;
    private final Map<String, JsonNode> tools;
    private final Predicate<Message.Call> valid;

    ReplyFormat(ReasoningMarks reasoning, List<CallFormat> calls, Map<String, JsonNode> tools) {
        this(reasoning, calls, tools, _ -> true);
    }

    private ReplyFormat(ReasoningMarks reasoning, List<CallFormat> calls, Map<String, JsonNode> tools,
            Predicate<Message.Call> valid) {
        this.reasoning = reasoning;
        this.calls = calls;
        this.tools = tools;
        this.valid = valid;
    }

    /** The format of a template, or the default for plain text. */
    public static ReplyFormat of(Optional<ChatTemplate> template) {
        return template.map(ChatTemplate::replyFormat).orElse(DEFAULT);
    }

    /** @param offered JSON descriptions of the functions that the model can call, as chat templates get them */
    public ReplyFormat withTools(List<?> offered) {
        Map<String, JsonNode> schemas = new LinkedHashMap<>();
        for (Object tool : offered) {
            JsonNode json = JsonMapper.shared().valueToTree(tool);
            JsonNode function = json.has("function") ? json.get("function") : json;
            schemas.put(function.path("name").asString(""), function.path("parameters"));
        }
        return new ReplyFormat(reasoning, calls, schemas, valid);
    }

    /** Treats a reply as malformed if one of its calls fails this check of the arguments. */
    public ReplyFormat accepting(Predicate<Message.Call> check) {
        return new ReplyFormat(reasoning, calls, tools, check);
    }

    /** Also reads a reply that consists of a JSON call without marks. Constrained generation writes such calls. */
    public ReplyFormat withBareCalls() {
        return new ReplyFormat(reasoning, Stream.concat(calls.stream(), Stream.of(CallFormats.BARE)).toList(), tools,
                valid);
    }

    ReasoningMarks reasoning() { return reasoning; }

    /** Also knows the tags of other model families, because a reward model reads the answers of other models. */
    public ReasoningFilter reasoningFilter(boolean keeps) {
        return new ReasoningFilter(Stream.concat(reasoning.tags().stream(), ReasoningMarks.KNOWN.stream()).distinct()
                .map(pair -> List.of(pair.open(), pair.close())).toList(), keeps);
    }

    /** Reads the calls in an answer whose tools are unknown. Only marks that ordinary text lacks begin a call. */
    public ReplyParts readAnyCalls(String answer) {
        List<CallFormat> marked = calls.stream().filter(format -> format.reserved() && !format.isBare()).toList();
        CallReader.Result read = new CallReader(marked, Map.of(), valid).read(answer, true);
        return new ReplyParts("", read.text(), read.calls(), Optional.empty());
    }

    /** Treats the marks of reasoning as text. */
    public ReplyFormat withoutReasoning() { return new ReplyFormat(ReasoningMarks.NONE, calls, tools, valid); }

    /**
     * Reads a complete reply without its end token.
     *
     * @param prompt the rendered prompt or its end, which can open the reasoning
     */
    public ReplyParts read(String prompt, String reply) {
        ReplyParser parser = parser(prompt, List.of());
        parser.add(reply);
        parser.finish();
        return parser.parts();
    }

    /** Reads a reply whose prompt is unknown. If it closes reasoning that it has not opened, the prompt opened it. */
    public ReplyParts read(String reply) { return read(reasoning.impliedOpening(reply), reply); }

    /**
     * A parser for one reply during its generation.
     *
     * @param prompt the rendered prompt or its end
     * @param stops strings that end the reply outside of its reasoning
     */
    public ReplyParser parser(String prompt, List<String> stops) {
        CallReader reader = new CallReader(tools.isEmpty() ? List.of() : calls, tools, valid);
        return new ReplyParser(reasoning, reader, prompt, stops);
    }

    /** The text to add to a prompt so that the reply begins with its answer, without reasoning. */
    public String answerOpening(String prompt) { return reasoning.answerOpening(prompt); }

    /**
     * The text to add to a reply that stops inside its reasoning, so that the answer follows; empty for other replies.
     *
     * @param prompt the rendered prompt or its end
     * @param reply with its marks
     */
    public Optional<String> reasoningEnd(String prompt, String reply) {
        ReplyParser parser = parser(prompt, List.of());
        parser.add(reply);
        parser.finish();
        return parser.reasoningEnd();
    }

    /** The prompt for {@link #parser} if the reply continues a message, which can end inside its reasoning. */
    public String continued(String prompt, Message begun) {
        String text = begun.content().stripLeading();
        return reasoning.tags().stream().filter(pair -> text.startsWith(pair.open()) && !text.contains(pair.close()))
                .map(ReasoningMarks.Tags::open).findFirst().orElse(reasoning.hasChannels() ? prompt : "");
    }

    /** Whether a special token can be part of a mark. The parser needs the names of these tokens. */
    public boolean needs(String specialToken) { return !tools.isEmpty() || reasoning.contains(specialToken); }

    /** Whether a text contains a mark that opens or closes reasoning. */
    public boolean mentionsReasoning(String text) { return reasoning.occursIn(text); }
}
