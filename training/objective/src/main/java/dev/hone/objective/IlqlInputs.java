package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Log-probs, Q and V values for the tokens of completions with rewards.
 *
 * @param logProbs [P] nats, the policy's log π of each token
 * @param critics the Q heads, usually two
 * @param targetQs [P] minimum of the target copies of the Q heads, without gradient
 * @param values [P] V of the state before each token
 * @param nextValues [P] V of the state after each token, 0 after the last token of a completion; without gradient
 * @param rewards [P]
 * @param weights [P] 1 for a token of a completion, 0 for a token without loss
 * @param totals counts of the step; tokens are those with a weight
 */
public record IlqlInputs(Tensor logProbs, List<QHead> critics, Tensor targetQs, Tensor values, Tensor nextValues,
        Tensor rewards, Tensor weights, LossDivisors totals) implements LossInputs {
    public IlqlInputs {
        critics = List.copyOf(critics);
        if (critics.isEmpty()) { throw new IllegalArgumentException("no Q head: expected at least one"); }
        long tokens = logProbs.count();
        for (QHead head : critics) {
            LossInputs.requireLength(tokens, "a Q head's values", head.values(), head.crossEntropy());
        }
        LossInputs.requireLength(tokens, "log-probs, target Qs, values, next values, rewards and weights", logProbs,
                targetQs, values, nextValues, rewards, weights);
    }

    /**
     * Output of a Q head.
     *
     * @param values [P] Q of each token
     * @param crossEntropy [P] −log softmax of Q over the vocabulary at each token
     */
    public record QHead(Tensor values, Tensor crossEntropy) {}

    /** [] this part's share of the mean over the tokens of the step */
    public Tensor tokenMean(Tensor perToken) {
        return perToken.mul(weights).sum().div(Math.max(totals.tokens(), 1));
    }
}
