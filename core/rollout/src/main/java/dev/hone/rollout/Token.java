package dev.hone.rollout;

/**
 * A token of a completion or a prompt.
 *
 * @param id for a token of an image, the id of the model's placeholder
 * @param logProb in nats under the sampling distribution ({@link Rollout#logProbs}); equal to {@code policyLogProb} for
 *         tokens of a prompt
 * @param policyLogProb in nats under the model's distribution at the temperature of the request (1 for greedy sampling
 *         and prompts); NaN for the first token of a prompt and for the tokens of images
 * @param topIds the most probable tokens at this position, the best first; {@link ReportedLogProbs#top} sets their
 *         number
 * @param topLogProbs log-probs of {@code topIds} under the same distribution as {@code policyLogProb}
 * @param version of the weights, see {@link RolloutEngine#weightsChanged}
 */
public record Token(int id, float logProb, float policyLogProb, int[] topIds, float[] topLogProbs, int version) {}
