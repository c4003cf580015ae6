package dev.hone.tensor;

import module java.base;
import org.bytedeco.pytorch.Storage;

/**
 * Support for {@link Device#META}: replaces ops that libtorch lacks for it by others with the same result shape, and
 * rejects operands on different devices. Has no cost until the first META tensor is created.
 */
final class MetaOps {
    private static final LongAdder LAUNCHES = new LongAdder();
    private static final LongAdder UPLOADS = new LongAdder();
    private static volatile boolean used;

    private MetaOps() {}

    /** Counts a new tensor that has separate memory, because a GPU would launch a kernel for it. */
    static void made(org.bytedeco.pytorch.Tensor raw) {
        if (used && raw.is_meta()) {
            try (Storage memory = raw.storage()) {
                if (memory.use_count() == 1) { LAUNCHES.increment(); }
            }
        }
    }

    /** Number of ops on {@link Device#META} so far that would launch a kernel on a GPU. Views do not count. */
    static long launches() { return LAUNCHES.sum(); }

    /** Counts a copy from the CPU, for which a GPU makes the host wait. */
    static void moved(Tensor tensor, Device device) {
        if (used && device.equals(Device.META) && !tensor.raw().is_meta()) { UPLOADS.increment(); }
    }

    /** Number of copies from the CPU to {@link Device#META} so far. */
    static long uploads() { return UPLOADS.sum(); }

    /** Enables the device checks. */
    static void use() { used = true; }

    /** Whether ops on this tensor need a replacement from this class. */
    static boolean serve(Tensor tensor) { return used && tensor.raw().is_meta(); }

    /**
     * Checks that all operands are on the same device. Scalars may be on the CPU.
     *
     * @throws IllegalArgumentException if an operand is on another device
     */
    static void requireTogether(String op, Tensor first, Tensor... others) {
        if (!used) { return; }
        if (op.endsWith("InPlace")) { LAUNCHES.increment(); }
        for (Tensor other : others) {
            if (first.raw().is_meta() != other.raw().is_meta() && first.rank() > 0 && other.rank() > 0) {
                throw new IllegalArgumentException(op + " of " + first.describe() + " and " + other.describe()
                        + ": expected both on one device; move one with to(device)");
            }
        }
    }

    static Tensor indexSelect(Tensor x, int axis, Tensor index) {
        long[] ones = new long[x.rank()];
        Arrays.fill(ones, 1);
        ones[Math.floorMod(axis, x.rank())] = index.count();
        long[] shape = x.shape();
        shape[Math.floorMod(axis, x.rank())] = index.count();
        return x.gather(axis, index.view(ones).expand(shape));
    }

    static Tensor logSumExp(Tensor x, int axis, boolean keepAxis) { return x.exp().sum(axis, keepAxis).log(); }

    static Tensor where(Tensor condition, Tensor left, Tensor right) {
        requireTogether("where", left, condition, right);
        return left.mul(condition).add(right);
    }

    static Tensor attention(Tensor query, Tensor key, Tensor value, Tensor mask) {
        requireTogether("attention", query, key, value, mask);
        return Tensors.empty(query.dtype(), query.device(), query.shape());
    }
}
