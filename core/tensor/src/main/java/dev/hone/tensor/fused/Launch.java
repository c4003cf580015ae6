package dev.hone.tensor.fused;

import module java.base;

import dev.hone.tensor.CudaModule;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;

/** Fills the structure {@code Arguments} of {@code kernels.cu} and starts a kernel. */
final class Launch {
    /** Values that one thread reads at once. */
    static final int PACK = 8;
    private static final int BYTES = 512;
    private static final int INTEGERS = 384;
    private static final int REALS = 448;

    private final ByteBuffer arguments = ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder());
    private final CudaModule.Launcher launcher;
    private final Device device;
    private final String kernel;

    Launch(CudaModule.Launcher launcher, Device device, String kernel) {
        this.launcher = launcher;
        this.device = device;
        this.kernel = kernel;
    }

    /** Appends arrays. */
    Launch with(Tensor... tensors) {
        for (Tensor tensor : tensors) {
            if (!tensor.device().equals(device) || !tensor.raw().is_contiguous()) {
                throw new IllegalArgumentException(
                        kernel + " of " + tensor.describe() + ": expected a contiguous tensor on " + device);
            }
            int type = switch (tensor.dtype()) {
                case FLOAT32 -> 0;
                case BFLOAT16 -> 1;
                case FLOAT16 -> 2;
                default -> 3;
            };
            long count = tensor.count();
            arguments.putLong(count == 0 ? 0 : tensor.raw().data_ptr().address()).putLong(count).putInt(type)
                    .putInt(tensor.dtype().bytes());
        }
        return this;
    }

    Launch with(Optional<Tensor> tensor) {
        if (tensor.isPresent()) { return with(tensor.get()); }
        arguments.putLong(0).putLong(0).putInt(0).putInt(0);
        return this;
    }

    Launch integers(long... values) {
        for (int i = 0; i < values.length; i++) { arguments.putLong(INTEGERS + i * Long.BYTES, values[i]); }
        return this;
    }

    Launch reals(double... values) {
        for (int i = 0; i < values.length; i++) { arguments.putFloat(REALS + i * Float.BYTES, (float) values[i]); }
        return this;
    }

    /** Starts one thread for each pack of a tensor. */
    void over(Tensor tensor) { run(Math.ceilDiv(tensor.count(), PACK * CudaModule.THREADS)); }

    void run(long blocks) {
        if (blocks == 0) { return; }
        try (Arena arena = Arena.ofConfined()) {
            launcher.launch(kernel, Math.toIntExact(blocks),
                    arena.allocate(BYTES, Long.BYTES).copyFrom(MemorySegment.ofArray(arguments.array())));
        }
    }
}
