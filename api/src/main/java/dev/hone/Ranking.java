package dev.hone;

import module java.base;
import dev.hone.text.Message;

/**
 * Several replies to a prompt in their order: a row for reward models that learn from rankings.
 *
 * @param prompt the turns before the replies
 * @param answers the best one first
 */
public record Ranking(List<Message> prompt, List<String> answers) {
    public Ranking {
        prompt = Values.list("prompt", prompt);
        answers = Values.list("answers", answers);
    }

    /** Replies to a user's message, the best one first. */
    public static Ranking of(String prompt, String... answers) {
        return new Ranking(Values.question(prompt), Arrays.asList(answers));
    }
}
