package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.DeviceTables;
import dev.hone.tensor.Native;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;
import dev.hone.tensor.quantised.CodeBook;

/**
 * AdamW with 8-bit moments (arXiv 2110.02861). Each block of 256 numbers has its largest magnitude in float32 and one
 * byte per number, the nearest level of a {@link CodeBook}. A step decodes a block, updates it in float32 and encodes
 * it again, so that the moments take about two bytes per weight. On the CPU, each block stays in the processor's L1
 * cache during its update. A GPU has a kernel that does the same.
 *
 * <p>Blocks are independent, so the result is the same to the last bit for any number of threads and any division of
 * the work.
 */
public final class BlockwiseAdam {
    /** Size of a block. */
    public static final int BLOCK = 256;

    /** Number of elements per task, in whole blocks. */
    private static final long BATCH = 512 * BLOCK;

    /** Number of elements that plain ops process at a time. */
    private static final long PIECE = 1 << 22;

    private BlockwiseAdam() {}

    /**
     * One moment of one parameter.
     *
     * @param codes [blocks, 256] uint8; 0 after the parameter's last number
     * @param largest [blocks] float32; initially 0
     */
    public record Moment(Tensor codes, Tensor largest) {
        private Moment piece(long from, long count) {
            return new Moment(codes.view(-1, BLOCK).narrow(0, from / BLOCK, blocks(count)),
                    largest.view(-1).narrow(0, from / BLOCK, blocks(count)));
        }
    }

    /**
     * The tensors of one parameter in a step.
     *
     * @param weight float32, contiguous, updated in place
     * @param gradient has the weight's shape, float32 or bfloat16
     * @param step the number of this step, from 1
     */
    public record Part(Tensor weight, Tensor gradient, Moment first, Moment second, long step, double weightDecay) {
        public Part {
            long blocks = blocks(weight.count());
            for (Moment moment : List.of(first, second)) {
                if (moment.codes().count() != blocks * BLOCK || moment.largest().count() != blocks) {
                    throw new IllegalArgumentException("8-bit step of " + weight.describe() + ": the moment has codes "
                            + moment.codes().describe() + " and largest " + moment.largest().describe() + ", expected "
                            + blocks + " blocks of " + BLOCK);
                }
            }
            if (weight.count() != gradient.count() || weight.dtype() != DType.FLOAT32) {
                throw new IllegalArgumentException("8-bit step of " + weight.describe() + " by " + gradient.describe()
                        + ": expected a float32 weight and a gradient of its shape");
            }
        }

        /** Returns views of a range of the flattened tensors. */
        private Part piece(long from, long count) {
            return new Part(weight.view(-1).narrow(0, from, count), gradient.reshape(-1).narrow(0, from, count),
                    first.piece(from, count), second.piece(from, count), step, weightDecay);
        }
    }

    /** Returns the number of blocks for a number of elements. */
    public static long blocks(long numbers) { return (numbers + BLOCK - 1) / BLOCK; }

    /**
     * Runs one AdamW step on one parameter in plain ops, with the formula and order of operations of torch.optim.AdamW.
     */
    static void composed(Part part, AdamPart.Rule rule, double gradientScale) {
        composed(part, rule, gradientScale, PIECE);
    }

    /**
     * Runs the step in pieces, because temporary tensors take about 100 bytes per number.
     *
     * @param piece number of elements per piece, in whole blocks
     */
    static void composed(Part part, AdamPart.Rule rule, double gradientScale, long piece) {
        long count = part.weight().count();
        for (long from = 0; from < count; from += piece) {
            try (Scope scope = Scope.open()) {
                step(part.piece(from, Math.min(piece, count - from)), rule, gradientScale);
            }
        }
    }

    private static void step(Part part, AdamPart.Rule rule, double gradientScale) {
        try (Scope scope = Scope.open()) {
            Tensor gradient = padded(part.gradient().to(DType.FLOAT32).mul(gradientScale));
            Tensor first = decoded(part.first(), CodeBook.SIGNED);
            first.mulInPlace(rule.beta1());
            first.addInPlace(gradient, 1 - rule.beta1());
            Tensor second = decoded(part.second(), CodeBook.UNSIGNED);
            second.mulInPlace(rule.beta2());
            second.addProductInPlace(gradient, gradient, 1 - rule.beta2());
            double correction = Math.sqrt(1 - Math.pow(rule.beta2(), part.step()));
            Tensor change = first.div(second.sqrt().div(correction).add(rule.epsilon()));
            double rate = rule.learningRate() / (1 - Math.pow(rule.beta1(), part.step()));
            part.weight().mulInPlace(1 - rule.learningRate() * part.weightDecay());
            part.weight().addInPlace(
                    change.view(-1).narrow(0, 0, part.weight().count()).view(part.weight().shape()), -rate);
            encode(first, part.first(), CodeBook.SIGNED);
            encode(second, part.second(), CodeBook.UNSIGNED);
        }
    }

    private static Tensor padded(Tensor gradient) {
        long rest = blocks(gradient.count()) * BLOCK - gradient.count();
        Tensor flat = gradient.reshape(-1);
        Tensor whole = rest == 0
                ? flat
                : Tensors.cat(List.of(flat, Tensors.zeros(DType.FLOAT32, flat.device(), rest)), 0);
        return whole.view(-1, BLOCK);
    }

    /** [blocks, 256] float32. */
    private static Tensor decoded(Moment moment, CodeBook codes) {
        Tensor levels = DeviceTables.of(name(codes) + " levels", moment.codes().device(), codes::levels);
        return levels.indexSelect(0, moment.codes().view(-1).to(DType.INT32)).view(-1, BLOCK)
                .mul(moment.largest().unsqueeze(1));
    }

    private static String name(CodeBook codes) { return codes == CodeBook.SIGNED ? "signed" : "unsigned"; }

    private static void encode(Tensor values, Moment moment, CodeBook codes) {
        Tensor largest = values.abs().max(1, false);
        Tensor divisor = largest.maskedFill(largest.eq(0), 1).unsqueeze(1);
        Tensor middles = DeviceTables.of(name(codes) + " middles", values.device(), codes::middles);
        Tensor nearest = Native.bucketOf(values.div(divisor), middles);
        Tensor kept = nearest.clampMin(codes.least()).where(values.eq(0).not(), nearest);
        moment.largest().copyFrom(largest);
        moment.codes().copyFrom(kept.to(DType.UINT8).view(moment.codes().shape()));
    }

    /**
     * Runs one AdamW step on contiguous CPU memory, block by block. The JIT compiler turns these plain loops into
     * vector instructions. IEEE 754 defines their results to the last bit, so interpreted and compiled code agree.
     */
    static void fused(Part part, AdamPart.Rule rule, double gradientScale) {
        AdamPart.Factors by = rule.at(part.step, part.weightDecay, gradientScale);
        Reader gradient = Reader.of(part.gradient);
        Reader weight = Reader.of(part.weight);
        Writer changed = Writer.of(part.weight);
        long count = part.weight.count();
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(count, BATCH)), batch -> {
            Codes first = new Codes(part.first, CodeBook.SIGNED);
            Codes second = new Codes(part.second, CodeBook.UNSIGNED);
            float[] w = new float[BLOCK];
            float[] g = new float[BLOCK];
            for (long from = batch * BATCH; from < Math.min(count, (batch + 1) * BATCH); from += BLOCK) {
                int size = (int) Math.min(BLOCK, count - from);
                gradient.row(from, g, size);
                Arrays.fill(g, size, BLOCK, 0);
                weight.row(from, w, size);
                first.read(from / BLOCK);
                second.read(from / BLOCK);
                update(w, g, first.values, second.values, by);
                changed.row(from, w, size);
                first.write(from / BLOCK);
                second.write(from / BLOCK);
            }
        });
    }

    private static void update(float[] w, float[] g, float[] m, float[] v, AdamPart.Factors by) {
        for (int i = 0; i < BLOCK; i++) { g[i] *= by.scale(); }
        for (int i = 0; i < BLOCK; i++) { m[i] = m[i] * by.beta1() + g[i] * by.rest1(); }
        for (int i = 0; i < BLOCK; i++) { v[i] = v[i] * by.beta2() + g[i] * g[i] * by.rest2(); }
        for (int i = 0; i < BLOCK; i++) {
            w[i] = w[i] * by.keep()
                    - m[i] / ((float) Math.sqrt(v[i]) / by.rootCorrection() + by.epsilon()) * by.stepSize();
        }
    }

    /** The memory of a moment and a buffer for one of its blocks. */
    private static final class Codes {
        final float[] values = new float[BLOCK];
        private final byte[] codes = new byte[BLOCK];
        private final CodeBook levels;
        private final MemorySegment memory;
        private final MemorySegment largest;

        Codes(Moment moment, CodeBook levels) {
            this.levels = levels;
            this.memory = moment.codes.memory();
            this.largest = moment.largest.memory();
        }

        void read(long block) {
            float scale = largest.getAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, block);
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, block * BLOCK, codes, 0, BLOCK);
            for (int i = 0; i < BLOCK; i++) { values[i] = levels.decode(codes[i]) * scale; }
        }

        void write(long block) {
            float most = 0;
            for (int i = 0; i < BLOCK; i++) { most = Math.max(most, Math.abs(values[i])); }
            largest.setAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, block, most);
            float divisor = most == 0 ? 1 : most;
            for (int i = 0; i < BLOCK; i++) { codes[i] = levels.encode(values[i] / divisor); }
            MemorySegment.copy(codes, 0, memory, ValueLayout.JAVA_BYTE, block * BLOCK, BLOCK);
        }
    }
}
