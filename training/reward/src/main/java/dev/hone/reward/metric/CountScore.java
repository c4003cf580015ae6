package dev.hone.reward.metric;

/** A score that depends only on sums of counts over rows, such as BLEU or perplexity. */
@FunctionalInterface
public interface CountScore {
    /** Computes the score of a set from the summed counts. */
    double score(double[] sums);
}
