package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import tools.jackson.databind.JsonNode;

/**
 * Finds tool calls in a reply of a model whose chat template is unknown. If it is known, use its {@link
 * dev.hone.text.template.ChatTemplate#replyFormat}.
 */
public final class ToolCallReader {
    private final ReplyFormat format;

    /** @param tools parameter schemas by function name; the model can call only these functions */
    public ToolCallReader(Map<String, JsonNode> tools) {
        this.format = ReplyFormat.DEFAULT.withTools(tools.entrySet().stream()
                .map(tool -> Map.of("name", tool.getKey(), "parameters", tool.getValue())).toList());
    }

    /**
     * A reply, separated into text and calls.
     *
     * @param text the text around the calls. It contains a call that cannot be read.
     */
    public record Reply(String text, List<ToolCall> calls) {}

    public ReplyFormat format() { return format; }

    /** Parses a complete reply with its special tokens, but without reasoning and end token. */
    public Reply read(String reply) {
        ReplyParts parts = format.withoutReasoning().read("", reply);
        return new Reply(parts.text(), parts.calls().stream().map(ToolCall::of).toList());
    }

    /**
     * The length of the text that is final. The rest could be the start of a call.
     *
     * @param unfinished the reply after the text that was final before
     * @param first whether no text was final before
     */
    public int certain(String unfinished, boolean first) {
        String before = first ? "" : ".";
        return format.withoutReasoning().parser("", List.of()).add(before + unfinished).text().length()
                - before.length();
    }
}
