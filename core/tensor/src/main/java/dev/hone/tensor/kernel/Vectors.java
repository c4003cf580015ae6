package dev.hone.tensor.kernel;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.natives.NativeKernels;

/**
 * Shared functions of the kernels that use the Vector API. They read and write float32 and bfloat16 memory as float32
 * lanes. Their results are the same to the last bit in interpreted and compiled code, so that a resumed run equals an
 * uninterrupted one.
 */
public final class Vectors {
    public static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class,
            VectorShape.forBitSize(NativeKernels.lanes() * Float.SIZE));
    public static final VectorSpecies<Integer> INTS = FLOATS.withLanes(int.class);
    public static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class,
            VectorShape.forBitSize(FLOATS.vectorBitSize() / 2));
    public static final ByteOrder ORDER = ByteOrder.nativeOrder();
    public static final int LANES = FLOATS.length();

    private Vectors() {}

    /**
     * Writes float32 numbers to float32 or bfloat16 memory. Kernels with much arithmetic read and write whole rows
     * through arrays. Each access to foreign memory creates such a large graph that the compiler stops inlining around
     * it, and every vector that crosses a call then becomes an object on the heap.
     */
    public record Writer(MemorySegment memory, boolean narrow) {
        public static Writer of(Tensor tensor) { return new Writer(tensor.memory(), tensor.dtype() == DType.BFLOAT16); }

        public void row(long start, float[] from, int width) { row(start, from, 0, width); }

        /** Writes {@code width} numbers of a row, from {@code offset} on. */
        public void row(long start, float[] from, int offset, int width) {
            if (narrow) {
                Lines.narrow(from, offset, memory, start, width);
            } else {
                MemorySegment.copy(from, offset, memory, ValueLayout.JAVA_FLOAT_UNALIGNED, start * Float.BYTES, width);
            }
        }

        static void narrow(MemorySegment memory, long index, float value) {
            int bits = Float.floatToRawIntBits(value);
            int rounded = Float.isNaN(value) ? 0x7fc0 : (bits + 0x7fff + ((bits >>> 16) & 1)) >>> 16;
            memory.set(ValueLayout.JAVA_SHORT_UNALIGNED, index * Short.BYTES, (short) rounded);
        }

        public void one(long index, float value) {
            if (narrow) {
                narrow(memory, index, value);
            } else {
                memory.set(ValueLayout.JAVA_FLOAT_UNALIGNED, index * Float.BYTES, value);
            }
        }
    }

    /** Reads float32 or bfloat16 memory as float32 numbers. */
    public record Reader(MemorySegment memory, boolean narrow) {
        public static Reader of(Tensor tensor) { return new Reader(tensor.memory(), tensor.dtype() == DType.BFLOAT16); }

        public void row(long start, float[] into, int width) { row(start, into, 0, width); }

        /** Reads {@code width} numbers into a row, from {@code offset} on. */
        public void row(long start, float[] into, int offset, int width) {
            if (narrow) {
                Lines.widen(memory, start, into, offset, width);
            } else {
                MemorySegment.copy(memory, ValueLayout.JAVA_FLOAT_UNALIGNED, start * Float.BYTES, into, offset, width);
            }
        }
    }

    private static FloatVector widened(ShortVector halves) {
        return halves.convertShape(VectorOperators.ZERO_EXTEND_S2I, INTS, 0).reinterpretAsInts()
                .lanewise(VectorOperators.LSHL, 16).reinterpretAsFloats();
    }

    /** Reads a vector from float32 or bfloat16 memory; {@code index} is its first number. */
    static FloatVector at(MemorySegment memory, boolean narrow, long index) {
        if (!narrow) { return FloatVector.fromMemorySegment(FLOATS, memory, index * Float.BYTES, ORDER); }
        return widened(ShortVector.fromMemorySegment(SHORTS, memory, index * Short.BYTES, ORDER));
    }

    static FloatVector at(Reader reader, long index) { return at(reader.memory, reader.narrow, index); }

    static FloatVector at(Reader reader, long index, VectorMask<Float> mask) {
        if (!reader.narrow) {
            return FloatVector.fromMemorySegment(FLOATS, reader.memory, index * Float.BYTES, ORDER, mask);
        }
        return widened(ShortVector.fromMemorySegment(SHORTS, reader.memory, index * Short.BYTES, ORDER,
                mask.cast(SHORTS)));
    }

    /** Rounds to bfloat16, to nearest and ties to even, as libtorch does. */
    public static ShortVector round(FloatVector wide) {
        IntVector bits = wide.reinterpretAsInts();
        IntVector even = bits.lanewise(VectorOperators.LSHR, 16).and(1);
        // the addition would carry a NaN's payload into the sign
        IntVector rounded = bits.add(0x7fff).add(even).blend(0x7fc00000, wide.test(VectorOperators.IS_NAN).cast(INTS));
        return (ShortVector) rounded.lanewise(VectorOperators.LSHR, 16).convertShape(VectorOperators.I2S, SHORTS, 0);
    }

    /** Returns the sum of the lanes in a fixed order; {@code reduceLanes} does not define its order. */
    public static float sum(FloatVector lanes) {
        float sum = 0;
        for (float lane : lanes.toArray()) { sum += lane; }
        return sum;
    }

    /**
     * Returns the larger number of each pair of lanes, if neither is NaN. Unlike {@code max} of the Vector API, it does
     * not handle signed zeros, which saves instructions.
     */
    public static FloatVector larger(FloatVector left, FloatVector right) {
        return left.blend(right, right.compare(VectorOperators.GT, left));
    }

    /**
     * Returns e^x within 2 units in the last place for x up to 88, and 0 below -87. The lanewise EXP of the API can
     * differ between interpreted and compiled code, so this method uses Cody and Waite's reduction with the polynomial
     * of Cephes' expf.
     */
    public static FloatVector exp(FloatVector x) {
        FloatVector bounded = x.max(-87.3f).min(88.3f);
        // adding and subtracting 1.5·2^23 rounds to the nearest integer
        FloatVector n = bounded.mul(1.44269504f).add(12582912f).sub(12582912f);
        FloatVector r = bounded.sub(n.mul(0.693359375f)).sub(n.mul(-2.12194440e-4f));
        FloatVector p = r.mul(1.9875691500e-4f).add(1.3981999507e-3f).mul(r).add(8.3334519073e-3f).mul(r)
                .add(4.1665795894e-2f).mul(r).add(1.6666665459e-1f).mul(r).add(5.0000001201e-1f).mul(r).mul(r).add(r)
                .add(1f);
        IntVector power = ((IntVector) n.convertShape(VectorOperators.F2I, INTS, 0)).lanewise(VectorOperators.LSHL, 23);
        FloatVector scaled = p.reinterpretAsInts().add(power).reinterpretAsFloats();
        return scaled.blend(0f, x.lt(-87.3f));
    }
}
