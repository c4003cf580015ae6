package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;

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
     */
    record Dialogue(List<Message> messages, List<?> tools) implements Passage {
        public Dialogue {
            messages = List.copyOf(messages);
            tools = List.copyOf(tools);
        }

        public Dialogue(List<Message> messages) { this(messages, List.of()); }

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
