package dev.hone.eval.statistics;

import module java.base;

/**
 * pass@k (Chen et al. 2021, arXiv 2107.03374): the probability that at least one of k programs is correct. This
 * estimate is unbiased and requires n ≥ k programs for each problem.
 */
public final class PassAtK {
    private PassAtK() {}

    /** 1 − C(n − c, k) / C(n, k), for c correct programs among n. */
    public static double of(int samples, int right, int k) {
        if (right < 0 || right > samples || k < 1 || k > samples) {
            throw new IllegalArgumentException("pass@" + k + " of " + right + " right programs among " + samples
                    + ": expected at least " + k + " programs for each problem");
        }
        double wrong = samples - right < k ? 0 : 1;
        for (int i = samples - right + 1; i <= samples && wrong > 0; i++) { wrong *= 1 - (double) k / i; }
        return 1 - wrong;
    }
}
