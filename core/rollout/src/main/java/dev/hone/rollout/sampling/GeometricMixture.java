package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.model.backbone.Decoder;

/**
 * Samples from the geometric mixture of the policy and another model, ∝ π^(1−α)·π_other^α at each token. The softmax of
 * the mixed scores is this mixture.
 *
 * @param other model with the same vocabulary, owned by the caller
 * @param share α, in [0, 1]; 0 = only the policy
 */
public record GeometricMixture(Decoder other, double share) implements LogitsProcessor {
    public GeometricMixture {
        Sampling.require(share >= 0 && share <= 1, "the mixture weight of the other model", share, "0 to 1");
    }

    @Override public Optional<Decoder> guide() { return Optional.of(other); }

    @Override public TokenSet allowed(Written written) { return TokenSet.ALL; }

    @Override public float[] scores(float[] policy, Written written) {
        float[] guide = written.guideScores().orElseThrow();
        float[] mixed = new float[policy.length];
        for (int i = 0; i < mixed.length; i++) { mixed[i] = (float) ((1 - share) * policy[i] + share * guide[i]); }
        return mixed;
    }
}
