package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;

/**
 * Row arithmetic for the CPU kernels. The JIT compiler turns these plain loops into vector instructions, so they need no
 * JVM option, and give the same bits on every processor.
 *
 * <p>C2 compiles a loop to vector instructions if all its arrays have the same index and if it has no conversion
 * between float bits and ints. Rows are therefore copied into buffers that start at 0, and bits are converted by
 * copying memory.
 */
final class Lines {
    /** Size of a buffer; several buffers fit into the processor's L1 cache. */
    private static final int CHUNK = 1024;
    private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);
    /** Lower limit of x. Here e^x becomes 0, because float32 has no normal number 2^n for the resulting n. */
    private static final float LEAST = -88;
    private static final float MOST = 88.3f;
    /** Adding 1.5·2^23 rounds to an integer, which is then in the lowest bits. */
    private static final float ROUNDING = 12582912f;

    private Lines() {}

    /** Returns whether the kernels can read a tensor: contiguous, not empty, on the CPU, float32 or bfloat16. */
    static boolean supports(Tensor tensor) {
        DType dtype = tensor.dtype();
        return (dtype == DType.BFLOAT16 || dtype == DType.FLOAT32) && tensor.isPlain() && tensor.count() > 0;
    }

    /** The buffers of one thread. */
    private static final class Buffers {
        final float[] x = new float[CHUNK];
        final float[] y = new float[CHUNK];
        final float[] power = new float[CHUNK];
        final int[] bits = new int[CHUNK];
        final short[] halves = new short[CHUNK];
        final MemorySegment powers = MemorySegment.ofArray(power);
        final MemorySegment allBits = MemorySegment.ofArray(bits);

        /**
         * Writes e^((line − shift)·factor) into {@link #y}, within 2 units in the last place. {@link #x} keeps the
         * exponents.
         */
        void exponentials(float[] line, int from, int count, float shift, float factor) {
            System.arraycopy(line, from, x, 0, count);
            bound(x, y, power, count, shift, factor);
            MemorySegment.copy(powers, 0, allBits, 0, (long) count * Float.BYTES);
            raise(bits, count);
            MemorySegment.copy(allBits, 0, powers, 0, (long) count * Float.BYTES);
            multiply(y, power, count);
        }

        private static void bound(float[] x, float[] y, float[] whole, int count, float shift, float factor) {
            for (int i = 0; i < count; i++) {
                x[i] = (x[i] - shift) * factor;
                y[i] = Math.min(Math.max(x[i], LEAST), MOST);
                whole[i] = y[i] * 1.44269504f + ROUNDING;
            }
        }

        /** Turns the integers n in the lowest bits into the bits of 2^n. */
        private static void raise(int[] bits, int count) {
            for (int i = 0; i < count; i++) { bits[i] = (bits[i] << 23) + 0x3f800000; }
        }

        /** y ← 2^n·e^(y − n·ln 2) with the polynomial of Cephes' expf; n is the integer nearest to y / ln 2. */
        private static void multiply(float[] y, float[] power, int count) {
            for (int i = 0; i < count; i++) {
                float n = y[i] * 1.44269504f + ROUNDING - ROUNDING;
                float r = y[i] - n * 0.693359375f - n * -2.12194440e-4f;
                float p = ((((r * 1.9875691500e-4f + 1.3981999507e-3f) * r + 8.3334519073e-3f) * r + 4.1665795894e-2f)
                        * r + 1.6666665459e-1f) * r + 5.0000001201e-1f;
                y[i] = (p * r * r + r + 1f) * power[i];
            }
        }
    }

    /** Returns Σ left·right over a range. Uses several sums, because each addition waits for the previous one. */
    static float product(float[] left, float[] right, int from, int end) {
        float a = 0;
        float b = 0;
        float c = 0;
        float d = 0;
        int i = from;
        for (; i < end - 3; i += 4) {
            a += left[i] * right[i];
            b += left[i + 1] * right[i + 1];
            c += left[i + 2] * right[i + 2];
            d += left[i + 3] * right[i + 3];
        }
        for (; i < end; i++) { a += left[i] * right[i]; }
        return a + b + (c + d);
    }

    static float sum(float[] line, int from, int end) {
        float a = 0;
        float b = 0;
        float c = 0;
        float d = 0;
        int i = from;
        for (; i < end - 3; i += 4) {
            a += line[i];
            b += line[i + 1];
            c += line[i + 2];
            d += line[i + 3];
        }
        for (; i < end; i++) { a += line[i]; }
        return a + b + (c + d);
    }

    /** line ← line + other. */
    static void add(float[] line, float[] other) {
        for (int i = 0; i < line.length; i++) { line[i] += other[i]; }
    }

    /** line ← line·factor + offset, in a range. */
    static void scale(float[] line, int from, int end, float factor, float offset) {
        for (int i = from; i < end; i++) { line[i] = line[i] * factor + offset; }
    }

    // softmax

    /** Returns the largest number in a range, without NaN. A comparison is twice as fast here as {@link Math#max}. */
    static float max(float[] line, int from, int end) {
        float max = Float.NEGATIVE_INFINITY;
        for (int i = from; i < end; i++) { if (line[i] > max) { max = line[i]; } }
        return max;
    }

    /** Writes e^((line − shift)·factor) for a range; both arrays may be the same. */
    static void exponentials(float[] line, float[] into, int from, int end, float shift, float factor) {
        Buffers buffers = BUFFERS.get();
        for (int at = from; at < end; at += CHUNK) {
            int count = Math.min(CHUNK, end - at);
            buffers.exponentials(line, at, count, shift, factor);
            System.arraycopy(buffers.y, 0, into, at, count);
        }
    }

    /** Converts the gradient of softmax weights to the gradient of the scores, in place. */
    static void softmaxGradient(float[] line, float[] share, int from, int end) {
        float along = product(line, share, from, end);
        for (int i = from; i < end; i++) { line[i] = share[i] * (line[i] - along); }
    }

    // scores over the vocabulary

    /**
     * Sums over a row of scores, with z = score − max.
     *
     * @param mass Σ e^z
     * @param product Σ z·e^z
     * @param total Σ z
     * @param squares Σ e^2z
     */
    record Sums(float mass, float product, float total, float squares) {}

    static Sums sums(float[] scores, float max) {
        Buffers buffers = BUFFERS.get();
        int lanes = Math.min(CHUNK, scores.length);
        float[][] sums = new float[4][lanes];
        for (int at = 0; at < scores.length; at += CHUNK) {
            int count = Math.min(CHUNK, scores.length - at);
            buffers.exponentials(scores, at, count, max, 1);
            addPowers(buffers.y, sums[0], sums[3], count);
            addExponents(buffers.x, buffers.y, sums[1], sums[2], count);
        }
        return new Sums(exactSum(sums[0]), exactSum(sums[1]), exactSum(sums[2]), exactSum(sums[3]));
    }

    private static void addPowers(float[] powers, float[] mass, float[] squares, int count) {
        for (int i = 0; i < count; i++) {
            mass[i] += powers[i];
            squares[i] += powers[i] * powers[i];
        }
    }

    private static void addExponents(float[] z, float[] powers, float[] product, float[] total, int count) {
        for (int i = 0; i < count; i++) {
            product[i] += powers[i] * z[i];
            total[i] += z[i];
        }
    }

    private static float exactSum(float[] line) {
        double sum = 0;
        for (float each : line) { sum += each; }
        return (float) sum;
    }

    /** p·(factor − slope·(log p + entropy)) + offset, with p the probability of each score. */
    record Shape(float normaliser, float factor, float offset, float slope, float entropy) {}

    /** Replaces each logit with the value of {@link Shape}. */
    static void spread(float[] scores, Shape by) {
        Buffers buffers = BUFFERS.get();
        for (int at = 0; at < scores.length; at += CHUNK) {
            int count = Math.min(CHUNK, scores.length - at);
            buffers.exponentials(scores, at, count, by.normaliser, 1);
            if (by.slope == 0) {
                scale(buffers.y, 0, count, by.factor, by.offset);
            } else {
                shape(buffers.y, buffers.x, by, count);
            }
            System.arraycopy(buffers.y, 0, scores, at, count);
        }
    }

    private static void shape(float[] p, float[] logs, Shape by, int count) {
        for (int i = 0; i < count; i++) { p[i] = p[i] * ((logs[i] + by.entropy) * -by.slope + by.factor) + by.offset; }
    }

    // rotation

    /** Rotates the complex numbers of a head that has all real parts first; {@code to} can be {@code from}. */
    static void turn(float[] from, float[] to, int start, float[] cosines, float[] sines) {
        int half = cosines.length;
        for (int i = 0; i < half; i++) {
            float low = from[start + i];
            float high = from[start + half + i];
            to[start + i] = low * cosines[i] - high * sines[i];
            to[start + half + i] = high * cosines[i] + low * sines[i];
        }
    }

    // bfloat16

    /** Reads bfloat16 numbers; {@code start} is the index of the first one in memory. */
    static void widen(MemorySegment memory, long start, float[] into, int offset, int width) {
        Buffers buffers = BUFFERS.get();
        MemorySegment to = MemorySegment.ofArray(into);
        for (int at = 0; at < width; at += CHUNK) {
            int count = Math.min(CHUNK, width - at);
            MemorySegment.copy(memory, ValueLayout.JAVA_SHORT_UNALIGNED, (start + at) * Short.BYTES, buffers.halves, 0,
                    count);
            widen(buffers.halves, buffers.bits, count);
            MemorySegment.copy(buffers.allBits, 0, to, (long) (offset + at) * Float.BYTES, (long) count * Float.BYTES);
        }
    }

    private static void widen(short[] halves, int[] bits, int count) {
        for (int i = 0; i < count; i++) { bits[i] = halves[i] << 16; }
    }

    /** Writes numbers as bfloat16, rounded to nearest, ties to even. */
    static void narrow(float[] from, int offset, MemorySegment memory, long start, int width) {
        Buffers buffers = BUFFERS.get();
        MemorySegment all = MemorySegment.ofArray(from);
        for (int at = 0; at < width; at += CHUNK) {
            int count = Math.min(CHUNK, width - at);
            MemorySegment.copy(all, (long) (offset + at) * Float.BYTES, buffers.allBits, 0, (long) count * Float.BYTES);
            narrow(buffers.bits, buffers.halves, count);
            MemorySegment.copy(buffers.halves, 0, memory, ValueLayout.JAVA_SHORT_UNALIGNED, (start + at) * Short.BYTES,
                    count);
        }
    }

    private static void narrow(int[] bits, short[] halves, int count) {
        int largest = 0;
        for (int i = 0; i < count; i++) { largest = Math.max(largest, bits[i] & Integer.MAX_VALUE); }
        for (int i = 0; i < count; i++) { halves[i] = (short) ((bits[i] + 0x7fff + ((bits[i] >>> 16) & 1)) >>> 16); }
        if (largest > 0x7f800000) { // the addition would carry a NaN's payload into the sign
            for (int i = 0; i < count; i++) { if ((bits[i] & Integer.MAX_VALUE) > 0x7f800000) { halves[i] = 0x7fc0; } }
        }
    }
}
