package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.PackedMatrix;
import dev.hone.tensor.quantised.PackedWeight;

/** A packed copy of a dense matrix that trains between generations. */
record PackedCopy(PackedWeight weight) implements PrepackedMatrix {
    /** With more rows, the product with the dense matrix is as fast. */
    private static final long MOST_ROWS = 32;

    PackedCopy(PackedMatrix matrix) { this(new PackedWeight(List.of(matrix))); }

    @Override public boolean supports(Tensor x) {
        return (holdsCodes() || x.dtype() == DType.FLOAT32 && x.size(0) <= MOST_ROWS) && weight.supports(x);
    }

    @Override public boolean holdsCodes() { return weight.holdsCodes(); }

    @Override public boolean multipliesPacked(int rows) { return holdsCodes() || rows <= MOST_ROWS; }

    @Override public boolean suitsThreadsWith(int rows) {
        return weight.suitsThreadsWith(rows) || !holdsCodes() && (rows + 1L) * Engine.threads() > MOST_ROWS;
    }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        Tensor y = weight.product(x, true);
        bias.ifPresent(shift -> Kernels.of(y.device()).addBias(y, shift));
        return y;
    }

    @Override public void close() { weight.close(); }
}
