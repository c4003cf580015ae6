package dev.hone.rollout;

import module java.base;

/**
 * Receives the tokens of one request. It is called on the thread that drives the engine and blocks it, so give slow
 * work to another thread. An exception ends only this request and completes its future.
 */
@FunctionalInterface
public interface TokenListener {
    /** Ignores all tokens. */
    TokenListener NONE = token -> {};

    void onToken(Token token);

    /** Called before the first token if {@link ReportedLogProbs#prompt} is set. */
    default void onPrompt(List<Token> prompt) {}

    /** Called when the completion ends, before its future completes. */
    default void onFinished(Rollout rollout) {}

    /** Called by {@code submit} if the model's context length allows fewer new tokens than requested. */
    default void onShortened(int maxNewTokens) {}
}
