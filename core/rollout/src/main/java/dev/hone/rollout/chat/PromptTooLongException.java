package dev.hone.rollout.chat;

import dev.hone.config.HoneException;
import dev.hone.config.Internal;

/** Thrown if a conversation or a text exceeds the context length of the model. */
public final class PromptTooLongException extends HoneException {
    @Internal
    public PromptTooLongException(int tokens, int positions) { this("", tokens, positions); }

    /** @param place begins the message */
    PromptTooLongException(String place, int tokens, int positions) {
        super(place + "the prompt has " + tokens + " tokens, expected fewer than " + positions
                + ", the model's context length:"
                + " send a shorter prompt");
    }
}
