package dev.hone.tensor;

/** Sums over groups of values, such as the tokens of each completion. Differentiable by libtorch. */
public final class Segments {
    private Segments() {}

    /**
     * Sums the values of each segment.
     *
     * @param values [P]
     * @param segments [P] int64, the segment index of each value
     * @param count number of segments; the sum of an empty segment is 0
     * @return [count] in the type of the values
     * @throws IllegalArgumentException if values and segments differ in shape, a type is wrong, or an index is outside
     *     0 … count−1
     */
    public static Tensor sum(Tensor values, Tensor segments, int count) {
        if (values.rank() != 1 || segments.dtype() != DType.INT64 || segments.rank() != 1
                || segments.count() != values.count()) {
            throw new IllegalArgumentException("segment sums of " + values.describe() + " by " + segments.describe()
                    + ": expected values [P] and int64 segments [P]");
        }
        Tensor zeros = Tensors.zeros(values.dtype(), values.device(), count);
        return Calls.binary(zeros, "segment sums", values, raw -> zeros.raw().index_add(0, segments.raw(), raw));
    }
}
