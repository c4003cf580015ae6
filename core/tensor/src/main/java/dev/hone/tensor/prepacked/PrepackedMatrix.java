package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * A copy of a matrix in the fastest layout for products with few rows, for steps that multiply by it repeatedly. Later
 * changes to the original matrix have no effect.
 */
public interface PrepackedMatrix extends AutoCloseable {
    /**
     * Packs a matrix. The copy takes at most as much memory as the matrix, until it is closed.
     *
     * @param weight [O, I]
     * @param rows approximate number of rows in later products
     * @return empty if no such layout exists for this build, processor or type
     */
    static Optional<PrepackedMatrix> of(Tensor weight, long rows) {
        if (!weight.device().isCpu()) { return Optional.empty(); }
        if (weight.dtype() == DType.BFLOAT16) { return OneDnnMatrix.of(weight, rows); }
        return Kernels.of(weight.device()).vectorised(weight)
                ? VectorMatrix.of(weight)
                : OneDnnMatrix.of(weight, rows);
    }

    /**
     * Packs quantised matrices as one, with their rows concatenated. On a CPU, the codes are widened in registers; on a
     * GPU, the copy is dense.
     *
     * @return empty if the processor or the quantisation format is not supported
     */
    static Optional<PrepackedMatrix> of(List<? extends QuantisedMatrix> parts) {
        Device device = parts.getFirst().device();
        if (!device.isCpu()) { return Optional.of(DenseMatrix.of(parts)); }
        try (Scope scope = Scope.open()) {
            Tensor number = Tensors.zeros(DType.FLOAT32, device, 1);
            return Kernels.of(device).vectorised(number) ? CodePacker.of(parts) : Optional.empty();
        }
    }

    /**
     * Packs a dense matrix [O, I] and rounds its weights to 8 bits.
     *
     * @return empty if the device, the type or the number of inputs is not supported
     */
    static Optional<PrepackedMatrix> rounded(Tensor weight) {
        try (Scope scope = Scope.open()) {
            Tensor plain = weight.contiguous();
            return Kernels.of(weight.device()).vectorised(plain) ? CodePacker.rounded(plain) : Optional.empty();
        }
    }

    boolean supports(Tensor x);

    /** Whether the copy holds quantised weights. */
    default boolean holdsCodes() { return false; }

    /** The matrix [O, I], if this layout is an ordinary tensor. */
    default Optional<Tensor> dense() { return Optional.empty(); }

    /**
     * Whether each thread may multiply its own rows by the whole matrix, if it has this many. Otherwise all rows should
     * be in one product, which reads and widens the weights once for all of them.
     */
    default boolean suitsThreadsWith(int rows) { return true; }

    /**
     * Multiplies rows by the transposed matrix, [T, I] → [T, O]. Thread-safe.
     *
     * @param bias [O]
     */
    Tensor product(Tensor x, Optional<Tensor> bias);

    @Override void close();
}
