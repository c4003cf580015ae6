package dev.hone;

import module java.base;
import dev.hone.text.Message;

/**
 * A reply that is good or bad: a row for KTO and BCO.
 *
 * @param prompt the turns before the reply
 * @param label whether the reply is good
 */
public record LabelledAnswer(List<Message> prompt, String completion, boolean label) {
    public LabelledAnswer {
        prompt = Values.list("prompt", prompt);
        completion = Values.present("completion", completion);
    }

    /** A reply to a user's message. */
    public static LabelledAnswer of(String prompt, String completion, boolean good) {
        return new LabelledAnswer(Values.question(prompt), completion, good);
    }
}
