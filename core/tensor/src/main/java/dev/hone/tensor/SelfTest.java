package dev.hone.tensor;

import module java.base;

/**
 * Measures the speed of matrix products, which limits every training step. After a warm-up, the best of several rounds
 * counts, because other load on the machine only makes rounds slower.
 */
public final class SelfTest {
    /** Large enough to be compute-bound, small enough for many rounds per second: 2·1024³ = 2.1 GFLOP. */
    private static final int SIZE = 1024;
    /** For types without hardware support, which may need seconds for the large size. */
    private static final int SMALL = 256;
    /** A GPU multiplies matrices of {@link #SIZE} faster than it launches a kernel. This is its largest size. */
    private static final int GPU_SIZE = 8192;
    /** Seconds of a product on a GPU from which larger matrices are not faster. */
    private static final double LONG_ENOUGH = 0.003;
    private static final int GPU_PRODUCTS = 20;
    private static final double SLOW = 0.01;

    /** Rows and columns of a matrix with 64 MB in float32. */
    private static final int WIDE = 4096;

    private SelfTest() {}

    /**
     * Speed of matrix products in GFLOP/s (10⁹ multiplications or additions per second).
     *
     * @param fp32 in float32
     * @param bf16 in bfloat16
     */
    public record Rates(double fp32, double bf16) {}

    /**
     * Measures both types, one after the other.
     *
     * @param time total time without the warm-up
     */
    public static Rates rates(Device device, Duration time) {
        Duration each = time.dividedBy(2);
        return new Rates(rate(DType.FLOAT32, device, each), rate(DType.BFLOAT16, device, each));
    }

    /** The speed of one type in GFLOP/s. */
    public static double rate(DType dtype, Device device, Duration time) {
        Engine.start();
        if (!device.isCpu()) { return rate(dtype, device, gpuSize(dtype, device), time); }
        int size = rate(dtype, device, SMALL, Duration.ZERO) < 2.0 * SMALL * SMALL * SMALL / SLOW / 1e9 ? SMALL : SIZE;
        return rate(dtype, device, size, time);
    }

    private static int gpuSize(DType dtype, Device gpu) {
        int size = SMALL;
        while (size < GPU_SIZE
                && 2.0 * size * size * size / 1e9 / rate(dtype, gpu, size, Duration.ZERO) < LONG_ENOUGH) {
            size *= 2;
        }
        return size;
    }

    private static double rate(DType dtype, Device device, int size, Duration time) {
        try (Scope scope = Scope.open()) {
            Tensor left = Tensors.full(0.5, dtype, size, size).to(device);
            Tensor right = Tensors.full(0.25, dtype, size, size).to(device);
            return 2.0 * size * size * size / best(left, right, time) / 1e9;
        }
    }

    /** Seconds of the fastest product after a warm-up. */
    private static double best(Tensor left, Tensor right, Duration time) {
        round(left, right);
        double best = round(left, right);
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < end) { best = Math.min(best, round(left, right)); }
        return best;
    }

    /** Seconds per product. Reads a value to wait until an asynchronous device has finished. */
    private static double round(Tensor left, Tensor right) {
        int products = left.device().isCpu() ? 1 : GPU_PRODUCTS;
        try (Scope scope = Scope.open()) {
            long begun = System.nanoTime();
            for (int i = 1; i < products; i++) { left.matmul(right).close(); }
            Tensor product = left.matmul(right);
            double value = product.select(0, 0).select(0, 0).to(DType.FLOAT32).item();
            double seconds = (System.nanoTime() - begun) / 1e9 / products;
            // size · 0.5 · 0.25, which both types hold exactly
            if (value != left.size(1) * 0.125 && Gpu.compares(left.device())) {
                throw new IllegalStateException("a matrix product gave " + value + ", expected " + left.size(1) * 0.125
                        + ": the native libraries give wrong results on this processor");
            }
            return seconds;
        }
    }

    /**
     * Measures the memory bandwidth in GB/s of a product of one row and a matrix larger than the caches. It limits
     * decode steps with few rows. The best of several rounds counts.
     */
    public static double reading(DType dtype, Device device, Duration time) {
        Engine.start();
        try (Scope scope = Scope.open()) {
            Tensor row = Tensors.full(0.5, dtype, 1, WIDE).to(device);
            Tensor matrix = Tensors.full(0.25, dtype, WIDE, WIDE).to(device).t();
            return (double) WIDE * WIDE * dtype.bytes() / best(row, matrix, time) / 1e9;
        }
    }
}
