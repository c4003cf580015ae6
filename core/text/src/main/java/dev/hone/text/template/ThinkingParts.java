package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;

/** Reasoning as the first part of a reply's content. Mistral's templates read it only there. */
final class ThinkingParts {
    private static final String CONTENT = "content";
    private static final String PROBE = "Reasoning7f3a";

    private ThinkingParts() {}

    /** Whether a template writes a part with reasoning, but not the reasoning in a field of the message. */
    static boolean areNeeded(ChatTemplate template) {
        Map<String, Object> reply = new HashMap<>(Map.of("role", "assistant", CONTENT, "Answer"));
        Message.REASONING_FIELDS.forEach(field -> reply.put(field, PROBE));
        if (written(template, reply).contains(PROBE)) { return false; }
        move(reply);
        String text = written(template, reply);
        return text.contains(PROBE) && !text.contains("'type'") && !text.contains("\"type\""); // not printed as a list
    }

    /** Moves the reasoning of a message into its content. */
    static void move(Map<String, Object> message) {
        if (!(message.get(Message.REASONING_FIELDS.getFirst()) instanceof String reasoning) || reasoning.isEmpty()) {
            return;
        }
        List<Object> parts = new ArrayList<>(List.of(Map.of("type", "thinking", "thinking", reasoning)));
        switch (message.get(CONTENT)) {
            case List<?> given -> parts.addAll(given);
            case String text when !text.isEmpty() -> parts.add(Map.of("type", "text", "text", text));
            case null, default -> {
            }
        }
        Message.REASONING_FIELDS.forEach(message::remove);
        message.put(CONTENT, parts);
    }

    private static String written(ChatTemplate template, Map<String, Object> reply) {
        try {
            return template.renderVariables(Map.of("messages",
                    List.of(Map.of("role", "user", CONTENT, "Question"), reply), "add_generation_prompt", false))
                    .text();
        } catch (TemplateException refused) {
            return "";
        }
    }
}
