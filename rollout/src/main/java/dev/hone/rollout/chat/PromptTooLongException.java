package dev.hone.rollout.chat;

/** Thrown if a conversation exceeds the context length of the model. */
public final class PromptTooLongException extends RuntimeException {
    PromptTooLongException(int tokens, int positions) {
        super("the prompt has " + tokens + " tokens, expected fewer than " + positions
                + ", the most that the model reads and writes: send a shorter one");
    }
}
