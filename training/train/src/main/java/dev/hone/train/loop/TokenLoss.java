package dev.hone.train.loop;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.LossScale;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.text.encode.Example;

/** A loss that is a sum over tokens. It is differentiated in chunks while the logits of each chunk are in memory. */
public interface TokenLoss {
    /**
     * Returns the divisors of a step: the number of rows and of trained tokens.
     *
     * @param rows rows of all micro-batches and ranks
     */
    default LossDivisors divisors(List<Example> rows) {
        return new LossDivisors(rows.size(), rows.stream().mapToInt(row -> row.packed().trained()).sum());
    }

    /**
     * Prepares the loss of a micro-batch before the forward pass. Its tensors belong to the open scope.
     *
     * @param rows the rows in the policy's input format
     * @param step {@link #divisors} of the whole step
     */
    Chunks over(List<Example> microbatch, TokenBatch rows, LossDivisors step);

    /** Returns metrics that are computed from the mean loss of an evaluation, such as perplexity. */
    default Map<String, Double> derived(double loss) { return Map.of(); }

    /** Whether the loss reads only the logits and the weight of each token, so that its rows can share a pass with others. */
    default boolean isPerToken() { return false; }

    /** Computes the loss of a micro-batch in successive chunks. */
    @FunctionalInterface
    interface Chunks {
        /** Returns the number of tokens in the chunk that begins at {@code first}, at most {@code most}. */
        default long together(long first, long most) { return most; }

        /**
         * @param scores [R, V] logits of the chunk
         * @param first index of the chunk's first token among all trained tokens
         * @param trains whether to compute the gradient
         */
        Value of(FusedCrossEntropy scores, long first, boolean trains);
    }

    /**
     * @param loss scalar, []
     * @param byScores gradient by the logits, [R, V]; undefined in an evaluation
     */
    record Value(Tensor loss, Tensor byScores) {}

    /** Adapts an objective that only needs the log-prob of each token and the mean log-prob over the vocabulary. */
    static TokenLoss of(Objective<TokenInputs> objective) {
        return new TokenLoss() {
            @Override public Chunks over(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
                return (scores, first, trains) -> {
                    Tensor logProbs = scores.readings().logProbs().leaf();
                    Tensor means = scores.readings().meanLogProbs().leaf();
                    Tensor value = objective.compute(new TokenInputs(logProbs, means,
                            rows.weights().narrow(0, first, logProbs.count()), step.tokens()));
                    if (!trains) { return new Value(value.detach(), scores.scores()); }
                    LossScale.backward(value);
                    return new Value(value.detach(), scores.gradient(logProbs.grad(), means.gradOrZeros()));
                };
            }

            @Override public boolean isPerToken() { return true; }

            @Override public Map<String, Double> derived(double loss) { return Map.of("perplexity", Math.exp(loss)); }
        };
    }
}
