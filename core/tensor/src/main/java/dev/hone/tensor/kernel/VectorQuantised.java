package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.INTS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;
import dev.hone.tensor.quantised.BlockMatrix;
import dev.hone.tensor.quantised.CodeBook;
import dev.hone.tensor.quantised.GroupedMatrix;
import dev.hone.tensor.quantised.Int8Matrix;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * Dequantises and multiplies quantised matrices with the Vector API. One or two registers hold the 16 levels of NF4,
 * and a code selects its lane. For products with few rows, the codes are decoded row by row into the processor cache,
 * so that only codes are read from memory.
 */
final class VectorQuantised {
    /** Elements that one task dequantises; a multiple of every block size. */
    private static final int CHUNK = 1 << 15;
    /** Approximate number of elements that one task multiplies. */
    private static final int PRODUCTS = 1 << 17;
    private static final float[] LEVELS = CodeBook.NF4.levels();
    private static final float[] MIDDLES = CodeBook.NF4.middles();
    /** Vectors with at least as many bytes as there are float lanes; only the first bytes are used. */
    private static final VectorSpecies<Byte> BYTES = VectorSpecies.of(byte.class,
            VectorShape.forBitSize(Math.max(64, 8 * LANES)));
    /** Duplicates each byte in the first half of a vector; {@link #SECOND} does the same for the second half. */
    private static final VectorShuffle<Integer> FIRST = VectorShuffle.fromOp(INTS, lane -> lane / 2);
    private static final VectorShuffle<Integer> SECOND = VectorShuffle.fromOp(INTS, lane -> lane / 2 + LANES / 2);
    private static final IntVector NIBBLES = IntVector.zero(INTS).addIndex(1).and(1).neg().add(1).mul(4);

    private VectorQuantised() {}

    /** Returns whether the 16 levels fit into the registers of this processor. */
    static boolean holdsLevels() { return LANES == 16 || LANES == 8; }

    /** Implements {@link Nf4Matrix.Encoder} with the Vector API. */
    static byte[] encode(Tensor flat, long first, int count, int block, float[] scales) {
        if (!Lines.supports(flat)) { return Nf4Matrix.encode(flat, first, count, block, scales); }
        float[] values = new float[Math.ceilDiv(count, block) * block]; // a short last block ends in zeros
        Reader.of(flat).row(first, values, count);
        byte[] packed = new byte[values.length / 2];
        int[] codes = new int[block];
        for (int from = 0; from < values.length; from += block) {
            float largest = largest(values, from, block);
            scales[Math.toIntExact((first + from) / block)] = largest;
            encode(values, from, largest == 0 ? 1 : largest, codes);
            for (int i = 0; i < block; i += 2) { packed[(from + i) / 2] = (byte) (codes[i] << 4 | codes[i + 1]); }
        }
        if (count % 2 == 1) { packed[count / 2] &= (byte) 0xf0; }
        return packed;
    }

    /**
     * Returns the largest magnitude. Compares the bits without the sign, which have the same order as magnitudes, with
     * infinity and NaN at the top.
     */
    private static float largest(float[] values, int from, int count) {
        IntVector most = IntVector.zero(INTS);
        for (int i = from; i < from + count; i += LANES) {
            most = most.max(at(values, i).reinterpretAsInts().and(Integer.MAX_VALUE));
        }
        return Float.intBitsToFloat(most.reduceLanes(VectorOperators.MAX));
    }

    private static void encode(float[] values, int from, float divisor, int[] codes) {
        for (int i = 0; i < codes.length; i += LANES) {
            FloatVector value = at(values, from + i).div(divisor);
            IntVector code = IntVector.zero(INTS);
            for (float middle : MIDDLES) { code = code.add(1, value.compare(VectorOperators.GT, middle).cast(INTS)); }
            code.intoArray(codes, i);
        }
    }

    /** Decodes single rows of one matrix, in an order of columns that the implementation chooses. */
    private interface Decoder {
        /**
         * Returns a row, [columns], followed by zeros if the array is longer. The array is valid until the next call.
         */
        float[] row(long row);
    }

    /** Dequantises the rows from {@code first} on into a plain tensor. */
    static void dequantise(QuantisedMatrix matrix, long first, Tensor target) {
        switch (matrix) {
            case Int8Matrix int8 -> dequantise(int8.columns(), () -> decoder(int8), first, target);
            case BlockMatrix blocks ->
                dequantise(blocks.columns(), () -> decoder(blocks, blocks.reader()), first, target);
            case GroupedMatrix codes ->
                dequantise(codes.columns(), () -> decoder(codes, codes.reader()), first, target);
            case Nf4Matrix nf4 -> dequantise(nf4, first * nf4.columns(), target);
        }
    }

    private static void dequantise(long width, Supplier<Decoder> decoders, long first, Tensor target) {
        int columns = Math.toIntExact(width);
        long rows = target.size(0);
        int step = Math.max(1, CHUNK / columns);
        Writer writer = Writer.of(target);
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(rows, step)), chunk -> {
            Decoder decoder = decoders.get();
            for (long row = (long) chunk * step; row < Math.min(rows, (chunk + 1L) * step); row++) {
                writer.row(row * columns, decoder.row(first + row), columns);
            }
        });
    }

    /** Dequantises the elements from {@code first} on, which must be the first element of a block. */
    private static void dequantise(Nf4Matrix matrix, long first, Tensor target) {
        long count = target.count();
        boolean narrow = target.dtype() == DType.BFLOAT16;
        MemorySegment packed = matrix.codes().memory();
        MemorySegment out = target.memory();
        int block = matrix.block();
        Nf4Matrix.ScaleReader reader = matrix.scaleReader();
        ParallelFor.each(Math.toIntExact(Math.ceilDiv(count, CHUNK)), chunk -> {
            long start = (long) chunk * CHUNK;
            int size = (int) Math.min(CHUNK, count - start);
            float[] scales = new float[Math.ceilDiv(size, block)];
            reader.read((first + start) / block, scales);
            byte[] bytes = new byte[scales.length * block / 2];
            MemorySegment.copy(packed, ValueLayout.JAVA_BYTE, (first + start) / 2, bytes, 0, (size + 1) / 2);
            if (narrow) {
                int[] pairs = new int[bytes.length];
                decodeNarrow(bytes, scales, block, pairs);
                MemorySegment.copy(MemorySegment.ofArray(pairs), 0, out, start * Short.BYTES,
                        (long) size * Short.BYTES);
            } else {
                float[] wide = new float[2 * bytes.length];
                decodeWide(bytes, scales, block, wide);
                MemorySegment.copy(wide, 0, out, ValueLayout.JAVA_FLOAT_UNALIGNED, start * Float.BYTES, size);
            }
        });
    }

    /**
     * Decodes to pairs of bfloat16. A block has only 16 different products, so these are rounded before the lookup.
     */
    private static void decodeNarrow(byte[] packed, float[] scales, int block, int[] pairs) {
        FloatVector low = FloatVector.fromArray(FLOATS, LEVELS, 0);
        FloatVector high = FloatVector.fromArray(FLOATS, LEVELS, 16 - LANES);
        for (int b = 0; b < scales.length; b++) {
            IntVector lows = Vectors.rounded(low.mul(scales[b])).lanewise(VectorOperators.LSHR, 16);
            IntVector highs = Vectors.rounded(high.mul(scales[b])).lanewise(VectorOperators.LSHR, 16);
            for (int i = b * block / 2; i < (b + 1) * block / 2; i += LANES) {
                IntVector bytes = bytes(packed, i);
                IntVector even = pick(bytes.lanewise(VectorOperators.LSHR, 4), lows, highs);
                IntVector odd = pick(bytes.and(15), lows, highs);
                even.or(odd.lanewise(VectorOperators.LSHL, 16)).intoArray(pairs, i);
            }
        }
    }

    private static void decodeWide(byte[] packed, float[] scales, int block, float[] wide) {
        FloatVector low = FloatVector.fromArray(FLOATS, LEVELS, 0);
        FloatVector high = FloatVector.fromArray(FLOATS, LEVELS, 16 - LANES);
        for (int b = 0; b < scales.length; b++) {
            IntVector lows = low.mul(scales[b]).reinterpretAsInts();
            IntVector highs = high.mul(scales[b]).reinterpretAsInts();
            for (int i = b * block / 2; i < (b + 1) * block / 2; i += LANES) {
                IntVector bytes = bytes(packed, i);
                IntVector first = bytes.rearrange(FIRST).lanewise(VectorOperators.LSHR, NIBBLES).and(15);
                IntVector second = bytes.rearrange(SECOND).lanewise(VectorOperators.LSHR, NIBBLES).and(15);
                pick(first, lows, highs).reinterpretAsFloats().intoArray(wide, 2 * i);
                pick(second, lows, highs).reinterpretAsFloats().intoArray(wide, 2 * i + LANES);
            }
        }
    }

    /** As {@link Kernels#quantisedProduct}, for matrices whose rows consist of whole blocks. Sums are float32. */
    static Tensor product(Tensor x, List<? extends QuantisedMatrix> parts) {
        long outputs = parts.stream().mapToLong(QuantisedMatrix::rows).sum();
        Tensor y = Tensors.empty(x.dtype(), x.device(), x.size(0), outputs);
        Writer writer = Writer.of(y);
        long column = 0;
        for (QuantisedMatrix part : parts) {
            float[][] sums = multiply(x, part);
            for (int row = 0; row < sums.length; row++) {
                writer.row(row * outputs + column, sums[row], sums[row].length);
            }
            column += part.rows();
        }
        return y;
    }

    private static float[][] multiply(Tensor x, QuantisedMatrix weight) {
        int width = Math.toIntExact(weight.columns());
        int outputs = Math.toIntExact(weight.rows());
        int room = Math.ceilDiv(width, LANES) * LANES;
        float[][] inputs = new float[Math.toIntExact(x.size(0))][room];
        float[][] sums = new float[inputs.length][outputs];
        Reader reader = Reader.of(x);
        for (int row = 0; row < inputs.length; row++) {
            reader.row((long) row * width, inputs[row], width);
            if (weight instanceof Nf4Matrix) { deal(inputs[row], width); }
        }
        int step = Math.max(1, PRODUCTS / width);
        ParallelFor.each(Math.ceilDiv(outputs, step), task -> {
            Decoder decoder = switch (weight) {
                case Nf4Matrix nf4 -> decoder(nf4);
                case Int8Matrix int8 -> decoder(int8);
                case BlockMatrix blocks -> decoder(blocks, blocks.reader());
                case GroupedMatrix codes -> decoder(codes, codes.reader());
            };
            for (int row = task * step; row < Math.min(outputs, (task + 1) * step); row++) {
                float[] decoded = decoder.row(row);
                for (int i = 0; i < inputs.length; i++) { sums[i][row] = dot(inputs[i], decoded, room); }
            }
        });
        return sums;
    }

    /** Uses four independent sums, because each addition waits for the previous one. */
    private static float dot(float[] left, float[] right, int count) {
        FloatVector a = FloatVector.zero(FLOATS);
        FloatVector b = a;
        FloatVector c = a;
        FloatVector d = a;
        int i = 0;
        for (; i + 4 * LANES <= count; i += 4 * LANES) {
            a = at(left, i).fma(at(right, i), a);
            b = at(left, i + LANES).fma(at(right, i + LANES), b);
            c = at(left, i + 2 * LANES).fma(at(right, i + 2 * LANES), c);
            d = at(left, i + 3 * LANES).fma(at(right, i + 3 * LANES), d);
        }
        for (; i < count; i += LANES) { a = at(left, i).fma(at(right, i), a); }
        return Vectors.sum(a.add(b).add(c.add(d)));
    }

    private static FloatVector at(float[] values, int index) { return FloatVector.fromArray(FLOATS, values, index); }

    private static Decoder decoder(Int8Matrix matrix) {
        int columns = Math.toIntExact(matrix.columns());
        MemorySegment codes = matrix.codes().memory();
        MemorySegment scales = matrix.scales().memory();
        byte[] coded = new byte[columns + BYTES.length()]; // room for the last vector
        float[] values = new float[columns + LANES];
        return row -> {
            MemorySegment.copy(codes, ValueLayout.JAVA_BYTE, row * columns, coded, 0, columns);
            scale(coded, scales.getAtIndex(ValueLayout.JAVA_FLOAT, row), values, columns);
            return values;
        };
    }

    private static Decoder decoder(QuantisedMatrix matrix, BlockMatrix.RowReader reader) {
        float[] values = new float[Math.toIntExact(Math.ceilDiv(matrix.columns(), LANES) * LANES)];
        return row -> {
            reader.read(row, values);
            return values;
        };
    }

    private static void scale(byte[] coded, float scale, float[] values, int columns) {
        for (int i = 0; i < columns; i += LANES) {
            IntVector whole = (IntVector) ByteVector.fromArray(BYTES, coded, i).convertShape(VectorOperators.B2I, INTS,
                    0);
            ((FloatVector) whole.convertShape(VectorOperators.I2F, FLOATS, 0)).mul(scale).intoArray(values, i);
        }
    }

    /** Decodes rows of whole blocks. Each run of two vectors has its even elements first, then its odd elements. */
    private static Decoder decoder(Nf4Matrix matrix) {
        int columns = Math.toIntExact(matrix.columns());
        MemorySegment packed = matrix.codes().memory();
        byte[] bytes = new byte[columns / 2];
        float[] dealt = new float[columns];
        float[] scales = new float[columns / matrix.block()];
        Nf4Matrix.ScaleReader reader = matrix.scaleReader();
        return row -> {
            MemorySegment.copy(packed, ValueLayout.JAVA_BYTE, row * bytes.length, bytes, 0, bytes.length);
            reader.read(row * scales.length, scales);
            decodeDealt(bytes, scales, matrix.block(), dealt);
            return dealt;
        };
    }

    /** Reorders a row to the column order of the NF4 decoder. */
    private static void deal(float[] row, int width) {
        float[] run = new float[2 * LANES];
        for (int start = 0; start < width; start += run.length) {
            for (int i = 0; i < LANES; i++) {
                run[i] = row[start + 2 * i];
                run[LANES + i] = row[start + 2 * i + 1];
            }
            System.arraycopy(run, 0, row, start, run.length);
        }
    }

    private static void decodeDealt(byte[] packed, float[] scales, int block, float[] dealt) {
        IntVector low = FloatVector.fromArray(FLOATS, LEVELS, 0).reinterpretAsInts();
        IntVector high = FloatVector.fromArray(FLOATS, LEVELS, 16 - LANES).reinterpretAsInts();
        for (int b = 0; b < scales.length; b++) {
            for (int i = b * block / 2; i < (b + 1) * block / 2; i += LANES) {
                IntVector bytes = bytes(packed, i);
                pick(bytes.lanewise(VectorOperators.LSHR, 4), low, high).reinterpretAsFloats().mul(scales[b])
                        .intoArray(dealt, 2 * i);
                pick(bytes.and(15), low, high).reinterpretAsFloats().mul(scales[b]).intoArray(dealt, 2 * i + LANES);
            }
        }
    }

    private static IntVector bytes(byte[] packed, int from) {
        return (IntVector) ByteVector.fromArray(BYTES, packed, from)
                .convertShape(VectorOperators.ZERO_EXTEND_B2I, INTS, 0);
    }

    /** Looks up each index in a table of 16 entries. A register of 8 lanes holds half of the table. */
    private static IntVector pick(IntVector index, IntVector low, IntVector high) {
        IntVector picked = index.selectFrom(low);
        return LANES == 16
                ? picked
                : picked.blend(index.and(LANES - 1).selectFrom(high), index.compare(VectorOperators.GE, LANES));
    }
}
