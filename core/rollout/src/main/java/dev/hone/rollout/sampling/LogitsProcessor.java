package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.Tensor;

/**
 * Restricts or changes the distribution of the next token. The policy's distribution is renormalised over the allowed
 * tokens before filters and sampling. Methods are called on the generating thread for one completion at a time, and
 * must be deterministic.
 */
@FunctionalInterface
public interface LogitsProcessor {
    /** Allows the whole vocabulary. */
    LogitsProcessor NONE = written -> TokenSet.ALL;

    /**
     * The allowed next tokens; at least one.
     *
     * @param written the completion so far
     */
    TokenSet allowed(Written written);

    /** Whether the completion is finished, so that no token follows. Called after each token. */
    default boolean complete(Written written) { return false; }

    /**
     * Changes the scores for sampling. The log-probs of tokens come from the new scores, too.
     *
     * @param policy [V] scores of the policy; do not change them
     * @return [V]
     */
    default float[] scores(float[] policy, Written written) { return policy; }

    /**
     * Changes the result of {@link #scores} only for the draw. The policy's log-probs of tokens stay as they are.
     *
     * @param scores [V]; do not change them
     */
    default float[] biased(float[] scores, Written written) { return scores; }

    /**
     * The likely next token where this constraint leaves hardly any choice. The engine only uses it as a draft.
     *
     * @param proposed tokens that may follow the written ones, and need not be allowed
     */
    default OptionalInt forced(Written written, int[] proposed) { return OptionalInt.empty(); }

    /**
     * A second model that reads the same tokens as the policy. Its scores are in {@link Written#guideScores}. It must
     * have the vocabulary of the policy, and it needs memory for a second cache.
     */
    default Optional<Decoder> guide() { return Optional.empty(); }

    /**
     * A head on the policy's hidden states, [N, D] → [N, V]. Its scores are in {@link Written#guideScores}. It cannot
     * be combined with a guide.
     */
    default Optional<UnaryOperator<Tensor>> reader() { return Optional.empty(); }

    /**
     * An unfinished completion.
     *
     * @param prompt index of the prompt
     * @param sample index of the completion for this prompt
     * @param promptIds tokens of the prompt; do not change them
     * @param ids the tokens so far
     * @param guideScores [V] scores of the guide or the reader for the next token; empty without them and in
     *         {@link LogitsProcessor#complete}
     */
    record Written(int prompt, int sample, int[] promptIds, int[] ids, Optional<float[]> guideScores) {}
}
