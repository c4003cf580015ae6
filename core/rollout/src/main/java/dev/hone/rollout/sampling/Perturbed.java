package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.model.head.QValueHeads;
import dev.hone.tensor.Tensor;

/**
 * Samples from the perturbed policy of implicit language Q-learning (arXiv 2206.11871, §4.2), ∝ π·e^(β(Q − V)). Q is
 * the smallest value of the target Q heads. The advantage of each token is added to its score before temperature and
 * filters, as in trlX.
 *
 * @param heads on the policy's hidden states, owned by the caller
 * @param beta β, at least 0; 0 = only the policy
 * @param inner another constraint that applies, too
 */
public record Perturbed(QValueHeads heads, double beta, LogitsProcessor inner) implements LogitsProcessor {
    public Perturbed {
        Sampling.require(beta >= 0 && beta < Double.POSITIVE_INFINITY, "the weight of the advantage", beta,
                "a number of at least 0");
        if (inner.guide().isPresent() || inner.reader().isPresent()) {
            throw new IllegalArgumentException(
                    "the inner constraint uses its own model: expected a constraint that depends only on tokens");
        }
    }

    /** Without another constraint. */
    public static Perturbed by(QValueHeads heads, double beta) {
        return new Perturbed(heads, beta, LogitsProcessor.NONE);
    }

    @Override public TokenSet allowed(Written written) { return inner.allowed(written); }

    @Override public boolean complete(Written written) { return inner.complete(written); }

    @Override public Optional<UnaryOperator<Tensor>> reader() { return Optional.of(heads::advantages); }

    @Override public float[] scores(float[] policy, Written written) {
        float[] innerScores = inner.scores(policy, written);
        float[] advantages = written.guideScores().orElseThrow();
        float[] perturbed = new float[innerScores.length];
        for (int i = 0; i < perturbed.length; i++) { perturbed[i] = (float) (innerScores[i] + beta * advantages[i]); }
        return perturbed;
    }
}
