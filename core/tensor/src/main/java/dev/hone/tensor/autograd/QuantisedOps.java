package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * Products with frozen quantised weights, see {@link Kernels#quantisedProduct}. A weight is a list of matrices whose
 * rows are concatenated. Weights get no gradient.
 */
public final class QuantisedOps {
    private QuantisedOps() {}

    /** Dequantises a whole matrix, [rows, columns]. Codes and scales are multiplied in float32. */
    public static Tensor dequantised(QuantisedMatrix matrix, DType dtype) {
        Tensor whole = Tensors.empty(dtype, matrix.device(), matrix.rows(), matrix.columns());
        Kernels.of(matrix.device()).dequantise(matrix, 0, whole);
        return whole;
    }

    /**
     * x [T, I] × weightᵀ [O, I] + bias → [T, O].
     *
     * @param bias [O], of the type of x
     */
    public static Tensor linear(Tape tape, Tensor x, List<? extends QuantisedMatrix> parts, Optional<Parameter> bias) {
        if (bias.filter(b -> b.value().count() != rows(parts)).isPresent()) { throw unfit(x, parts); }
        Tensor y = product(x, parts);
        bias.ifPresent(b -> y.addInPlace(b.value()));
        if (!tape.requiresGrad(x) && bias.filter(Parameter::trainable).isEmpty()) { return y; }
        return tape.record(y, gradient -> {
            bias.filter(Parameter::trainable).ifPresent(b -> b.accumulate(Ops.columnSums(gradient)));
            if (tape.requiresGrad(x)) { tape.addGradient(x, inputGradient(gradient, parts)); }
        });
    }

    /** x [T, I] × weightᵀ [O, I] → [T, O], without recording. */
    public static Tensor product(Tensor x, List<? extends QuantisedMatrix> parts) {
        if (parts.isEmpty() || x.rank() != 2 || !parts.stream()
                .allMatch(part -> part.columns() == x.size(1) && part.device().equals(x.device()))) {
            throw unfit(x, parts);
        }
        return Scope.tidy(() -> Kernels.of(x.device()).quantisedProduct(x, parts));
    }

    /** The gradient of the input, [T, I], from the gradient of the product, [T, O], without recording. */
    public static Tensor inputGradient(Tensor gradient, List<? extends QuantisedMatrix> parts) {
        if (parts.isEmpty() || gradient.rank() != 2 || gradient.size(1) != rows(parts)) {
            throw new IllegalArgumentException("input gradient of " + gradient.describe() + " and " + parts + ":"
                    + " expected the gradient of a product [T, O], where O is the total number of matrix rows");
        }
        return Scope.tidy(() -> Kernels.of(gradient.device()).quantisedGradient(gradient, parts));
    }

    private static long rows(List<? extends QuantisedMatrix> parts) {
        return parts.stream().mapToLong(QuantisedMatrix::rows).sum();
    }

    private static IllegalArgumentException unfit(Tensor x, List<? extends QuantisedMatrix> parts) {
        return new IllegalArgumentException("linear of " + x.describe() + " and " + parts + ": expected rows [T, I],"
                + " matrices of I columns on the same device and a bias for each of their rows");
    }
}
