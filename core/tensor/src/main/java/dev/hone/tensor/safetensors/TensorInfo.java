package dev.hone.tensor.safetensors;

import dev.hone.tensor.DType;

/**
 * The header entry of a tensor.
 *
 * @param name for example {@code model.norm.weight}
 * @param dtype its element type
 * @param shape outermost dimension first; empty for a scalar; dimensions may be 0
 * @param begin offset of its first byte after the header
 * @param end offset after its last byte
 */
public record TensorInfo(String name, DType dtype, long[] shape, long begin, long end) {
    public TensorInfo { shape = shape.clone(); }

    @Override public long[] shape() { return shape.clone(); }

    public long bytes() { return end - begin; }

    /**
     * The size of a tensor in bytes.
     *
     * @throws ArithmeticException if a dimension is negative, or the product of the non-zero dimensions exceeds a long
     *     (strides are computed from them even if another dimension is 0)
     */
    static long bytes(DType dtype, long... shape) {
        long product = dtype.bytes();
        boolean empty = false;
        for (long size : shape) {
            if (size < 0) { throw new ArithmeticException("negative size " + size); }
            empty |= size == 0;
            product = Math.multiplyExact(product, Math.max(size, 1));
        }
        return empty ? 0 : product;
    }
}
