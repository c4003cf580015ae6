package dev.hone.tensor.safetensors;

import static dev.hone.tensor.safetensors.SafetensorsException.found;
import static dev.hone.tensor.safetensors.SafetensorsException.quoted;

import module java.base;
import dev.hone.tensor.DType;

/**
 * A tensor to write.
 *
 * @param name its name in the file
 * @param dtype its element type
 * @param shape outermost dimension first; empty for a scalar
 * @param source provides its bytes when they are written
 */
public record SafetensorsEntry(String name, DType dtype, long[] shape, Source source) {
    /**
     * @throws SafetensorsException if a dimension is negative, the size in bytes exceeds a long, or the name cannot be
     *     encoded in a header
     */
    public SafetensorsEntry {
        shape = shape.clone();
        if (name.equals(SafetensorsFile.METADATA) || !SafetensorsFile.encodable(name)) {
            throw found("a tensor to write with the name " + quoted(name),
                    "well-formed text other than " + SafetensorsFile.METADATA, "the list of tensors", "Rename it.");
        }
        if (shape.length > SafetensorsFile.MOST_DIMENSIONS) {
            throw found(shape.length + " dimensions", "at most " + SafetensorsFile.MOST_DIMENSIONS,
                    "tensor " + quoted(name), "Reshape it.");
        }
        try {
            TensorInfo.bytes(dtype, shape);
        } catch (ArithmeticException e) {
            throw found("the shape " + Arrays.toString(shape), "sizes of at least 0 whose product fits in 63 bits",
                    "tensor " + quoted(name), "Check its shape.");
        }
    }

    /**
     * Provides the elements of a tensor: row-major, contiguous and little-endian, in one or several pieces. Called once
     * per tensor, so a temporary copy (for example from a GPU) can be freed before the next tensor is written.
     */
    @FunctionalInterface
    public interface Source {
        /** Passes the bytes to {@code reader}, which does not use them after it returns. */
        void lend(Consumer<MemorySegment> reader);
    }

    /** A tensor whose bytes are already in memory. They must stay valid until the tensor is written. */
    public static SafetensorsEntry of(String name, DType dtype, long[] shape, MemorySegment bytes) {
        return new SafetensorsEntry(name, dtype, shape, reader -> reader.accept(bytes));
    }

    @Override public long[] shape() { return shape.clone(); }

    /** Size in the file, in bytes. */
    public long bytes() { return TensorInfo.bytes(dtype, shape); }
}
