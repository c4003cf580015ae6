package dev.hone.objective;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Segments;

/**
 * Log-probs and advantages of n sampled completions.
 *
 * @param completions the completions; their tokens are P
 * @param behaviour [P] nats, log-probs under the policy before the first update on this data, without gradient
 * @param advantages [P]; advantages of whole completions are repeated for each token
 * @param weights [P], 1 for a trained token, 0 for others: tokens of prompts, tool results or ignored completions
 * @param entropy [P] nats, entropy of the policy at each token, for {@link Need#ENTROPY}
 * @param critics output of each critic, for {@link Need#VALUES}: of rewards, then of costs if they are limited
 * @param totals counts of the step; rows are all completions including ignored ones, tokens are those with a weight
 * @param limit maximum length of a completion, the {@code max_completion_length} of the generation
 * @param groups number of consecutive completions for each prompt
 * @param taught output of a teacher, for {@link Need#TEACHER}
 */
public record RolloutInputs(CompletionInputs completions, Tensor behaviour, Tensor advantages, Tensor weights,
        Optional<Tensor> entropy, List<Critic> critics, LossDivisors totals, int limit, List<Integer> groups,
        Optional<Taught> taught) implements LossInputs {
    /** The metric for the change of the policy since it generated the completions, in nats per token. */
    public static final String APPROXIMATE_KL = "policy/approxkl_avg";

    public RolloutInputs {
        long tokens = completions.logProbs().count();
        LossInputs.requireLength(tokens, "behaviour, advantages and weights", behaviour, advantages, weights);
        entropy.ifPresent(given -> LossInputs.requireLength(tokens, "entropy", given));
        critics = List.copyOf(critics);
        groups = List.copyOf(groups);
        critics.forEach(given -> LossInputs.requireLength(tokens, "values", given.values()));
        if (limit < 1) {
            throw new IllegalArgumentException("completions of up to " + limit + " tokens: expected at least 1");
        }
    }

    /**
     * Output of a critic for the state before each token.
     *
     * @param values [P] with gradient
     * @param oldValues [P] before the first update on this data
     * @param returns [P] targets
     * @param crossEntropy [P] with gradient, for a critic with value bins
     */
    public record Critic(Tensor values, Tensor oldValues, Tensor returns, Optional<Tensor> crossEntropy) {
        public Critic {
            LossInputs.requireLength(values.count(), "values, old values and returns", values, oldValues, returns);
            crossEntropy.ifPresent(given -> LossInputs.requireLength(values.count(), "cross-entropy", given));
        }

        /** [P] error of the values: their cross-entropy, or their squared distance from the returns */
        public Tensor error() { return crossEntropy.orElseGet(() -> values.sub(returns).square()); }
    }

    /**
     * Output of a teacher for the sampled tokens.
     *
     * @param logProbs [P] nats, without gradient
     * @param known [P] 1 for the tokens of completions with a teacher, otherwise 0
     * @param distances [P] divergence between policy and teacher if whole distributions are compared; with gradient
     */
    public record Taught(Tensor logProbs, Tensor known, Optional<Tensor> distances) {
        public Taught {
            LossInputs.requireLength(known.count(), "teacher and known", logProbs, known);
            distances.ifPresent(all -> LossInputs.requireLength(known.count(), "distances", all));
        }
    }

    /** Replaces the advantages. */
    public RolloutInputs withAdvantages(Tensor other) {
        return new RolloutInputs(completions, behaviour, other, weights, entropy, critics, totals, limit, groups,
                taught);
    }

    /** [] this part's share of the sum over critics of their mean errors */
    public Tensor valueError() {
        return critics.stream().map(each -> tokenMean(each.error()))
                .reduce(Tensor::add).orElseThrow();
    }

    /** [P] log π − log π_old */
    public Tensor logRatios() { return completions.logProbs().sub(behaviour); }

    /** [P] k3 = e^d − d − 1 with d = log π_ref − log π, an estimate of KL(π ‖ π_ref) that is never negative */
    public Tensor referenceKl() {
        Tensor d = reference().sub(completions.logProbs());
        return Logistic.boundedExp(d).sub(d).sub(1);
    }

    /** Adds {@value #APPROXIMATE_KL}, ½·mean (log π − log π_old)², unless the metrics have it. */
    public Metrics withApproximateKl(Metrics metrics) {
        return metrics.has(APPROXIMATE_KL)
                ? metrics
                : metrics.mean(APPROXIMATE_KL, logRatios().square().mul(0.5), weights());
    }

    public Tensor reference() { return Need.REFERENCE.in(completions.reference()); }

    public Tensor presentEntropy() { return Need.ENTROPY.in(entropy); }

    /** The reward critic. */
    public Critic presentCritic() { return Need.VALUES.in(critics.stream().findFirst()); }

    /** Repeats the value of each completion for all its tokens: [n] becomes [P]. */
    public Tensor spread(Tensor perRow) { return perRow.indexSelect(0, completions.rows()); }

    /** [n] weighted sums over the tokens of each completion */
    public Tensor rowSums(Tensor perToken) {
        return Segments.sum(perToken.mul(weights), completions.rows(), completions.count());
    }

    /** [n] number of trained tokens in each completion */
    Tensor rowWeights() { return Segments.sum(weights, completions.rows(), completions.count()); }

    /** [n] weighted means over the tokens of each completion; 0 for a completion without trained tokens */
    public Tensor rowMeans(Tensor perToken) { return rowSums(perToken).div(rowWeights().clampMin(1)); }

    /** [n] 1 for a completion with trained tokens */
    public Tensor counted() { return rowWeights().gt(0).to(weights.dtype()); }

    /** [] this part's share of the mean over the tokens of the step */
    public Tensor tokenMean(Tensor perToken) {
        return perToken.mul(weights).sum().div(Math.max(totals.tokens(), 1));
    }

    /** [] this part's share of the mean over the completions of the step, from [n] */
    public Tensor rowMean(Tensor perRow) { return perRow.sum().div(totals.rows()); }
}
