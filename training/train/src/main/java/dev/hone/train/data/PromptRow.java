package dev.hone.train.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyParts;

/**
 * A prompt in text and tokens.
 *
 * @param index among the prompts of the run
 * @param ids token ids
 */
public record PromptRow(int index, Sample prompt, int[] ids) {
    /** The text of the prompt's last message. */
    public String text() { return prompt.messages().getLast().content(); }

    /** All turns of a prompt, for a reader. A single message needs no role. */
    public static String dialogue(List<Message> turns) {
        if (turns.size() == 1) { return turns.getFirst().content(); }
        return turns.stream().map(turn -> turn.role().text() + ": "
                + (turn.hasToolCalls() ? ReplyParts.of(turn).answerWithCalls() : turn.content()))
                .collect(Collectors.joining("\n\n"));
    }
}
