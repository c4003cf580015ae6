package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.Tensor;

/** The factor of all losses in the current training step. It keeps small gradients from becoming zero in float16. */
public final class LossScale {
    private static final ScopedValue<Double> FACTOR = ScopedValue.newInstance();

    private LossScale() {}

    /** Runs forward and backward passes. The caller divides their gradients by the factor. */
    public static <T> T with(double factor, Supplier<T> passes) {
        return ScopedValue.where(FACTOR, factor).call(passes::get);
    }

    /** 1 outside {@link #with}. */
    public static double factor() { return FACTOR.orElse(1.0); }

    /** Computes the gradients of the scaled loss. Training steps call this instead of {@link Tensor#backward()}. */
    public static void backward(Tensor loss) { (factor() == 1 ? loss : loss.mul(factor())).backward(); }
}
