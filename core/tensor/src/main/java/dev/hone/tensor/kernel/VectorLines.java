package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;

import module java.base;
import module jdk.incubator.vector;

/** {@link Lines} with the Vector API. A JVM without the module {@code jdk.incubator.vector} cannot load this class. */
final class VectorLines extends Lines {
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

    @Override float exponentials(float[] scores, float[] weights, int from, int end, float max, float factor) {
        FloatVector sum = FloatVector.zero(FLOATS);
        int at = from;
        for (; at + LANES <= end; at += LANES) {
            FloatVector e = Vectors.exp(FloatVector.fromArray(FLOATS, scores, at).sub(max).mul(factor));
            e.intoArray(weights, at);
            sum = sum.add(e);
        }
        if (at < end) {
            VectorMask<Float> mask = FLOATS.indexInRange(at, end);
            FloatVector e = Vectors.exp(FloatVector.fromArray(FLOATS, scores, at, mask).sub(max).mul(factor));
            e.intoArray(weights, at, mask);
            sum = sum.add(e, mask);
        }
        return Vectors.sum(sum);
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
        if (at < end) {
            VectorMask<Float> mask = FLOATS.indexInRange(at, end);
            sum = sum.add(FloatVector.fromArray(FLOATS, line, at, mask)
                    .mul(FloatVector.fromArray(FLOATS, share, at, mask)));
        }
        float along = Vectors.sum(sum);
        for (int i = begin; i < end; i++) { line[i] = share[i] * (line[i] - along); }
    }

    @Override Sums sums(float[] scores, float max) {
        int width = scores.length;
        FloatVector sum = FloatVector.zero(FLOATS);
        FloatVector product = FloatVector.zero(FLOATS);
        FloatVector total = FloatVector.zero(FLOATS);
        FloatVector squares = FloatVector.zero(FLOATS);
        int at = 0;
        for (; at + LANES <= width; at += LANES) {
            FloatVector z = FloatVector.fromArray(FLOATS, scores, at).sub(max);
            FloatVector e = Vectors.exp(z);
            sum = sum.add(e);
            product = product.add(e.mul(z));
            total = total.add(z);
            squares = squares.add(e.mul(e));
        }
        if (at < width) {
            VectorMask<Float> mask = FLOATS.indexInRange(at, width);
            FloatVector z = FloatVector.fromArray(FLOATS, scores, at, mask).sub(max);
            FloatVector e = Vectors.exp(z);
            sum = sum.add(e, mask);
            product = product.add(e.mul(z), mask);
            total = total.add(z, mask);
            squares = squares.add(e.mul(e), mask);
        }
        return new Sums(Vectors.sum(sum), Vectors.sum(product), Vectors.sum(total), Vectors.sum(squares));
    }

    /** Computes whole vectors first and masks only the rest, because masks are slower. */
    @Override void spread(float[] scores, Shape by) {
        int at = 0;
        for (; at + LANES <= scores.length; at += LANES) {
            shaped(FloatVector.fromArray(FLOATS, scores, at), by).intoArray(scores, at);
        }
        if (at < scores.length) {
            VectorMask<Float> mask = FLOATS.indexInRange(at, scores.length);
            shaped(FloatVector.fromArray(FLOATS, scores, at, mask), by).intoArray(scores, at, mask);
        }
    }

    private static FloatVector shaped(FloatVector scores, Shape by) {
        FloatVector logs = scores.sub(by.normaliser());
        FloatVector p = Vectors.exp(logs);
        FloatVector scaled = by.slope() == 0
                ? p.mul(by.factor())
                : p.mul(logs.add(by.entropy()).mul(-by.slope()).add(by.factor()));
        return scaled.add(by.offset());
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
