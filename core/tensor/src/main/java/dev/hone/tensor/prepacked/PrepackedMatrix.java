package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.PackedWeight;
import dev.hone.tensor.quantised.Packing;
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
        DType type = weight.dtype();
        boolean packs = type == DType.FLOAT32 || type == DType.BFLOAT16 && PackedWeight.isFastInBfloat16();
        return packs && Kernels.of(weight.device()).multipliesPacked()
                ? Optional.of(new PackedCopy(Packing.dense(weight), type))
                : OneDnnMatrix.of(weight, rows);
    }

    /** Dequantises matrices on a GPU as one, with their rows concatenated. Empty on a CPU, which needs no copy. */
    static Optional<PrepackedMatrix> of(List<? extends QuantisedMatrix> parts) {
        return parts.getFirst().device().isCpu() ? Optional.empty() : Optional.of(DenseMatrix.of(parts));
    }

    /** Packs a dense matrix [O, I] and rounds its weights to 8 bits. Empty on a GPU. */
    static Optional<PrepackedMatrix> rounded(Tensor weight) {
        return weight.device().isCpu()
                ? Optional.of(new PackedCopy(Packing.rounded(weight), weight.dtype()))
                : Optional.empty();
    }

    boolean supports(Tensor x);

    /** Whether the copy holds quantised weights. */
    default boolean holdsCodes() { return false; }

    /** Whether Hone's own kernels multiply this many rows by the copy. */
    default boolean multipliesPacked(int rows) { return false; }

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
