package dev.hone.rollout;

/**
 * Identifies the random numbers of a completion. The random number of a token depends only on the seed, this key and
 * the position of the token. The same request with the same key gives the same completion, even if other requests run
 * at the same time.
 *
 * @param prompt index of the prompt
 * @param sample index of the completion for this prompt
 * @param drawn number of tokens that earlier turns of a conversation sampled with this key
 */
public record DrawKey(int prompt, int sample, int drawn) {
    /** The key for the first completion of a prompt. */
    public static DrawKey of(int prompt) { return new DrawKey(prompt, 0, 0); }

    /** The key after more sampled tokens. */
    DrawKey after(int tokens) { return new DrawKey(prompt, sample, drawn + tokens); }
}
