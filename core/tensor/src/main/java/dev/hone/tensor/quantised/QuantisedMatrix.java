package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;

/**
 * A frozen quantised matrix, owned by the object that closes it. A model on a CPU packs every format for its
 * products while it loads. A GPU keeps the format and dequantises pieces while it uses them.
 */
public sealed interface QuantisedMatrix extends AutoCloseable permits Nf4Matrix, Int8Matrix, BlockMatrix,
        GroupedMatrix, PackedMatrix {
    /** Rows: O for a weight [O, I]. */
    long rows();

    /** Columns: I for a weight [O, I]. */
    long columns();

    Device device();

    /** The tensors that hold codes and scales. */
    default List<Tensor> tensors() { return List.of(); }

    /** Bytes of codes and scales. */
    long bytes();

    /** A range of rows to dequantise must begin at a multiple of this. */
    int rowStep();

    /** Throws if the target does not fit the rows from {@code first}. */
    default void requireTarget(long first, Tensor target) {
        boolean shaped = target.rank() == 2 && target.size(1) == columns() && first >= 0 && first % rowStep() == 0
                && first + target.size(0) <= rows();
        if (!shaped || !target.dtype().floating() || !target.device().equals(device())
                || !target.raw().is_contiguous()) {
            throw new IllegalArgumentException("dequantising rows from " + first + " of [" + rows() + ", " + columns()
                    + "] on " + device() + " into " + target.describe() + ": expected rows of the matrix, starting"
                    + " at a multiple of " + rowStep() + ". The target must be contiguous and floating-point, with the"
                    + " matrix's columns and device");
        }
    }

    /** Reads rows as 8-bit codes, on the CPU. */
    interface CodeReader {
        /** Number of values in a row that share a scale and an offset. */
        int group();

        /** Whether the codes are indices of {@link CodeBook#NF4}'s levels, which then take their place below. */
        default boolean nf4() { return false; }

        /** Reads a row: value = scale · code + least. Formats without offsets leave {@code leasts} unchanged. */
        void read(long row, byte[] codes, float[] scales, float[] leasts);
    }

    /** Empty if the levels are neither evenly spaced nor those of NF4. */
    Optional<CodeReader> codeReader();

    /** Dequantises some rows with tensor ops, float32 [count, columns]. */
    Tensor dense(long first, long count);

    /** Frees the memory; safe to call twice. */
    @Override void close();
}
