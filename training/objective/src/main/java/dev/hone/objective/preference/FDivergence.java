package dev.hone.objective.preference;

import dev.hone.objective.Logistic;
import dev.hone.tensor.Tensor;

/**
 * Score of a log-ratio u = log π/π_ref: f′(π/π_ref) for the f-divergence between policy and reference model (arXiv
 * 2309.16240, table 1).
 */
public enum FDivergence {
    /** u. */
    REVERSE_KL,
    /** 1 − e^(−u), with the exponent limited to 80. */
    FORWARD_KL,
    /** log 2 + log σ(u). */
    JS_DIVERGENCE,
    /** (e^((α−1)u) − 1)/(α − 1), with the exponent limited to 80; u if α is 1. */
    ALPHA_DIVERGENCE;

    Tensor score(Tensor u, double alpha) {
        return switch (this) {
            case REVERSE_KL -> u;
            case FORWARD_KL -> Logistic.boundedExp(u.neg()).neg().add(1);
            case JS_DIVERGENCE -> u.logSigmoid().add(Math.log(2));
            case ALPHA_DIVERGENCE -> alpha == 1 ? u : Logistic.boundedExp(u.mul(alpha - 1)).sub(1).div(alpha - 1);
        };
    }
}
