package dev.hone.objective.advantage;

/**
 * The weight β of the KL penalty: constant, or adapted to a target (arXiv 1909.08593, §2.2) by β ← β·(1 +
 * clip(KL/target − 1, ±0.2)·n/horizon).
 *
 * @param beta the weight
 * @param target KL divergence in nats per completion; 0 for a constant weight
 * @param horizon number of completions after which an error of 0.2 has changed β by about 20 %
 */
public record KlController(double beta, double target, double horizon) {
    private static final double MOST = 0.2;

    public KlController {
        if (!(beta >= 0) || !(target >= 0) || !(horizon > 0)) {
            throw new IllegalArgumentException("beta " + beta + ", target " + target + ", horizon " + horizon
                    + ": expected beta and target of at least 0 and a horizon above 0");
        }
    }

    /** A constant weight. */
    public static KlController fixed(double beta) { return new KlController(beta, 0, 1); }

    /**
     * The controller after a step.
     *
     * @param kl mean KL divergence of the step's completions, nats
     * @param completions number of completions in the step
     */
    public KlController after(double kl, int completions) {
        if (target == 0 || Double.isNaN(kl)) { return this; }
        double error = Math.clamp(kl / target - 1, -MOST, MOST);
        return withBeta(beta * (1 + error * completions / horizon));
    }

    /** Replaces the weight. */
    public KlController withBeta(double other) { return new KlController(other, target, horizon); }
}
