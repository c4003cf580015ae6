package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.PackedMatrix;
import dev.hone.tensor.quantised.PackedWeight;

/**
 * A packed copy of a dense matrix that is used for training between generations.
 *
 * @param dtype of the dense matrix
 */
record PackedCopy(PackedWeight weight, DType dtype) implements PrepackedMatrix {
    private static final long MOST_WIDE_ROWS = 32;
    private static final long MOST_NARROW_ROWS = 64;

    PackedCopy(PackedMatrix matrix, DType dtype) { this(new PackedWeight(List.of(matrix)), dtype); }

    /** With more rows, the product with the dense matrix is as fast. */
    private long mostRows() { return dtype == DType.BFLOAT16 ? MOST_NARROW_ROWS : MOST_WIDE_ROWS; }

    @Override public boolean supports(Tensor x) {
        return (holdsCodes() || x.dtype() == dtype && x.size(0) <= mostRows()) && weight.supports(x);
    }

    @Override public boolean holdsCodes() { return weight.holdsCodes(); }

    @Override public boolean multipliesPacked(int rows) { return holdsCodes() || rows <= mostRows(); }

    @Override public boolean suitsThreadsWith(int rows) {
        return weight.suitsThreadsWith(rows) || !holdsCodes() && (rows + 1L) * Engine.threads() > mostRows();
    }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        Tensor y = weight.product(x, true);
        bias.ifPresent(shift -> Kernels.of(y.device()).addBias(y, shift));
        return y;
    }

    @Override public void close() { weight.close(); }
}
