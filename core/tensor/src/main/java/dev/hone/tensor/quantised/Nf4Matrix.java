package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.DeviceTables;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A matrix in 4-bit NormalFloat (QLoRA, arXiv 2305.14314, section 3). The values are split into blocks in row-major
 * order. Each block stores its largest magnitude as scale, and a 4-bit code for the nearest of 16 levels per value.
 * Double quantisation also quantises the scales: 4.127 instead of 4.5 bits per value with blocks of 64.
 *
 * @param block values that share a scale; the last block may be shorter
 * @param codes uint8 [⌈rows·columns / 2⌉], two codes per byte, the first in the high nibble
 * @param scales [blocks], float32 or codes of {@link CodeBook#SIGNED}
 * @param nesting parameters to decode quantised scales
 */
public record Nf4Matrix(long rows, long columns, int block, Tensor codes, Tensor scales,
        Optional<Nesting> nesting) implements QuantisedMatrix {
    /** Number of quantised scales that share a second-level scale. */
    private static final int GROUP = 256;
    private static final int LARGEST_BLOCK = 4096;
    private static final int SMALLEST_BLOCK = 32;

    /**
     * Second-level scales of double quantisation: scale = level · (largest difference from the mean in its group) +
     * mean.
     */
    public record Nesting(Tensor largest, float mean) {}

    @Override public List<Tensor> tensors() {
        return Stream.concat(Stream.of(codes, scales), nesting.stream().map(Nesting::largest)).toList();
    }

    /**
     * Quantises a matrix.
     *
     * @param values [rows, columns] of a floating type; the caller still owns it
     * @param block a power of two from 32 to 4096; 64 in QLoRA
     * @param nested whether to quantise the scales too
     * @param device target device of the codes
     * @throws IllegalArgumentException if the shape, type or block size is wrong, or a value is not finite
     */
    public static Nf4Matrix quantise(Tensor values, int block, boolean nested, Device device) {
        if (block < SMALLEST_BLOCK || block > LARGEST_BLOCK || Integer.bitCount(block) != 1) {
            throw new IllegalArgumentException("NF4 in blocks of " + block + ": expected a power of two from "
                    + SMALLEST_BLOCK + " to " + LARGEST_BLOCK);
        }
        try (Scope scope = Scope.open()) {
            Numbers source = Numbers.of(values);
            long count = values.count();
            float[] scales = new float[Math.toIntExact(Math.ceilDiv(count, block))];
            Tensor codes = Tensors.empty(DType.UINT8, Device.CPU, (count + 1) / 2);
            MemorySegment written = codes.memory();
            ParallelFor.each(Math.toIntExact(Math.ceilDiv(count, Numbers.CHUNK)), chunk -> {
                long first = (long) chunk * Numbers.CHUNK;
                int size = (int) Math.min(Numbers.CHUNK, count - first);
                byte[] bytes = encode(source.read(first, size), block, scales, Math.toIntExact(first / block));
                MemorySegment.copy(bytes, 0, written, ValueLayout.JAVA_BYTE, first / 2, (size + 1) / 2);
            });
            Tensor placed = Scope.release(codes.to(device));
            return nested
                    ? nested(values, block, placed, scales)
                    : new Nf4Matrix(values.size(0), values.size(1), block, placed,
                            Scope.release(Tensors.of(scales).to(device)), Optional.empty());
        }
    }

    /**
     * Encodes whole blocks, and writes their scales from {@code place} on.
     *
     * @return two codes per byte; an unused last nibble is 0
     */
    private static byte[] encode(float[] numbers, int block, float[] scales, int place) {
        byte[] codes = new byte[(numbers.length + 1) / 2];
        for (int from = 0; from < numbers.length; from += block) {
            int end = Math.min(numbers.length, from + block);
            float largest = Numbers.largest(numbers, from, end);
            scales[place + from / block] = largest;
            float divisor = largest == 0 ? 1 : largest;
            for (int i = from; i < end; i++) { numbers[i] /= divisor; }
            for (int i = from; i < end - 1; i += 2) {
                codes[i / 2] = (byte) (CodeBook.NF4.encode(numbers[i]) << 4 | CodeBook.NF4.encode(numbers[i + 1]));
            }
            if (end % 2 == 1) { codes[end / 2] = (byte) (CodeBook.NF4.encode(numbers[end - 1]) << 4); }
        }
        return codes;
    }

    private static Nf4Matrix nested(Tensor values, int block, Tensor codes, float[] scales) {
        double sum = 0;
        for (float scale : scales) { sum += scale; }
        float mean = (float) (sum / scales.length);
        float[] largest = new float[Math.ceilDiv(scales.length, GROUP)];
        byte[] coded = new byte[scales.length];
        for (int group = 0; group < largest.length; group++) {
            int end = Math.min(scales.length, (group + 1) * GROUP);
            for (int i = group * GROUP; i < end; i++) {
                largest[group] = Math.max(largest[group], Math.abs(scales[i] - mean));
            }
            float divisor = largest[group] == 0 ? 1 : largest[group];
            for (int i = group * GROUP; i < end; i++) {
                coded[i] = CodeBook.SIGNED.encode((scales[i] - mean) / divisor);
            }
        }
        Device device = codes.device();
        Tensor placed = Tensors.copyOf(MemorySegment.ofArray(coded), DType.UINT8, coded.length).to(device);
        return new Nf4Matrix(values.size(0), values.size(1), block, codes, Scope.release(placed),
                Optional.of(new Nesting(Scope.release(Tensors.of(largest).to(device)), mean)));
    }

    @Override public Device device() { return codes.device(); }

    @Override public long bytes() {
        return codes.count() + scales.count() * scales.dtype().bytes()
                + nesting.stream().mapToLong(nest -> (nest.largest.count() + 1) * Float.BYTES).sum();
    }

    /** 1 if each row consists of whole blocks. */
    @Override public int rowStep() { return columns % block == 0 ? 1 : block; }

    /** Reads scales from native memory. */
    @FunctionalInterface
    public interface ScaleReader {
        /** Fills an array with the scales of consecutive blocks from {@code first}. */
        void read(long first, float[] into);
    }

    /** Requires a matrix on the CPU. */
    public ScaleReader scaleReader() {
        MemorySegment memory = scales.memory();
        if (nesting.isEmpty()) {
            return (first, into) -> MemorySegment.copy(memory, ValueLayout.JAVA_FLOAT, first * Float.BYTES, into, 0,
                    into.length);
        }
        MemorySegment groups = nesting.get().largest.memory();
        float mean = nesting.get().mean;
        return (first, into) -> {
            for (int i = 0; i < into.length; i++) {
                float largest = groups.getAtIndex(ValueLayout.JAVA_FLOAT, (first + i) / GROUP);
                into[i] = CodeBook.SIGNED.decode(memory.get(ValueLayout.JAVA_BYTE, first + i)) * largest + mean;
            }
        };
    }

    /** As {@link #scaleReader}, in tensor ops for any device: float32 [count]. */
    Tensor scales(long first, long count) {
        Tensor blockScales = scales.narrow(0, first, count);
        return nesting.map(nest -> Scope.tidy(() -> {
            Tensor levels = DeviceTables.of("signed levels", device(), CodeBook.SIGNED::levels).indexSelect(0,
                    blockScales.to(DType.INT32));
            long start = first / GROUP;
            Tensor groups = nest.largest.narrow(0, start, Math.ceilDiv(first + count, GROUP) - start).unsqueeze(1);
            Tensor each = groups.expand(groups.size(0), GROUP).reshape(-1).narrow(0, first - start * GROUP, count);
            return levels.mul(each).add(nest.mean);
        })).orElse(blockScales);
    }

    @Override public Optional<CodeReader> codeReader() {
        if (columns % 2 != 0) { return Optional.empty(); }
        int group = BigInteger.valueOf(columns).gcd(BigInteger.valueOf(block)).intValueExact();
        MemorySegment memory = codes.memory();
        ScaleReader factors = scaleReader();
        int size = Math.toIntExact(columns / 2);
        return Optional.of(new CodeReader() {
            @Override public int group() { return group; }

            @Override public boolean nf4() { return true; }

            @Override public void read(long row, byte[] into, float[] scale, float[] leasts) {
                MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, row * size, into, size, size);
                for (int i = 0; i < size; i++) {
                    byte two = into[size + i];
                    into[2 * i] = (byte) (two >> 4 & 15);
                    into[2 * i + 1] = (byte) (two & 15);
                }
                long first = row * columns / block;
                float[] ofBlocks = new float[(int) (Math.ceilDiv((row + 1) * columns, block) - first)];
                factors.read(first, ofBlocks);
                int skipped = (int) (row * columns % block);
                for (int i = 0; i < columns / group; i++) { scale[i] = ofBlocks[(skipped + i * group) / block]; }
            }
        });
    }

    @Override public Tensor dense(long first, long height) {
        long start = first * columns;
        long count = height * columns;
        Tensor bytes = codes.narrow(0, start / 2, (count + 1) / 2).to(DType.INT32);
        Tensor levels = DeviceTables.of("nf4 pairs", device(), Nf4Matrix::pairs, 256, 2).indexSelect(0, bytes).view(-1);
        long whole = count / block;
        Tensor each = scales(start / block, Math.ceilDiv(count, block));
        Tensor blocks = levels.narrow(0, 0, whole * block).view(whole, block).mul(each.narrow(0, 0, whole).unsqueeze(1))
                .view(-1);
        long rest = count - whole * block;
        return (rest == 0
                ? blocks
                : Tensors.cat(List.of(blocks, levels.narrow(0, whole * block, rest).mul(each.narrow(0, whole, 1))), 0))
                .view(height, columns);
    }

    /** The two levels that each byte encodes. */
    private static float[] pairs() {
        float[] levels = CodeBook.NF4.levels();
        float[] pairs = new float[512];
        for (int i = 0; i < pairs.length; i++) { pairs[i] = levels[i % 2 == 0 ? i >> 5 : i >> 1 & 15]; }
        return pairs;
    }

    @Override public void close() {
        codes.close();
        scales.close();
        nesting.ifPresent(nest -> nest.largest.close());
    }
}
