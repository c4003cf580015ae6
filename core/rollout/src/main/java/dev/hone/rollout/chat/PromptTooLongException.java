package dev.hone.rollout.chat;

import dev.hone.config.HoneException;

/** Thrown if a conversation exceeds the context length of the model. */
public final class PromptTooLongException extends HoneException {
    PromptTooLongException(int tokens, int positions) {
        super("the prompt has " + tokens + " tokens, expected fewer than " + positions + ", the model's context length:"
                + " send a shorter prompt");
    }
}
