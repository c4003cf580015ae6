package dev.hone.environment.guard;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Makes texts of environments harmless: a blank in the name of each special token prevents that a tool result ends its
 * turn and continues as another speaker.
 */
public record HarmlessText(Pattern special) {
    public static HarmlessText of(Vocabulary vocabulary) { return new HarmlessText(vocabulary.specialNames()); }

    public String of(String text) {
        return special.matcher(text).replaceAll(name -> Matcher
                .quoteReplacement(name.group().charAt(0) + " " + name.group().substring(1)));
    }

    public Message of(Message message) { return new Message(message.role(), of(message.content()), message.extras()); }
}
