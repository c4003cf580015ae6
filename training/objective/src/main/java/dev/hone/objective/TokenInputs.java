package dev.hone.objective;

import dev.hone.tensor.Tensor;

/**
 * Log-probs of the trained tokens. The losses are sums over tokens and can be computed in chunks; {@code tokensInStep}
 * covers the whole step, so that chunks and micro-batches add up to one large batch.
 *
 * @param logProbs [R] float32, nats, log π(token | tokens before)
 * @param meanLogProbs [R] float32, nats, mean of log π over the vocabulary at the same position
 * @param weights [R] float32, weight of each token
 * @param tokensInStep number of trained tokens in the step
 */
public record TokenInputs(Tensor logProbs, Tensor meanLogProbs, Tensor weights,
        double tokensInStep) implements LossInputs {}
