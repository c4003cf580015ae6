package dev.hone.tensor;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.bytedeco.pytorch.Generator;
import org.bytedeco.pytorch.GeneratorOptional;
import org.bytedeco.pytorch.global.torch;

/**
 * A source of random tensors that depends only on its seed and the number of draws. Resumed runs, recomputed layers and
 * repeated runs get the same numbers, and checkpoints need no generator state.
 */
public final class RandomKey {
    static {
        Engine.start();
    }

    private final long seed;
    private long draws;

    private RandomKey(long seed, long draws) {
        this.seed = seed;
        this.draws = draws;
    }

    /** A source for a run, step, micro-batch etc. The same keys give the same source. */
    public static RandomKey of(long... keys) {
        long seed = 0x9E3779B97F4A7C15L;
        for (long key : keys) { seed = mix(seed ^ mix(key + 0x632BE59BD9B4E019L)); }
        return new RandomKey(seed, 0);
    }

    /** A copy with the same seed and position. */
    public RandomKey copy() { return new RandomKey(seed, draws); }

    /** A seed for random numbers outside libtorch. Counts as a draw. */
    public long nextSeed() { return mix(seed + 0x9E3779B97F4A7C15L * ++draws); }

    /**
     * Uniform in [low, high). Drawn on the CPU in the given type and moved to the device, so that initial weights are
     * the same on every device.
     */
    public Tensor uniform(double low, double high, DType dtype, Device device, long... shape) {
        return drawn(dtype, device, shape, (tensor, generator) -> tensor.raw().uniform_(low, high, generator));
    }

    /** Normal with mean 0 and the given standard deviation, drawn on the CPU like {@link #uniform}. */
    public Tensor normal(double deviation, DType dtype, Device device, long... shape) {
        return drawn(dtype, device, shape, (tensor, generator) -> tensor.raw().normal_(0, deviation, generator));
    }

    /**
     * A dropout mask: 0 with the given probability, otherwise 1 / (1 − probability). Drawn on the device of
     * {@code like}, with its shape and type.
     */
    public Tensor dropout(double probability, Tensor like) {
        Tensor keep = Tensors.empty(like.dtype(), like.device(), like.shape());
        if (probability > 0 && keep.isPlain()) {
            keep.fill(1 / (1 - probability));
            drop(keep, probability);
            return keep;
        }
        draw(keep, (tensor, generator) -> tensor.raw().bernoulli_(1 - probability, generator));
        keep.mulInPlace(1 / (1 - probability));
        return keep;
    }

    /** Takes one random number for each zero. The gaps between independent zeros have a geometric distribution. */
    private void drop(Tensor keep, double probability) {
        MemorySegment memory = keep.memory();
        long bytes = keep.dtype().bytes();
        long count = keep.count();
        double scale = 1 / StrictMath.log1p(-probability);
        long state = nextSeed();
        for (long at = 0;; at++) {
            state += 0x9E3779B97F4A7C15L;
            double gap = scale * StrictMath.log(1 - (mix(state) >>> 11) * 0x1p-53);
            if (gap >= count - at) { return; }
            at += (long) gap;
            for (long i = 0; i < bytes; i++) { memory.set(ValueLayout.JAVA_BYTE, at * bytes + i, (byte) 0); }
        }
    }

    private Tensor drawn(DType dtype, Device device, long[] shape, Draw draw) {
        Tensor tensor = Tensors.empty(dtype, Device.CPU, shape);
        draw(tensor, draw);
        return device.isCpu() ? tensor : tensor.to(device);
    }

    private void draw(Tensor tensor, Draw draw) {
        Device device = tensor.device();
        if (device.isCpu()) {
            drawSeeded(tensor, draw);
        } else if (!device.equals(Device.META)) {
            synchronized (CudaGraph.CAPTURE) { // a capture takes over the GPU's generator
                drawSeeded(tensor, draw);
            }
        }
    }

    private void drawSeeded(Tensor tensor, Draw draw) {
        try (Generator generator = generator(tensor.device());
                GeneratorOptional given = new GeneratorOptional(generator)) {
            draw.into(tensor, given);
        }
    }

    /** A seeded generator. On GPUs this is the device's default generator, which is always seeded before use. */
    private Generator generator(Device device) {
        if (device.isCpu()) { return torch.createCPUGenerator(nextSeed()); }
        Generator generator = torch.globalContext().defaultGenerator(Types.device(device));
        generator.set_current_seed(nextSeed());
        return generator;
    }

    @FunctionalInterface
    private interface Draw {
        void into(Tensor tensor, GeneratorOptional generator);
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
