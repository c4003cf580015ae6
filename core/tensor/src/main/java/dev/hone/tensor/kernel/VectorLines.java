package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.natives.NativeKernels;

/** {@link Lines} with the Vector API. A JVM without the module {@code jdk.incubator.vector} cannot load this class. */
final class VectorLines extends Lines {
    /** Numbers of a long line that are processed together, so that they stay in the first cache. */
    private static final int PIECE = 1024;

    @Override boolean takes(long width) { return width % LANES == 0; }

    @Override float product(float[] left, float[] right) {
        FloatVector sum = FloatVector.zero(FLOATS);
        for (int c = 0; c < left.length; c += LANES) {
            sum = sum.add(FloatVector.fromArray(FLOATS, left, c).mul(FloatVector.fromArray(FLOATS, right, c)));
        }
        return Vectors.sum(sum);
    }

    @Override void scale(float[] line, float[] factors, float inverse) {
        for (int c = 0; c < line.length; c += LANES) {
            FloatVector.fromArray(FLOATS, line, c).mul(inverse).mul(FloatVector.fromArray(FLOATS, factors, c))
                    .intoArray(line, c);
        }
    }

    @Override void normGradient(float[] x, float[] gradient, float[] factors, float[] sums, float inverse) {
        for (int c = 0; c < x.length; c += LANES) {
            FloatVector normed = FloatVector.fromArray(FLOATS, x, c).mul(inverse);
            FloatVector by = FloatVector.fromArray(FLOATS, gradient, c);
            FloatVector.fromArray(FLOATS, sums, c).add(by.mul(normed)).intoArray(sums, c);
            normed.intoArray(x, c);
            by.mul(FloatVector.fromArray(FLOATS, factors, c)).intoArray(gradient, c);
        }
        float along = product(x, gradient) / x.length;
        for (int c = 0; c < x.length; c += LANES) {
            FloatVector normed = FloatVector.fromArray(FLOATS, x, c);
            FloatVector.fromArray(FLOATS, gradient, c).sub(normed.mul(along)).mul(inverse).intoArray(x, c);
        }
    }

    @Override float max(float[] line, int begin, int end) {
        FloatVector max = FloatVector.broadcast(FLOATS, Float.NEGATIVE_INFINITY);
        int at = begin;
        for (; at + LANES <= end; at += LANES) { max = Vectors.larger(max, FloatVector.fromArray(FLOATS, line, at)); }
        float largest = Vectors.max(max);
        for (; at < end; at++) { largest = Math.max(largest, line[at]); }
        return largest;
    }

    private static void exp(float[] scores, int from, float[] into, int to, int count, float shift, float factor) {
        if (NativeKernels.isLoaded()) {
            NativeKernels.Exponentials.write(scores, Objects.checkFromIndexSize(from, count, scores.length), into,
                    Objects.checkFromIndexSize(to, count, into.length), count, shift, factor);
        } else {
            expInJava(scores, from, into, to, count, shift, factor);
        }
    }

    /**
     * Writes e^((score − shift)·factor) with the bits of {@link Vectors#exp}, for a multiple of {@link Vectors#LANES}
     * numbers. The formula stands in this loop, because the compiler does not inline a method that it has already
     * compiled, and then puts every vector on the heap.
     */
    static void expInJava(float[] scores, int from, float[] into, int to, int count, float shift, float factor) {
        for (int i = 0; i < count; i += LANES) {
            FloatVector x = FloatVector.fromArray(FLOATS, scores, from + i).sub(shift).mul(factor);
            FloatVector low = x.blend(88.3f, x.compare(VectorOperators.GT, 88.3f));
            FloatVector bounded = low.blend(-87.3f, x.lt(-87.3f));
            FloatVector whole = bounded.mul(1.44269504f).add(12582912f); // the lowest bits are the nearest integer
            FloatVector n = whole.sub(12582912f);
            FloatVector r = bounded.sub(n.mul(0.693359375f)).sub(n.mul(-2.12194440e-4f));
            r.mul(1.9875691500e-4f).add(1.3981999507e-3f).mul(r).add(8.3334519073e-3f).mul(r).add(4.1665795894e-2f)
                    .mul(r).add(1.6666665459e-1f).mul(r).add(5.0000001201e-1f).mul(r).mul(r).add(r).add(1f)
                    .mul(whole.reinterpretAsInts().add(127).lanewise(VectorOperators.LSHL, 23).reinterpretAsFloats())
                    .blend(0f, x.lt(-87.3f)).intoArray(into, to + i);
        }
    }

    /** Fills a vector with the last numbers of a range, because masks are slow without mask registers. */
    private static float[] rest(float[] line, int from, int end, float filling) {
        float[] rest = new float[LANES];
        Arrays.fill(rest, filling);
        System.arraycopy(line, from, rest, 0, end - from);
        return rest;
    }

    @Override float exponentials(float[] scores, float[] weights, int from, int end, float max, float factor) {
        int whole = end - (end - from) % LANES;
        float[] rest = rest(scores, whole, end, max);
        exp(scores, from, weights, from, whole - from, max, factor);
        exp(rest, 0, rest, 0, whole < end ? LANES : 0, max, factor);
        System.arraycopy(rest, 0, weights, whole, end - whole);
        Arrays.fill(rest, end - whole, LANES, 0);
        FloatVector sum = FloatVector.zero(FLOATS);
        for (int at = from; at < whole; at += LANES) { sum = sum.add(FloatVector.fromArray(FLOATS, weights, at)); }
        sum.add(FloatVector.fromArray(FLOATS, rest, 0)).intoArray(rest, 0);
        float total = 0;
        for (float lane : rest) { total += lane; }
        return total;
    }

    /** Adds the sum of the numbers that do not fill a vector in float64. */
    @Override double weigh(float[] scores, float[] weights, int from, int end, float max, float factor) {
        int whole = end - (end - from) % LANES;
        return (double) exponentials(scores, weights, from, whole, max, factor)
                + exponentials(scores, weights, whole, end, max, factor);
    }

    @Override void softmaxGradient(float[] line, float[] share, int begin, int end) {
        FloatVector sum = FloatVector.zero(FLOATS);
        int at = begin;
        for (; at + LANES <= end; at += LANES) {
            sum = sum.add(FloatVector.fromArray(FLOATS, line, at).mul(FloatVector.fromArray(FLOATS, share, at)));
        }
        float[] lanes = new float[LANES];
        sum.intoArray(lanes, 0);
        for (int i = at; i < end; i++) { lanes[i - at] += line[i] * share[i]; }
        float along = 0;
        for (float lane : lanes) { along += lane; }
        for (int i = begin; i < end; i++) { line[i] = share[i] * (line[i] - along); }
    }

    @Override Sums sums(float[] scores, float max) {
        float[] lanes = new float[4 * LANES];
        float[] weights = new float[PIECE];
        int whole = scores.length - scores.length % LANES;
        for (int at = 0; at < whole; at += PIECE) {
            int count = Math.min(PIECE, whole - at);
            exp(scores, at, weights, 0, count, max, 1);
            addSums(scores, at, weights, count, max, lanes);
        }
        float[] rest = rest(scores, whole, scores.length, max);
        exp(rest, 0, weights, 0, LANES, max, 1);
        Arrays.fill(weights, scores.length - whole, LANES, 0);
        addSums(rest, 0, weights, LANES, max, lanes);
        float[] sums = new float[4];
        for (int i = 0; i < lanes.length; i++) { sums[i / LANES] += lanes[i]; }
        return new Sums(sums[0], sums[1], sums[2], sums[3]);
    }

    /** @param lanes a vector for each component of {@link Sums} */
    private static void addSums(float[] scores, int from, float[] weights, int count, float max, float[] lanes) {
        FloatVector sum = FloatVector.fromArray(FLOATS, lanes, 0);
        FloatVector product = FloatVector.fromArray(FLOATS, lanes, LANES);
        FloatVector total = FloatVector.fromArray(FLOATS, lanes, 2 * LANES);
        FloatVector squares = FloatVector.fromArray(FLOATS, lanes, 3 * LANES);
        for (int i = 0; i < count; i += LANES) {
            FloatVector z = FloatVector.fromArray(FLOATS, scores, from + i).sub(max);
            FloatVector e = FloatVector.fromArray(FLOATS, weights, i);
            sum = sum.add(e);
            product = product.add(e.mul(z));
            total = total.add(z);
            squares = squares.add(e.mul(e));
        }
        sum.intoArray(lanes, 0);
        product.intoArray(lanes, LANES);
        total.intoArray(lanes, 2 * LANES);
        squares.intoArray(lanes, 3 * LANES);
    }

    @Override void spread(float[] scores, Shape by) {
        float[] weights = new float[PIECE];
        int whole = scores.length - scores.length % LANES;
        for (int at = 0; at < whole; at += PIECE) { spread(scores, at, Math.min(PIECE, whole - at), weights, by); }
        float[] rest = rest(scores, whole, scores.length, 0);
        spread(rest, 0, LANES, weights, by);
        System.arraycopy(rest, 0, scores, whole, scores.length - whole);
    }

    private static void spread(float[] scores, int from, int count, float[] weights, Shape by) {
        exp(scores, from, weights, 0, count, by.normaliser(), 1);
        if (by.slope() == 0) {
            for (int i = 0; i < count; i += LANES) {
                FloatVector.fromArray(FLOATS, weights, i).mul(by.factor()).add(by.offset()).intoArray(scores, from + i);
            }
            return;
        }
        for (int i = 0; i < count; i += LANES) {
            FloatVector.fromArray(FLOATS, scores, from + i).sub(by.normaliser()).add(by.entropy()).mul(-by.slope())
                    .add(by.factor()).mul(FloatVector.fromArray(FLOATS, weights, i)).add(by.offset())
                    .intoArray(scores, from + i);
        }
    }

    /**
     * Computes whole vectors first and then single numbers, because masked stores are slow on processors without mask
     * registers.
     */
    @Override void turn(float[] from, float[] to, int start, float[] cosines, float[] sines) {
        int half = cosines.length;
        int i = 0;
        for (; i + LANES <= half; i += LANES) {
            FloatVector cos = FloatVector.fromArray(FLOATS, cosines, i);
            FloatVector sin = FloatVector.fromArray(FLOATS, sines, i);
            FloatVector low = FloatVector.fromArray(FLOATS, from, start + i);
            FloatVector high = FloatVector.fromArray(FLOATS, from, start + half + i);
            low.mul(cos).sub(high.mul(sin)).intoArray(to, start + i);
            high.mul(cos).add(low.mul(sin)).intoArray(to, start + half + i);
        }
        for (; i < half; i++) {
            float low = from[start + i];
            float high = from[start + half + i];
            to[start + i] = low * cosines[i] - high * sines[i];
            to[start + half + i] = high * cosines[i] + low * sines[i];
        }
    }

    @Override void widen(MemorySegment memory, long start, float[] into, int offset, int width) {
        int c = 0;
        for (; c + LANES <= width; c += LANES) { Vectors.at(memory, true, start + c).intoArray(into, offset + c); }
        for (; c < width; c++) {
            int upper = memory.get(ValueLayout.JAVA_SHORT_UNALIGNED, (start + c) * Short.BYTES) << 16;
            into[offset + c] = Float.intBitsToFloat(upper);
        }
    }

    @Override void narrow(float[] from, int offset, MemorySegment memory, long start, int width) {
        int c = 0;
        for (; c + LANES <= width; c += LANES) {
            Vectors.round(FloatVector.fromArray(FLOATS, from, offset + c)).intoMemorySegment(memory,
                    (start + c) * Short.BYTES, ORDER);
        }
        for (; c < width; c++) { Vectors.Writer.narrow(memory, start + c, from[offset + c]); }
    }
}
