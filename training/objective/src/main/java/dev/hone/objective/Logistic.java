package dev.hone.objective;

import dev.hone.config.Checks;
import dev.hone.tensor.Tensor;

/** Numerically stable parts of several losses. */
public final class Logistic {
    /** e^80 and its squared gradient fit into float32. */
    private static final double LARGEST_EXPONENT = 80;

    private Logistic() {}

    /** −(1−ε)·log σ(x) − ε·log σ(−x): logistic loss if a share ε of the labels is wrong. */
    public static Tensor smoothed(Tensor x, double epsilon) {
        Tensor right = x.logSigmoid().neg();
        return epsilon == 0 ? right : right.mul(1 - epsilon).sub(x.neg().logSigmoid().mul(epsilon));
    }

    /** e^x, constant beyond e^80. */
    public static Tensor boundedExp(Tensor x) { return x.clampMax(LARGEST_EXPONENT).exp(); }

    /** Rejects a step with fewer than two rows, in which a row would be compared with itself. */
    public static void requireTwo(LossDivisors totals, String reason) {
        new Checks().require(totals.rows() >= 2, "per_device_train_batch_size", totals.rows() + " in this step",
                "at least 2", reason).done();
    }
}
