package dev.hone.tensor;

import module java.base;
import org.bytedeco.pytorch.Scalar;

/**
 * Helpers to call the libtorch binding. They free scalars immediately and shorten libtorch's errors to one line with
 * both shapes.
 */
public final class Calls {
    private Calls() {}

    static Tensor scalar(double value, Function<Scalar, org.bytedeco.pytorch.Tensor> op) {
        try (Scalar scalar = new Scalar(value)) {
            return Tensor.wrap(op.apply(scalar));
        }
    }

    /** A separate handle for a tensor in a tuple, whose own handle is freed with the tuple. */
    public static Tensor handle(org.bytedeco.pytorch.Tensor inTuple) {
        return Tensor.wrap(new org.bytedeco.pytorch.Tensor(inTuple));
    }

    static void withScalar(double value, Consumer<Scalar> op) {
        try (Scalar scalar = new Scalar(value)) {
            op.accept(scalar);
        }
    }

    public static Tensor binary(Tensor left, String op, Tensor right, UnaryOperator<org.bytedeco.pytorch.Tensor> call) {
        return Tensor.wrap(change(left, op, right, call));
    }

    /** For in-place ops. The binding returns the same handle, which must not be wrapped again. */
    static org.bytedeco.pytorch.Tensor change(Tensor left, String op, Tensor right,
            UnaryOperator<org.bytedeco.pytorch.Tensor> call) {
        if (!op.equals("copyFrom")) { MetaOps.requireTogether(op, left, right); }
        try {
            return call.apply(right.raw());
        } catch (RuntimeException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new IllegalArgumentException(
                    op + " of " + left.describe() + " and " + right.describe() + ": " + reason, e);
        }
    }
}
