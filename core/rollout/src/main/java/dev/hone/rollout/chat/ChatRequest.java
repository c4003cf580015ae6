package dev.hone.rollout.chat;

import module java.base;
import dev.hone.text.Image;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;

/**
 * A conversation that the model answers.
 *
 * @param tools functions that the model can call, each as {@code {"type": "function", "function": {"name",
 *         "description", "parameters"}}}
 * @param choice whether the model calls a tool
 * @param schema JSON schema for the reply; empty = any text
 * @param continues whether the reply continues the last message, which must be from the assistant
 * @param variables additional variables for the chat template, such as {@code enable_thinking}
 */
public record ChatRequest(List<Message> messages, List<Map<String, Object>> tools, ToolChoice choice,
        Optional<JsonNode> schema, boolean continues, Map<String, Object> variables, ReplyOptions options) {
    /** Whether the model calls a tool, and which one. */
    public record ToolChoice(Kind kind, Optional<String> name) {
        public static final ToolChoice AUTO = new ToolChoice(Kind.AUTO, Optional.empty());
        public static final ToolChoice NONE = new ToolChoice(Kind.NONE, Optional.empty());
        public static final ToolChoice REQUIRED = new ToolChoice(Kind.REQUIRED, Optional.empty());

        /** The kinds of tool choice. */
        public enum Kind {
            /** The model decides. */
            AUTO,
            /** The model calls no tool. */
            NONE,
            /** The model must call a tool, or the named tool. */
            REQUIRED
        }

        public static ToolChoice of(String name) { return new ToolChoice(Kind.REQUIRED, Optional.of(name)); }
    }

    public ChatRequest {
        messages = List.copyOf(messages);
        tools = List.copyOf(tools);
        variables = Map.copyOf(variables);
    }

    public ChatRequest(List<Message> messages, ReplyOptions options) {
        this(messages, List.of(), ToolChoice.AUTO, Optional.empty(), false, Map.of(), options);
    }

    /** A conversation with one question. */
    public static ChatRequest of(String question) {
        return new ChatRequest(List.of(Message.user(question)), ReplyOptions.DEFAULT);
    }

    public ChatRequest with(List<Map<String, Object>> other, ToolChoice chosen) {
        return new ChatRequest(messages, other, chosen, schema, continues, variables, options);
    }

    public ChatRequest with(ReplyOptions other) {
        return new ChatRequest(messages, tools, choice, schema, continues, variables, other);
    }

    /** Requires a JSON reply that matches a schema. */
    public ChatRequest withSchema(JsonNode other) {
        return new ChatRequest(messages, tools, choice, Optional.of(other), continues, variables, options);
    }

    /** The same request with copies of its images, whose cached features no other salt shares. */
    ChatRequest salted(String salt) {
        if (salt.isEmpty()) { return this; }
        return new ChatRequest(messages.stream().map(message -> Image.occursIn(message.content())
                ? new Message(message.role(), Image.replace(message.content(), image -> image.salted(salt).tag()),
                        message.extras())
                : message).toList(), tools, choice, schema, continues, variables, options);
    }
}
