package dev.hone.tensor.natives;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;

/**
 * Compares one product of a library with Java's, because the user's compiler has built the library. The sizes fill no
 * whole block. The numbers are small integers, so every order of the sums gives the same result.
 */
final class ProductCheck {
    private static final int ROWS = 7;
    private static final int INPUTS = 32;
    private static final int OUTPUTS = 35;
    private static final int FLOAT32 = 7;
    private static final int TILE = 16;
    private static final int TILES = Math.ceilDiv(OUTPUTS, TILE);
    private static final int TILE_BYTES = TILE * INPUTS * Float.BYTES;
    /** The structure {@code Matrix} of {@code products.c} up to {@code tile_bytes}, and enough zeros for the rest. */
    private static final long[] LAYOUT = Arrays
            .copyOf(new long[]{FLOAT32, Float.SIZE, OUTPUTS, INPUTS, INPUTS, INPUTS, 0, 0, 0, TILE_BYTES}, 64);

    private ProductCheck() {}

    static boolean passes(MatrixKernels kernels) {
        float[] x = numbers(ROWS * INPUTS, 19);
        float[] weights = numbers(OUTPUTS * INPUTS, 37);
        float[] expected = new float[ROWS * OUTPUTS];
        for (int i = 0; i < expected.length; i++) {
            for (int k = 0; k < INPUTS; k++) {
                expected[i] += x[i / OUTPUTS * INPUTS + k] * weights[i % OUTPUTS * INPUTS + k];
            }
        }
        return Arrays.equals(product(kernels, x, weights), expected);
    }

    private static float[] numbers(int count, int period) {
        float[] numbers = new float[count];
        for (int i = 0; i < count; i++) { numbers[i] = i % period - 9; }
        return numbers;
    }

    private static float[] tiles(float[] weights) {
        float[] tiles = new float[TILES * TILE * INPUTS];
        for (int i = 0; i < weights.length; i++) {
            tiles[(i / INPUTS / TILE * INPUTS + i % INPUTS) * TILE + i / INPUTS % TILE] = weights[i];
        }
        return tiles;
    }

    private static float[] product(MatrixKernels kernels, float[] x, float[] weights) {
        try (Arena arena = Arena.ofConfined()) {
            long layout = arena.allocateFrom(JAVA_LONG, LAYOUT).address();
            long packed = arena.allocateFrom(JAVA_FLOAT, tiles(weights)).address();
            long arranged = arena.allocate(JAVA_FLOAT, MatrixKernels.ROW_BLOCK * INPUTS).address();
            MemorySegment y = arena.allocate(JAVA_FLOAT, ROWS * OUTPUTS);
            kernels.arrange(arena.allocateFrom(JAVA_FLOAT, x).address(), INPUTS, ROWS, INPUTS, Float.BYTES, arranged,
                    0);
            kernels.panels(new MatrixKernels.Operands(layout, packed, arranged, ROWS, y.address(), OUTPUTS), 0, OUTPUTS,
                    false, false, false);
            return y.toArray(JAVA_FLOAT);
        }
    }
}
