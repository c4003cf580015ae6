package dev.hone.eval;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.train.data.PromptRow;

/**
 * Identifies a question by its whole prompt.
 *
 * @param system the system messages, and a digest of the tools
 * @param history the other turns before the last one
 * @param last the last message
 */
record PromptKey(String system, String history, String last) {
    static PromptKey of(PromptRow row) {
        List<Message> messages = row.prompt().messages();
        StringJoiner system = new StringJoiner("\n\n");
        StringJoiner history = new StringJoiner("\n\n");
        for (Message turn : messages.subList(0, messages.size() - 1)) {
            StringJoiner part = turn.role() == Role.SYSTEM ? system : history;
            part.add(turn.role().text() + ": " + turn.content());
            turn.toolCalls().forEach(call -> part.add(call.name() + call.arguments()));
        }
        if (row.prompt().prompt() instanceof Passage.Dialogue dialogue && !dialogue.tools().isEmpty()) {
            system.add("tools: " + Sha256.hex(dialogue.tools().toString().getBytes(StandardCharsets.UTF_8)));
        }
        return new PromptKey(system.toString(), history.toString(), row.text());
    }

    PromptKey withoutSystem() { return new PromptKey("", history, last); }

    /** The same for copies that differ only in blanks. */
    PromptKey normalised() { return new PromptKey(system, history, last.strip().replaceAll("\\s+", " ")); }
}
