package dev.hone.tensor;

import module java.base;
import org.bytedeco.pytorch.global.torch;

/**
 * What the kernels ask about a contiguous tensor on the CPU. Each question to libtorch is a native call, and a pass with
 * few rows would spend a fifth of its time in them.
 */
final class PlainMemory {
    final org.bytedeco.pytorch.Tensor raw;
    final DType dtype;
    final long[] shape;
    final long count;
    final MemorySegment memory;
    /** Whether it requires a gradient. */
    final boolean grad;
    /** Whether libtorch has never received the tensor, so that no view or gradient can share its memory. */
    final boolean exclusive;

    PlainMemory(org.bytedeco.pytorch.Tensor raw, DType dtype, long[] shape, boolean grad, boolean exclusive) {
        long elements = 1;
        for (long size : shape) { elements *= size; }
        this.raw = raw;
        this.exclusive = exclusive;
        this.dtype = dtype;
        this.shape = shape;
        this.count = elements;
        this.grad = grad;
        this.memory = elements == 0
                ? MemorySegment.NULL
                : MemorySegment.ofAddress(raw.data_ptr().address()).reinterpret(elements * dtype.bytes());
    }

    static PlainMemory allocate(DType dtype, long[] shape) {
        return new PlainMemory(torch.empty(shape, Types.options(dtype, Device.CPU), Types.ANY_FORMAT), dtype,
                shape.clone(), false, true);
    }

    /** Whether the tensor has this axis. Negative axes count from the end. */
    boolean has(int axis) { return -shape.length <= axis && axis < shape.length; }

    long size(int axis) { return shape[axis < 0 ? shape.length + axis : axis]; }
}
