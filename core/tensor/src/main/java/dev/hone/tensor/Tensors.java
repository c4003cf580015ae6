package dev.hone.tensor;

import module java.base;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.pytorch.BoolOptional;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.TensorOptions;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;

/**
 * Creates tensors: constants, ranges, copies of arrays, views of mapped memory, concatenations. Results belong to the
 * open scope.
 */
public final class Tensors {
    static {
        Engine.start();
    }

    private Tensors() {}

    public static Tensor zeros(DType dtype, Device device, long... shape) {
        return Tensor.wrap(torch.zeros(shape, Types.options(dtype, device)));
    }

    /** Uninitialised memory. The caller must write every element. */
    public static Tensor empty(DType dtype, Device device, long... shape) {
        return device.isCpu()
                ? Scope.adopt(new Tensor(Scope.memory(dtype, shape)))
                : Tensor.wrap(torch.empty(shape, Types.options(dtype, device), Types.ANY_FORMAT));
    }

    /**
     * Uninitialised page-locked host memory, which speeds up copies to and from CUDA devices.
     *
     * @throws IllegalStateException without a CUDA device
     */
    public static Tensor pinned(DType dtype, long... shape) {
        if (Engine.cudaDevices() == 0) {
            throw new IllegalStateException("page-locked memory needs a CUDA device, but there is none");
        }
        try (BoolOptional pinned = new BoolOptional(true);
                TensorOptions options = Types.options(dtype, Device.CPU).pinned_memory(pinned)) {
            return Tensor.wrap(torch.empty(shape, options, Types.ANY_FORMAT));
        }
    }

    public static Tensor zeros(DType dtype, long... shape) { return zeros(dtype, Device.CPU, shape); }

    public static Tensor full(double value, DType dtype, long... shape) {
        return Calls.scalar(value, scalar -> torch.full(shape, scalar, Types.options(dtype, Device.CPU)));
    }

    /** {@code 0, 1, …, end-1} as int64. */
    public static Tensor range(long end) { return range(end, Device.CPU); }

    /** As {@link #range(long)}, computed on a device without a copy from the host. */
    public static Tensor range(long end, Device device) {
        try (Scalar scalar = new Scalar(end)) {
            return Tensor.wrap(torch.arange(scalar, Types.options(DType.INT64, device)));
        }
    }

    /** {@code start, start + step, …} below {@code end} as int64, computed on a device without a copy from the host. */
    public static Tensor range(long start, long end, long step, Device device) {
        try (Scalar from = new Scalar(start); Scalar to = new Scalar(end); Scalar by = new Scalar(step)) {
            return Tensor.wrap(torch.arange(from, to, by, Types.options(DType.INT64, device)));
        }
    }

    public static Tensor zerosLike(Tensor other) { return Tensor.wrap(torch.zeros_like(other.raw())); }

    public static Tensor of(float[] values, long... shape) {
        return filled(DType.FLOAT32, values.length, shape, MemorySegment.ofArray(values));
    }

    /** A float32 tensor [n]. */
    public static Tensor of(List<Double> values) {
        float[] narrow = new float[values.size()];
        for (int i = 0; i < narrow.length; i++) { narrow[i] = values.get(i).floatValue(); }
        return of(narrow);
    }

    public static Tensor of(double[] values, long... shape) {
        return filled(DType.FLOAT64, values.length, shape, MemorySegment.ofArray(values));
    }

    public static Tensor of(long[] values, long... shape) {
        return filled(DType.INT64, values.length, shape, MemorySegment.ofArray(values));
    }

    /** Converts int values to int64, the type for indices. */
    public static Tensor indices(int[] values) {
        long[] wide = new long[values.length];
        for (int i = 0; i < wide.length; i++) { wide[i] = values[i]; }
        return of(wide);
    }

    /** As {@link #indices(int[])}, on a device. */
    public static Tensor indices(int[] values, Device device) {
        return Scope.tidy(() -> indices(values).to(device));
    }

    /** Copies little-endian bytes into a new tensor. */
    public static Tensor copyOf(MemorySegment bytes, DType dtype, long... shape) {
        return filled(dtype, bytes.byteSize() / dtype.bytes(), shape, bytes);
    }

    /**
     * A tensor over existing memory, without a copy. The owner must keep the memory mapped while this tensor or a view
     * of it is open. Never write to a read-only mapping.
     */
    public static Tensor view(MemorySegment bytes, DType dtype, long... shape) {
        requireCount(dtype, bytes.byteSize() / dtype.bytes(), shape);
        if (bytes.byteSize() == 0) { return zeros(dtype, shape); }
        Pointer pointer = new Pointer() {
            {
                address = bytes.address();
            }
        };
        return Tensor.wrap(torch.from_blob(pointer, shape, Types.options(dtype, Device.CPU)));
    }

    /** As {@link Tensor#to(DType)}, but returns the same handle if it has the type. That saves a call of libtorch. */
    public static Tensor as(DType dtype, Tensor tensor) {
        return tensor.dtype() == dtype ? tensor : tensor.to(dtype);
    }

    /** Concatenates along an existing axis. */
    public static Tensor cat(List<Tensor> parts, int axis) {
        try (TensorVector vector = vector(parts)) {
            return Tensor.wrap(torch.cat(vector, axis));
        }
    }

    /** Views of consecutive parts of an axis. Unlike those of {@link Tensor#narrow}, they get their gradient in one piece. */
    public static List<Tensor> split(Tensor whole, int axis, long... lengths) {
        try (TensorVector parts = whole.raw().split_with_sizes(lengths, axis)) {
            return IntStream.range(0, lengths.length)
                    .mapToObj(part -> Tensor.wrap(new org.bytedeco.pytorch.Tensor(parts.get(part)))).toList();
        }
    }

    /** Stacks along a new axis. */
    public static Tensor stack(List<Tensor> parts, int axis) {
        try (TensorVector vector = vector(parts)) {
            return Tensor.wrap(torch.stack(vector, axis));
        }
    }

    /**
     * Long-lived tensors of one shape as one tensor [N, …], for ops that read all of them. The first call moves their
     * data into a common piece of memory; later calls only create a view. Sharded tensors are copied in each call.
     */
    public static Tensor joined(List<Tensor> parts) {
        if (parts.stream().anyMatch(Tensor::isSharded)) { return stack(parts, 0); }
        Tensor first = parts.getFirst();
        synchronized (first) {
            Object block = first.block();
            if (block == null || parts.stream().anyMatch(part -> part.block() != block)) { join(parts); }
        }
        long[] shape = LongStream.concat(LongStream.of(parts.size()), LongStream.of(first.shape())).toArray();
        long[] strides = new long[shape.length];
        strides[shape.length - 1] = 1;
        for (int axis = shape.length - 1; axis > 0; axis--) { strides[axis - 1] = strides[axis] * shape[axis]; }
        return Tensor.wrap(first.raw().as_strided(shape, strides));
    }

    private static void join(List<Tensor> parts) {
        try (Scope scope = Scope.open()) {
            Tensor first = parts.getFirst();
            Tensor whole = empty(first.dtype(), first.device(),
                    LongStream.concat(LongStream.of(parts.size()), LongStream.of(first.shape())).toArray());
            Object block = new Object();
            for (int i = 0; i < parts.size(); i++) {
                Tensor place = whole.select(0, i);
                place.copyFrom(parts.get(i));
                parts.get(i).data(place, block);
            }
        }
    }

    static TensorVector vector(List<Tensor> parts) {
        if (!parts.isEmpty()) { MetaOps.requireTogether("cat", parts.getFirst(), parts.toArray(Tensor[]::new)); }
        return new TensorVector(parts.stream().map(part -> part.raw()).toArray(org.bytedeco.pytorch.Tensor[]::new));
    }

    private static Tensor filled(DType dtype, long count, long[] shape, MemorySegment source) {
        long[] full = shape.length == 0 ? new long[]{count} : shape;
        requireCount(dtype, count, full);
        Tensor tensor = empty(dtype, Device.CPU, full);
        if (count > 0) { MemorySegment.copy(source, 0, tensor.memory(), 0, count * dtype.bytes()); }
        return tensor;
    }

    private static void requireCount(DType dtype, long count, long[] shape) {
        long wanted = 1;
        for (long length : shape) { wanted = Math.multiplyExact(wanted, length); }
        if (wanted != count) {
            throw new IllegalArgumentException(count + " " + dtype + " values for the shape "
                    + Arrays.toString(shape) + " of " + wanted);
        }
    }
}
