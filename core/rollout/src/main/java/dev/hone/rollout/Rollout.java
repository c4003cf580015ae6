package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A finished completion of a prompt. Importance ratios need probabilities over the same tokens. With {@link #logProbs}
 * as the denominator, renormalise the numerator over {@link #supports}; {@link #policyLogProbs} cover the whole
 * vocabulary and need no support. To measure the KL divergence from another model, use {@link #policyLogProbs}, because
 * filters can make the result with {@link #logProbs} negative.
 *
 * <p>The completion of a {@link Conversation} can contain appended tokens, such as tool results. They have no
 * log-probs, supports or versions; these arrays have one entry per sampled token.
 *
 * @param prompt {@link PromptTokens#index} of the prompt
 * @param sample index of the completion for this prompt, from 0
 * @param promptIds tokens of the prompt
 * @param completionIds all sampled and appended tokens, including the end token if there is one
 * @param logProbs log-prob of each token in nats under the sampling distribution: after penalty, temperature,
 *         constraint and filters, renormalised; 0 for greedy sampling
 * @param policyLogProbs log-prob of each token in nats under the model's softmax over the whole vocabulary at the
 *         sampling temperature (1 if greedy), without penalty, constraint and filters
 * @param supports the tokens that could be sampled at each position; empty unless {@link AllowedTokens#kept}
 * @param stop the reason why the completion ended
 * @param text text of the completion without the end token, cut before a stop string; empty if the engine has no
 *         {@link TokenText}
 * @param observed start and end of each appended section in {@code completionIds}, in order
 * @param versions of the weights that chose each token, see {@link RolloutEngine#weightsChanged}
 */
public record Rollout(int prompt, int sample, int[] promptIds, int[] completionIds, float[] logProbs,
        float[] policyLogProbs, List<TokenSet> supports, StopReason stop, Optional<String> text, int[] observed,
        int[] versions) {
    /** A completion without appended tokens, sampled with the first version of the weights. */
    public Rollout(int prompt, int sample, int[] promptIds, int[] completionIds, float[] logProbs,
            float[] policyLogProbs, List<TokenSet> supports, StopReason stop, Optional<String> text) {
        this(prompt, sample, promptIds, completionIds, logProbs, policyLogProbs, supports, stop, text, new int[0],
                new int[completionIds.length]);
    }

    /** The loss weight of each token: 1 if it was sampled, 0 if it was appended. */
    public float[] weights() {
        float[] weights = new float[completionIds.length];
        Arrays.fill(weights, 1);
        for (int i = 0; i < observed.length; i += 2) { Arrays.fill(weights, observed[i], observed[i + 1], 0); }
        return weights;
    }

    /** Metrics of the lengths of completions, with TRL's names. */
    public static Map<String, Double> lengths(List<Rollout> rollouts) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        if (rollouts.isEmpty()) { return metrics; }
        var all = rollouts.stream().mapToInt(rollout -> rollout.completionIds().length).summaryStatistics();
        var ended = rollouts.stream().filter(rollout -> rollout.stop() != StopReason.LENGTH)
                .mapToInt(rollout -> rollout.completionIds().length).summaryStatistics();
        metrics.put("completions/mean_length", all.getAverage());
        metrics.put("completions/min_length", (double) all.getMin());
        metrics.put("completions/max_length", (double) all.getMax());
        metrics.put("completions/clipped_ratio", 1 - ended.getCount() / (double) all.getCount());
        if (ended.getCount() > 0) { metrics.put("completions/mean_terminated_length", ended.getAverage()); }
        return metrics;
    }
}
