package dev.hone.text;

import module java.base;

/**
 * A message of a conversation.
 *
 * @param role the speaker
 * @param content the text, without template markers
 * @param extras other fields for chat templates (tool_calls, name, reasoning_content …), as JSON values (String,
 *         Number, Boolean, List, Map)
 */
public record Message(Role role, String content, Map<String, Object> extras) {
    public Message { extras = Map.copyOf(extras); }

    public Message(Role role, String content) { this(role, content, Map.of()); }

    /** Whether to train on this reply; {@code "weight": 0} in the data marks a reply that is only context. */
    public boolean isTrained() {
        return !(extras.get("weight") instanceof Number weight) || weight.doubleValue() != 0;
    }

    public static Message system(String content) { return new Message(Role.SYSTEM, content); }

    public static Message user(String content) { return new Message(Role.USER, content); }

    public static Message assistant(String content) { return new Message(Role.ASSISTANT, content); }
}
