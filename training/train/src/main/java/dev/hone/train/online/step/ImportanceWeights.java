package dev.hone.train.online.step;

import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Metrics;
import dev.hone.tensor.Segments;
import dev.hone.tensor.Tensor;
import dev.hone.train.plan.Corrections;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;

/**
 * Weights the gradient of sampled tokens by w = π/μ, with the policy π before the step and the weights μ that sampled
 * the tokens. Ratios above {@code most} are limited or left out (truncated importance sampling, as in TRL). Loss and
 * clipping see the unchanged log-probs.
 */
public record ImportanceWeights(Correction correction, double most) {
    private static final String RATIO = "sampling/importance_sampling_ratio/";
    private static final String MODIFIED = "sampling/frac_modified_importance_sampling_ratio";
    /** e^20 fits into every type. */
    private static final double LARGEST_LOG = 20;

    public static ImportanceWeights of(Corrections corrections) {
        return new ImportanceWeights(corrections.importance(), corrections.cap());
    }

    public boolean isOn() { return correction != Correction.NONE; }

    private boolean perSequence() {
        return correction == Correction.SEQUENCE_TRUNCATE || correction == Correction.SEQUENCE_MASK;
    }

    /**
     * Tokens with the log-probs of two policies.
     *
     * @param completions the tokens; only their order is used
     * @param policy [P] nats, before the step
     * @param sampler [P] nats
     * @param trained [P] 0 for tokens that are left out
     */
    public record Sampled(CompletionInputs completions, Tensor policy, Tensor sampler, Tensor trained) {
        private Tensor sums(Tensor perToken) { return Segments.sum(perToken, completions.rows(), completions.count()); }
    }

    /** [P] or [n] π/μ of each token or sequence */
    private Tensor ratios(Sampled tokens) {
        Tensor difference = tokens.policy().sub(tokens.sampler()).mul(tokens.trained());
        return (perSequence() ? tokens.sums(difference) : difference).clamp(-LARGEST_LOG, LARGEST_LOG).exp();
    }

    private Tensor limited(Tensor ratios) {
        return switch (correction) {
            case TOKEN_TRUNCATE, SEQUENCE_TRUNCATE -> ratios.clampMax(most);
            case TOKEN_MASK, SEQUENCE_MASK -> ratios.maskedFill(ratios.gt(most), 0);
            case NONE -> ratios.mul(0).add(1);
        };
    }

    /** [P] the weight of each token */
    Tensor weights(Sampled tokens) {
        Tensor weights = limited(ratios(tokens));
        return perSequence() ? weights.indexSelect(0, tokens.completions().rows()) : weights;
    }

    /** The completions with log-probs whose values are unchanged and whose gradients are weighted. */
    public CompletionInputs apply(Sampled tokens) {
        CompletionInputs given = tokens.completions();
        Tensor fixed = given.logProbs().detach();
        Tensor weighted = given.logProbs().sub(fixed).mul(weights(tokens)).add(fixed);
        return new CompletionInputs(weighted, given.reference(), given.completion(), given.rows(), given.count(),
                given.collisions());
    }

    /** Adds the metrics of TRL: the weights, and the share of ratios above the limit. */
    public void report(Metrics metrics, Sampled tokens) {
        Tensor ratios = ratios(tokens);
        Tensor counted = perSequence()
                ? tokens.sums(tokens.trained()).gt(0).to(ratios.dtype())
                : tokens.trained();
        Tensor weights = limited(ratios);
        metrics.mean(RATIO + "mean", weights, counted).max(RATIO + "max", weights.mul(counted)).mean(MODIFIED,
                ratios.gt(most).to(ratios.dtype()), counted);
    }
}
