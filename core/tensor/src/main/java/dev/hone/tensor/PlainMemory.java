package dev.hone.tensor;

import module java.base;

/**
 * What the kernels ask about a contiguous tensor on the CPU. Each question to libtorch is a native call, and a pass with
 * few rows would spend a fifth of its time in them.
 */
final class PlainMemory {
    final DType dtype;
    final long[] shape;
    final long count;
    final MemorySegment memory;
    /** Whether it requires a gradient. */
    final boolean grad;

    PlainMemory(org.bytedeco.pytorch.Tensor raw, DType dtype, long[] shape, boolean grad) {
        long elements = 1;
        for (long size : shape) { elements *= size; }
        this.dtype = dtype;
        this.shape = shape;
        this.count = elements;
        this.grad = grad;
        this.memory = elements == 0
                ? MemorySegment.NULL
                : MemorySegment.ofAddress(raw.data_ptr().address()).reinterpret(elements * dtype.bytes());
    }

    /** Whether the tensor has this axis. Negative axes count from the end. */
    boolean has(int axis) { return -shape.length <= axis && axis < shape.length; }

    long size(int axis) { return shape[axis < 0 ? shape.length + axis : axis]; }
}
