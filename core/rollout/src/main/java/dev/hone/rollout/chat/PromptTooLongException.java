package dev.hone.rollout.chat;

import dev.hone.config.HoneException;
import dev.hone.config.Internal;
import dev.hone.text.tokenizer.Tokenizer;

/** Thrown if a conversation or a text exceeds the context length of the model. */
public final class PromptTooLongException extends HoneException {
    @Internal
    public PromptTooLongException(int tokens, int positions) { this("", tokens, positions); }

    /** @param place begins the message */
    PromptTooLongException(String place, int tokens, int positions) {
        this(place + "the prompt has " + tokens + " tokens, expected fewer than " + positions);
    }

    private PromptTooLongException(String problem) {
        super(problem + ", the model's context length: send a shorter prompt");
    }

    /** Refuses a text that is far too long, without tokenizing it. */
    @Internal
    public static void refuseLong(Tokenizer tokenizer, String text, int positions) {
        if (tokenizer.longTexts().exceeds(text, positions)) {
            throw new PromptTooLongException("the prompt has " + text.length() + " characters, expected fewer than "
                    + positions + " tokens");
        }
    }
}
