package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.kernel.Vectors.ORDER;
import static dev.hone.tensor.kernel.Vectors.SHORTS;
import static dev.hone.tensor.kernel.Vectors.round;
import static dev.hone.tensor.kernel.Vectors.sum;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.Vectors.Reader;

/**
 * AdamW and sums of squares for contiguous CPU memory. IEEE 754 defines all operations on lanes to the last bit, and
 * lanes are added in a fixed order, so interpreted, compiled and scalar code agree exactly.
 */
final class VectorOptim {
    /**
     * Number of elements per task: enough to outweigh the cost of scheduling, and few enough that threads finish
     * together.
     */
    private static final long BLOCK = 1 << 17;
    /** Number of elements that are added in float32 before float64 adds the sums. */
    private static final long ROW = 1 << 12;

    private VectorOptim() {}

    /** A range of elements in one tensor. */
    private record Block(int tensor, long from, long to) {}

    static void adamW(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale) {
        List<AdamKernel> kernels = parts.stream().map(part -> new AdamKernel(part, rule, gradientScale)).toList();
        List<Block> blocks = blocks(parts.stream().mapToLong(part -> part.weight().count()).toArray());
        ParallelFor.each(blocks.size(), index -> {
            Block block = blocks.get(index);
            kernels.get(block.tensor).run(block.from, block.to);
        });
    }

    static double sumOfSquares(List<Tensor> tensors) {
        List<Reader> readers = tensors.stream().map(Reader::of).toList();
        List<Block> blocks = blocks(tensors.stream().mapToLong(Tensor::count).toArray());
        double[] sums = new double[blocks.size()];
        ParallelFor.each(sums.length, index -> {
            Block block = blocks.get(index);
            for (long row = block.from; row < block.to; row += ROW) {
                sums[index] += squares(readers.get(block.tensor), row, Math.min(block.to, row + ROW));
            }
        });
        double total = 0;
        for (double sum : sums) { total += sum; }
        return total;
    }

    private static double squares(Reader reader, long from, long to) {
        FloatVector even = FloatVector.zero(FLOATS);
        FloatVector odd = FloatVector.zero(FLOATS);
        long index = from;
        for (; index + 2 * LANES <= to; index += 2 * LANES) {
            FloatVector first = Vectors.at(reader, index);
            FloatVector second = Vectors.at(reader, index + LANES);
            even = even.add(first.mul(first));
            odd = odd.add(second.mul(second));
        }
        for (; index < to; index += LANES) {
            FloatVector rest = Vectors.at(reader, index, FLOATS.indexInRange(index, to));
            even = even.add(rest.mul(rest));
        }
        return sum(even.add(odd));
    }

    private static List<Block> blocks(long[] counts) {
        List<Block> blocks = new ArrayList<>();
        for (int tensor = 0; tensor < counts.length; tensor++) {
            for (long from = 0; from < counts[tensor]; from += BLOCK) {
                blocks.add(new Block(tensor, from, Math.min(counts[tensor], from + BLOCK)));
            }
        }
        return blocks;
    }

    /** AdamW of one parameter. */
    private static final class AdamKernel {
        private final MemorySegment weight;
        private final MemorySegment first;
        private final MemorySegment second;
        private final MemorySegment rounded;
        private final boolean rounds;
        private final Reader gradient;
        private final AdamPart.Factors by;

        AdamKernel(AdamPart part, AdamPart.Rule rule, double gradientScale) {
            weight = part.weight().memory();
            first = part.first().memory();
            second = part.second().memory();
            rounds = part.rounded().isPresent();
            rounded = part.rounded().map(Tensor::memory).orElse(MemorySegment.NULL);
            gradient = Reader.of(part.gradient());
            by = rule.at(part.step(), part.weightDecay(), gradientScale);
        }

        void run(long from, long to) {
            long index = from;
            for (; index + LANES <= to; index += LANES) {
                long at = index * Float.BYTES;
                FloatVector g = Vectors.at(gradient, index).mul(by.scale());
                FloatVector m = FloatVector.fromMemorySegment(FLOATS, first, at, ORDER).mul(by.beta1())
                        .add(g.mul(by.rest1()));
                FloatVector v = FloatVector.fromMemorySegment(FLOATS, second, at, ORDER).mul(by.beta2())
                        .add(g.mul(g).mul(by.rest2()));
                FloatVector step = m.div(v.sqrt().div(by.rootCorrection()).add(by.epsilon())).mul(by.stepSize());
                FloatVector w = FloatVector.fromMemorySegment(FLOATS, weight, at, ORDER).mul(by.keep()).sub(step);
                m.intoMemorySegment(first, at, ORDER);
                v.intoMemorySegment(second, at, ORDER);
                w.intoMemorySegment(weight, at, ORDER);
                if (rounds) { round(w).intoMemorySegment(rounded, index * Short.BYTES, ORDER); }
            }
            if (index < to) { tail(index, FLOATS.indexInRange(index, to)); }
        }

        private void tail(long index, VectorMask<Float> mask) {
            long at = index * Float.BYTES;
            FloatVector g = Vectors.at(gradient, index, mask).mul(by.scale());
            FloatVector m = FloatVector.fromMemorySegment(FLOATS, first, at, ORDER, mask).mul(by.beta1())
                    .add(g.mul(by.rest1()));
            FloatVector v = FloatVector.fromMemorySegment(FLOATS, second, at, ORDER, mask).mul(by.beta2())
                    .add(g.mul(g).mul(by.rest2()));
            FloatVector step = m.div(v.sqrt().div(by.rootCorrection()).add(by.epsilon())).mul(by.stepSize());
            FloatVector w = FloatVector.fromMemorySegment(FLOATS, weight, at, ORDER, mask).mul(by.keep()).sub(step);
            m.intoMemorySegment(first, at, ORDER, mask);
            v.intoMemorySegment(second, at, ORDER, mask);
            w.intoMemorySegment(weight, at, ORDER, mask);
            if (rounds) { round(w).intoMemorySegment(rounded, index * Short.BYTES, ORDER, mask.cast(SHORTS)); }
        }
    }
}
