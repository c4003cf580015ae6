package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.TemplateVariables;

/** A prompt or an answer: plain text, or turns for a chat template. */
public sealed interface Passage {
    /** The text without template markers. */
    String text();

    /** The turns; empty for plain text. */
    default List<Message> messages() { return List.of(); }

    /** Whether there is no text and no tool call. */
    default boolean isBlank() { return text().isBlank(); }

    /** Plain text without a template. */
    record Plain(String text) implements Passage {}

    /**
     * A list of turns; empty for an empty prompt.
     *
     * @param tools functions that the model can call, as JSON values; they require a chat template
     * @param variables of the chat template for this conversation, such as {@code enable_thinking}
     */
    record Dialogue(List<Message> messages, List<?> tools, Map<String, Object> variables) implements Passage {
        public Dialogue {
            messages = List.copyOf(messages);
            tools = List.copyOf(tools);
            variables = variables.isEmpty() ? Map.of() : TemplateVariables.checked(variables);
        }

        public Dialogue(List<Message> messages, List<?> tools) { this(messages, tools, Map.of()); }

        public Dialogue(List<Message> messages) { this(messages, List.of()); }

        /** Other turns with the same tools and variables. */
        public Dialogue with(List<Message> other) { return new Dialogue(other, tools, variables); }

        /** The renderer with the tools and variables of this conversation. */
        public ConversationRenderer renderer(ConversationRenderer general) {
            return general.withTools(tools).withVariables(variables);
        }

        @Override
        public String text() { return messages.stream().map(Message::content).collect(Collectors.joining("\n")); }

        /** A message with a tool call needs no text. */
        @Override public boolean isBlank() {
            return messages.stream().allMatch(turn -> turn.content().isBlank() && turn.extras().isEmpty());
        }
    }

    /** A single user message. */
    static Passage user(String text) { return new Dialogue(List.of(Message.user(text))); }

    /** A single assistant message. */
    static Passage assistant(String text) { return new Dialogue(List.of(Message.assistant(text))); }
}
