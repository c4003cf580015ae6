package dev.hone.rollout;

/**
 * Receives the progress of a generation, on the thread that runs it. An exception ends the generation and is rethrown.
 */
@FunctionalInterface
public interface GenerationListener {
    /** Ignores all events. */
    GenerationListener NONE = (prompt, sample, token) -> {};

    /**
     * Called for each new token. The tokens of one completion arrive in order; different completions are interleaved.
     */
    void onToken(int prompt, int sample, int token);

    /** Called when a completion ends. */
    default void onFinished(Rollout rollout) {}

    /** Called if the model's context length allows fewer new tokens than requested. */
    default void onShortened(int prompt, int maxNewTokens) {}
}
