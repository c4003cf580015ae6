package dev.hone;

import module java.base;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.text.Message;

/**
 * A conversation with replies to imitate: a row for SFT and distillation.
 *
 * @param messages the turns, with at least one reply of the assistant
 */
public record Demonstration(List<Message> messages) {
    public Demonstration { messages = Values.list("messages", messages); }

    /** A user's message with the reply. */
    public static Demonstration of(String prompt, String completion) {
        return of(Message.user(Values.present("prompt", prompt)),
                Message.assistant(Values.present("completion", completion)));
    }

    /**
     * A user's message with a record or an enum constant as the reply, as {@code model.answer(prompt, type)} reads it.
     *
     * @throws dev.hone.config.ConfigException if the type cannot be described
     */
    public static Demonstration of(String prompt, Object answer) {
        return of(prompt,
                AnswerType.ofValue(Values.present("answer", answer)).text(Values.present("prompt", prompt), answer));
    }

    /** A conversation. */
    public static Demonstration of(Message... messages) { return new Demonstration(Arrays.asList(messages)); }
}
