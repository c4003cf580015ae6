package dev.hone.tensor.quantised;

import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;

/** The values of a matrix to quantise, flat on the CPU. A contiguous CPU matrix is not copied. */
record Numbers(Tensor flat) {
    /** Approximate number of values that one task quantises, a multiple of every block size. */
    static final int CHUNK = 1 << 15;

    static Numbers of(Tensor matrix) {
        if (matrix.rank() != 2 || matrix.count() == 0 || !matrix.dtype().floating()) {
            throw new IllegalArgumentException("quantising " + matrix.describe()
                    + ": expected a matrix [rows, columns] of a floating type with at least one of each");
        }
        return new Numbers(matrix.to(Device.CPU).contiguous().view(-1));
    }

    float[] read(long first, int count) {
        try (Scope scope = Scope.open()) {
            return flat.narrow(0, first, count).toFloats();
        }
    }

    /** The largest magnitude; fails if it is not finite, because no scale can represent it. */
    static float largest(float[] values, int from, int end) {
        float largest = 0;
        for (int i = from; i < end; i++) { largest = Math.max(largest, Math.abs(values[i])); }
        if (!Float.isFinite(largest)) {
            throw new IllegalArgumentException("cannot quantise a matrix that contains NaN or infinity: expected finite"
                    + " numbers only. Check the file that it comes from");
        }
        return largest;
    }
}
