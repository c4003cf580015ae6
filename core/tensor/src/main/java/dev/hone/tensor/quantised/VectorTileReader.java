package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.TILE;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;

import module java.base;
import dev.hone.tensor.natives.NativeKernels;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * {@link TileReader} with the Vector API, for platforms without the C kernels. No vector crosses a call of a method,
 * which would put it on the heap.
 */
final class VectorTileReader extends TileReader {
    private static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class,
            VectorShape.forBitSize(Math.min(TILE, NativeKernels.lanes()) * Float.SIZE));
    private static final VectorSpecies<Integer> INTS = FLOATS.withLanes(int.class);
    private static final int LANES = FLOATS.length();

    VectorTileReader(PackedLayout layout, MemorySegment memory) { super(layout, memory); }

    @Override void widenGroup(int from, int end) {
        switch (encoding) {
            case INT4, INT6, INT8 -> {
                for (int lane = 0; lane < TILE; lane += LANES) { widenIntegers(from, end, lane); }
            }
            case BFLOAT16, FLOAT32 -> widenFloats(from, end);
            case TABLE4 -> lookUp(from, end);
            default -> super.widenGroup(from, end);
        }
    }

    private void widenIntegers(int from, int end, int lane) {
        FloatVector scale = FloatVector.fromArray(FLOATS, scales, lane);
        FloatVector zero = FloatVector.fromArray(FLOATS, zeros, lane);
        FloatVector offset = FloatVector.fromArray(FLOATS, offsets, lane);
        int rest = Integer.SIZE - encoding.width();
        int mask = encoding == Encoding.INT8 ? -1 : 15;
        for (int column = from; column < end; column++) {
            IntVector code = IntVector.fromArray(INTS, words, encoding.word(column) * TILE + lane)
                    .lanewise(LSHL, rest - encoding.shift(column)).lanewise(ASHR, rest).and(mask);
            if (encoding == Encoding.INT6) {
                code = code.or(IntVector.fromArray(INTS, words, Encoding.upperWord(column) * TILE + lane)
                        .lanewise(ASHR, Encoding.upperShift(column)).and(3).lanewise(LSHL, 4));
            }
            ((FloatVector) code.convertShape(I2F, FLOATS, 0)).sub(zero).fma(scale, offset).intoArray(panel,
                    column * TILE + lane);
        }
    }

    private void widenFloats(int from, int end) {
        int rest = Integer.SIZE - encoding.width();
        for (int column = from; column < end; column++) {
            int word = encoding.word(column) * TILE;
            int shift = rest - encoding.shift(column);
            for (int lane = 0; lane < TILE; lane += LANES) {
                IntVector.fromArray(INTS, words, word + lane).lanewise(LSHL, shift).and(-1 << rest)
                        .reinterpretAsFloats()
                        .intoArray(panel, column * TILE + lane);
            }
        }
    }

    private void lookUp(int from, int end) {
        float[] levels = layout.levels();
        for (int column = from; column < end; column++) {
            int word = encoding.word(column) * TILE;
            int shift = encoding.shift(column);
            for (int lane = 0; lane < TILE; lane++) {
                panel[column * TILE + lane] = levels[words[word + lane] >> shift & 15] * scales[lane];
            }
        }
    }

    @Override void multiply(float[] x, int first, int rows, int count, float[] sums, int to) {
        for (int lane = 0; lane < TILE; lane += LANES) {
            if (rows == 1) {
                one(x, first, count, lane, sums, to + lane);
            } else {
                four(x, first, count, lane, sums, to + lane);
            }
        }
    }

    private void one(float[] x, int first, int count, int lane, float[] sums, int to) {
        FloatVector even = FloatVector.zero(FLOATS);
        FloatVector odd = even;
        for (int i = 0; i < count; i += 2) {
            even = FloatVector.broadcast(FLOATS, x[first + i])
                    .fma(FloatVector.fromArray(FLOATS, panel, i * TILE + lane), even);
            odd = FloatVector.broadcast(FLOATS, x[first + i + 1])
                    .fma(FloatVector.fromArray(FLOATS, panel, (i + 1) * TILE + lane), odd);
        }
        even.add(odd).add(FloatVector.fromArray(FLOATS, sums, to)).intoArray(sums, to);
    }

    private void four(float[] x, int first, int count, int lane, float[] sums, int to) {
        FloatVector even0 = FloatVector.zero(FLOATS);
        FloatVector odd0 = even0;
        FloatVector even1 = even0;
        FloatVector odd1 = even0;
        FloatVector even2 = even0;
        FloatVector odd2 = even0;
        FloatVector even3 = even0;
        FloatVector odd3 = even0;
        int stride = layout.paddedColumns();
        for (int i = 0; i < count; i += 2) {
            FloatVector even = FloatVector.fromArray(FLOATS, panel, i * TILE + lane);
            FloatVector odd = FloatVector.fromArray(FLOATS, panel, (i + 1) * TILE + lane);
            even0 = FloatVector.broadcast(FLOATS, x[first + i]).fma(even, even0);
            odd0 = FloatVector.broadcast(FLOATS, x[first + i + 1]).fma(odd, odd0);
            even1 = FloatVector.broadcast(FLOATS, x[first + stride + i]).fma(even, even1);
            odd1 = FloatVector.broadcast(FLOATS, x[first + stride + i + 1]).fma(odd, odd1);
            even2 = FloatVector.broadcast(FLOATS, x[first + 2 * stride + i]).fma(even, even2);
            odd2 = FloatVector.broadcast(FLOATS, x[first + 2 * stride + i + 1]).fma(odd, odd2);
            even3 = FloatVector.broadcast(FLOATS, x[first + 3 * stride + i]).fma(even, even3);
            odd3 = FloatVector.broadcast(FLOATS, x[first + 3 * stride + i + 1]).fma(odd, odd3);
        }
        even0.add(odd0).add(FloatVector.fromArray(FLOATS, sums, to)).intoArray(sums, to);
        even1.add(odd1).add(FloatVector.fromArray(FLOATS, sums, to + TILE)).intoArray(sums, to + TILE);
        even2.add(odd2).add(FloatVector.fromArray(FLOATS, sums, to + 2 * TILE)).intoArray(sums, to + 2 * TILE);
        even3.add(odd3).add(FloatVector.fromArray(FLOATS, sums, to + 3 * TILE)).intoArray(sums, to + 3 * TILE);
    }
}
