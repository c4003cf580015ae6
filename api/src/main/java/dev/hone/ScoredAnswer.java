package dev.hone;

import module java.base;
import dev.hone.text.Message;

/**
 * A reply with a score or a class: a row for ILQL and for reward models that predict scores.
 *
 * @param prompt the turns before the reply
 */
public record ScoredAnswer(List<Message> prompt, String completion, double score) {
    public ScoredAnswer {
        prompt = Values.list("prompt", prompt);
        completion = Values.present("completion", completion);
    }

    /** A reply to a user's message. */
    public static ScoredAnswer of(String prompt, String completion, double score) {
        return new ScoredAnswer(Values.question(prompt), completion, score);
    }
}
