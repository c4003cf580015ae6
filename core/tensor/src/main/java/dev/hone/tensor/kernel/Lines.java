package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;

/**
 * Row arithmetic for the CPU kernels. The JIT compiler turns these plain loops into vector instructions. With {@code
 * --add-modules jdk.incubator.vector}, {@link VectorLines} replaces them.
 *
 * <p>C2 compiles a loop to vector instructions if all its arrays have the same index and if it has no conversion
 * between float bits and ints. Rows are therefore copied into buffers that start at 0, and bits are converted by
 * copying memory.
 */
class Lines {
    /** Whether Hone {@linkplain Machine#vectors uses the Vector API}. */
    static final boolean VECTORS = Machine.vectors();
    /** Size of a buffer; several buffers fit into the processor's L1 cache. */
    private static final int CHUNK = 1024;
    private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);
    /** Lower limit of x. Here e^x becomes 0, because float32 has no normal number 2^n for the resulting n. */
    private static final float LEAST = -88;
    private static final float MOST = 88.3f;
    /** Adding 1.5·2^23 rounds to an integer, which is then in the lowest bits. */
    private static final float ROUNDING = 12582912f;

    Lines() {}

    /** A separate holder, because {@link VectorLines} extends this class. */
    private static final class Fastest {
        static final Lines HERE = VECTORS ? new VectorLines() : new Lines();
    }

    /** Returns the fastest implementation on this JVM. */
    static Lines here() { return Fastest.HERE; }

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

        /** Writes e^x into {@link #y} for the first numbers of {@link #x}, within 2 units in the last place. */
        void exponentials(int count) {
            bound(x, power, count);
            MemorySegment.copy(powers, 0, allBits, 0, (long) count * Float.BYTES);
            for (int i = 0; i < count; i++) { bits[i] = (bits[i] << 23) + 0x3f800000; }
            round(x, y, count);
            MemorySegment.copy(allBits, 0, powers, 0, (long) count * Float.BYTES);
            for (int i = 0; i < count; i++) { y[i] *= power[i]; }
        }

        private static void bound(float[] x, float[] whole, int count) {
            for (int i = 0; i < count; i++) {
                x[i] = Math.min(Math.max(x[i], LEAST), MOST);
                whole[i] = x[i] * 1.44269504f + ROUNDING;
            }
        }

        /** Computes e^(x − n·ln 2) with the polynomial of Cephes' expf; n is the integer nearest to x / ln 2. */
        private static void round(float[] x, float[] y, int count) {
            for (int i = 0; i < count; i++) {
                float n = x[i] * 1.44269504f + ROUNDING - ROUNDING;
                float r = x[i] - n * 0.693359375f - n * -2.12194440e-4f;
                float p = ((((r * 1.9875691500e-4f + 1.3981999507e-3f) * r + 8.3334519073e-3f) * r + 4.1665795894e-2f)
                        * r + 1.6666665459e-1f) * r + 5.0000001201e-1f;
                y[i] = p * r * r + r + 1f;
            }
        }
    }

    /** Returns Σ left·right. Uses several sums, because each addition waits for the previous one. */
    private static float product(float[] left, float[] right, int count) {
        float a = 0;
        float b = 0;
        float c = 0;
        float d = 0;
        float e = 0;
        float f = 0;
        float g = 0;
        float h = 0;
        int i = 0;
        for (; i + 7 < count; i += 8) {
            a += left[i] * right[i];
            b += left[i + 1] * right[i + 1];
            c += left[i + 2] * right[i + 2];
            d += left[i + 3] * right[i + 3];
            e += left[i + 4] * right[i + 4];
            f += left[i + 5] * right[i + 5];
            g += left[i + 6] * right[i + 6];
            h += left[i + 7] * right[i + 7];
        }
        for (; i < count; i++) { a += left[i] * right[i]; }
        return a + b + (c + d) + (e + f + (g + h));
    }

    private static float sum(float[] line, int count) {
        float a = 0;
        float b = 0;
        float c = 0;
        float d = 0;
        int i = 0;
        for (; i + 3 < count; i += 4) {
            a += line[i];
            b += line[i + 1];
            c += line[i + 2];
            d += line[i + 3];
        }
        for (; i < count; i++) { a += line[i]; }
        return a + b + (c + d);
    }

    // norms

    /** Returns whether norms support rows of this width. */
    boolean takes(long width) { return true; }

    /** Returns Σ left·right over whole rows. */
    float product(float[] left, float[] right) { return product(left, right, left.length); }

    /** line ← line·inverse·factors. */
    void scale(float[] line, float[] factors, float inverse) {
        for (int i = 0; i < line.length; i++) { line[i] = line[i] * inverse * factors[i]; }
    }

    /**
     * Replaces x with its gradient in a norm and adds the gradient of the weight to {@code sums}.
     *
     * @param x the row
     * @param gradient gradient of the normalised row, overwritten
     * @param factors the weight
     * @param inverse 1/√(mean x² + ε)
     */
    void normGradient(float[] x, float[] gradient, float[] factors, float[] sums, float inverse) {
        for (int i = 0; i < x.length; i++) {
            x[i] *= inverse;
            sums[i] += gradient[i] * x[i];
            gradient[i] *= factors[i];
        }
        float along = product(x, gradient) / x.length;
        for (int i = 0; i < x.length; i++) { x[i] = (gradient[i] - x[i] * along) * inverse; }
    }

    // softmax

    /** Returns the largest number from {@code begin} to {@code end}. */
    float max(float[] line, int begin, int end) {
        float a = Float.NEGATIVE_INFINITY;
        float b = a;
        float c = a;
        float d = a;
        int i = begin;
        for (; i + 3 < end; i += 4) {
            a = line[i] > a ? line[i] : a;
            b = line[i + 1] > b ? line[i + 1] : b;
            c = line[i + 2] > c ? line[i + 2] : c;
            d = line[i + 3] > d ? line[i + 3] : d;
        }
        for (; i < end; i++) { a = line[i] > a ? line[i] : a; }
        return Math.max(Math.max(a, b), Math.max(c, d));
    }

    /** Writes e^((score − max)·factor) and returns the sum; both arrays may be the same. */
    float exponentials(float[] scores, float[] weights, int from, int end, float max, float factor) {
        Buffers buffers = BUFFERS.get();
        float sum = 0;
        for (int at = from; at < end; at += CHUNK) {
            int count = Math.min(CHUNK, end - at);
            System.arraycopy(scores, at, buffers.x, 0, count);
            shift(buffers.x, max, factor, count);
            buffers.exponentials(count);
            sum += sum(buffers.y, count);
            System.arraycopy(buffers.y, 0, weights, at, count);
        }
        return sum;
    }

    /** As {@link #exponentials}, for {@link LogitRows}, which adds many sums in float64. */
    double weigh(float[] scores, float[] weights, int from, int end, float max, float factor) {
        return exponentials(scores, weights, from, end, max, factor);
    }

    private static void shift(float[] line, float max, float factor, int count) {
        for (int i = 0; i < count; i++) { line[i] = (line[i] - max) * factor; }
    }

    /** Converts the gradient of softmax weights to the gradient of the scores, in place. */
    void softmaxGradient(float[] line, float[] share, int begin, int end) {
        float a = 0;
        float b = 0;
        float c = 0;
        float d = 0;
        int i = begin;
        for (; i + 3 < end; i += 4) {
            a += line[i] * share[i];
            b += line[i + 1] * share[i + 1];
            c += line[i + 2] * share[i + 2];
            d += line[i + 3] * share[i + 3];
        }
        for (; i < end; i++) { a += line[i] * share[i]; }
        float along = a + b + (c + d);
        for (int n = begin; n < end; n++) { line[n] = share[n] * (line[n] - along); }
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

    Sums sums(float[] scores, float max) {
        Buffers buffers = BUFFERS.get();
        float[] z = buffers.power;
        double mass = 0;
        double product = 0;
        double total = 0;
        double squares = 0;
        for (int at = 0; at < scores.length; at += CHUNK) {
            int count = Math.min(CHUNK, scores.length - at);
            System.arraycopy(scores, at, buffers.x, 0, count);
            shift(buffers.x, max, 1, count);
            buffers.exponentials(count);
            System.arraycopy(scores, at, z, 0, count);
            shift(z, max, 1, count);
            mass += sum(buffers.y, count);
            product += product(buffers.y, z, count);
            total += sum(z, count);
            squares += product(buffers.y, buffers.y, count);
        }
        return new Sums((float) mass, (float) product, (float) total, (float) squares);
    }

    /** p·(factor − slope·(log p + entropy)) + offset, with p the probability of each score. */
    record Shape(float normaliser, float factor, float offset, float slope, float entropy) {}

    /** Replaces each logit with the value of {@link Shape}. */
    void spread(float[] scores, Shape by) {
        Buffers buffers = BUFFERS.get();
        float[] logs = buffers.power;
        for (int at = 0; at < scores.length; at += CHUNK) {
            int count = Math.min(CHUNK, scores.length - at);
            System.arraycopy(scores, at, buffers.x, 0, count);
            shift(buffers.x, by.normaliser, 1, count);
            buffers.exponentials(count);
            if (by.slope == 0) {
                scale(buffers.y, by.factor, by.offset, count);
            } else {
                System.arraycopy(scores, at, logs, 0, count);
                for (int i = 0; i < count; i++) {
                    float log = logs[i] - by.normaliser + by.entropy;
                    buffers.y[i] = buffers.y[i] * (log * -by.slope + by.factor) + by.offset;
                }
            }
            System.arraycopy(buffers.y, 0, scores, at, count);
        }
    }

    private static void scale(float[] line, float factor, float offset, int count) {
        for (int i = 0; i < count; i++) { line[i] = line[i] * factor + offset; }
    }

    // rotation

    /** Rotates the complex numbers of a head that has all real parts first; {@code to} can be {@code from}. */
    void turn(float[] from, float[] to, int start, float[] cosines, float[] sines) {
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
    void widen(MemorySegment memory, long start, float[] into, int offset, int width) {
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
    void narrow(float[] from, int offset, MemorySegment memory, long start, int width) {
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
