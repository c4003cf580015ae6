package dev.hone;

import module java.base;
import dev.hone.text.Message;

/**
 * A better and a worse reply to a prompt: a row for DPO, its relatives and reward models.
 *
 * @param prompt the turns before the replies
 */
public record Preference(List<Message> prompt, String chosen, String rejected) {
    public Preference {
        prompt = Values.list("prompt", prompt);
        chosen = Values.present("chosen", chosen);
        rejected = Values.present("rejected", rejected);
    }

    /** Two replies to a user's message. */
    public static Preference of(String prompt, String chosen, String rejected) {
        return new Preference(Values.question(prompt), chosen, rejected);
    }
}
