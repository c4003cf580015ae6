package dev.hone.objective;

/**
 * Estimators of KL(π ‖ π_ref) at a sampled token, from x = log π − log π_ref (Schulman 2020, "Approximating KL
 * divergence").
 */
public enum KlEstimator {
    /** x: unbiased; can be negative. */
    K1,
    /** |x|. */
    ABS,
    /** ½x²: never negative; biased, low variance. */
    MSE,
    /**
     * e^(−x) − 1 + x: unbiased and never negative; biased as a reward, because its gradient is. The exponent is limited
     * to 80.
     */
    K3,
    /** The exact KL divergence of both distributions. */
    FULL;

    private static final double LARGEST_EXPONENT = 80;

    /**
     * @param logRatio x, nats
     * @param full exact KL divergence at this position, nats; used only by {@link #FULL}
     */
    public double of(double logRatio, double full) {
        return switch (this) {
            case K1 -> logRatio;
            case ABS -> Math.abs(logRatio);
            case MSE -> 0.5 * logRatio * logRatio;
            case K3 -> Math.exp(Math.min(-logRatio, LARGEST_EXPONENT)) - 1 + logRatio;
            case FULL -> full;
        };
    }
}
