package dev.hone.train.verdict;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.task.Facts;

/**
 * A reply that a row trains, with its prompt.
 *
 * @param answer empty for a text without a prompt, which the model only continues
 */
record Turn(Passage prompt, Optional<ReplyParts> answer) {
    private static final int OPENING_WORDS = 8;

    /** @param all whether the earlier replies of a dialogue are trained too */
    static List<Turn> of(Sample row, ReplyFormat format, boolean all) {
        if (row.answers().isEmpty()) { return List.of(); }
        Passage answer = row.answers().getFirst();
        if (row.prompt().isBlank()) { return List.of(new Turn(opening(answer.text()), Optional.empty())); }
        List<Turn> turns = new ArrayList<>();
        if (all && row.prompt() instanceof Passage.Dialogue dialogue) {
            List<Message> messages = dialogue.messages();
            for (int i : PromptedReply.trained(messages)) {
                if (messages.get(i).isTrained() && messages.get(i - 1).role() != Role.SYSTEM) {
                    turns.add(new Turn(dialogue.with(messages.subList(0, i)),
                            Optional.of(parts(messages.get(i), format))));
                }
            }
        }
        turns.add(new Turn(row.prompt(), Optional.of(answer.messages().isEmpty()
                ? format.read(answer.text())
                : parts(answer.messages().getFirst(), format))));
        return turns;
    }

    private static Passage opening(String text) {
        String words = Stream.of(text.strip().split("(?<=\\s)", OPENING_WORDS + 1)).limit(OPENING_WORDS)
                .collect(Collectors.joining()).strip();
        int length = Math.min(words.codePointCount(0, words.length()), 8 * OPENING_WORDS);
        return new Passage.Plain(words.substring(0, words.offsetByCodePoints(0, length)));
    }

    private static ReplyParts parts(Message reply, ReplyFormat format) {
        return reply.hasToolCalls() || !reply.reasoning().isEmpty()
                ? ReplyParts.of(reply)
                : format.read(reply.content());
    }

    String question() { return Facts.question(prompt); }
}
