package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Segments;

/**
 * Log-probs of n completions. The tokens of all completions are concatenated in order. Each completion has at least one
 * token.
 *
 * @param logProbs [P] float, nats, the policy's log π(token | tokens before)
 * @param reference [P], log-probs of the reference model, if needed
 * @param completion [P], 1 for a token of the completion, 0 for a token of the prompt
 * @param rows [P] int64, index of the token's completion
 * @param count n
 * @param collisions [P], log Σ_v π_v² at each token, if needed
 */
public record CompletionInputs(Tensor logProbs, Optional<Tensor> reference, Tensor completion, Tensor rows, int count,
        Optional<Tensor> collisions) {
    public CompletionInputs {
        long tokens = logProbs.count();
        LossInputs.requireLength(tokens, "log-probs, completion and rows", logProbs, completion, rows);
        reference.ifPresent(given -> LossInputs.requireLength(tokens, "reference", given));
        collisions.ifPresent(given -> LossInputs.requireLength(tokens, "collisions", given));
    }

    public CompletionInputs withReference(Tensor given) {
        return new CompletionInputs(logProbs, Optional.of(given), completion, rows, count, collisions);
    }

    /** Replaces the reference model's log-probs by 0, so that log-ratios become the policy's log-probs. */
    public CompletionInputs withoutReference() { return withReference(logProbs.detach().mul(0)); }

    /** [n] log π of each completion */
    public Tensor sums() { return perRow(logProbs.mul(completion)); }

    /** [n] log π_ref of each completion */
    public Tensor referenceSums() { return perRow(Need.REFERENCE.in(reference).mul(completion)); }

    /** [n] log π − log π_ref of each completion; subtracted per token first, which is more precise */
    public Tensor logRatios() { return perRow(logProbs.sub(Need.REFERENCE.in(reference)).mul(completion)); }

    /** [n] length of each completion in tokens */
    public Tensor lengths() { return perRow(completion); }

    /** [n] mean log π over the tokens of each completion */
    public Tensor means() { return sums().div(lengths()); }

    /** [n] mean over tokens of log π − log Σ_v π_v²; 0 if the tokens are as likely as average samples */
    public Tensor alignment() {
        return perRow(logProbs.sub(Need.COLLISIONS.in(collisions)).mul(completion)).div(lengths());
    }

    /** [] −Σ log π over all tokens, including prompts if they are part of the inputs */
    public Tensor negativeLogLikelihood() { return logProbs.sum().neg(); }

    /**
     * Multiplies the log-probs after the first {@code limits} [n] tokens of each completion by a factor; the lengths do
     * not change.
     */
    public CompletionInputs discounted(Tensor limits, double factor) {
        Tensor lengths = lengths();
        Tensor starts = lengths.cumsum(0).sub(lengths).indexSelect(0, rows);
        Tensor places = completion.cumsum(0).sub(starts); // 1 for the first token
        Tensor beyond = places.gt(limits.indexSelect(0, rows)).to(logProbs.dtype());
        Tensor factors = beyond.mul(factor - 1).add(1);
        return new CompletionInputs(logProbs.mul(factors), reference.map(given -> given.mul(factors)), completion,
                rows, count, collisions);
    }

    /** [P] 1 for the first token of each completion */
    public Tensor firsts() {
        Tensor ones = logProbs.detach().mul(0).add(1);
        Tensor counts = perRow(ones);
        Tensor before = counts.cumsum(0).sub(counts).indexSelect(0, rows);
        return ones.cumsum(0).sub(before).eq(1).to(logProbs.dtype());
    }

    private Tensor perRow(Tensor perToken) { return Segments.sum(perToken, rows, count); }
}
