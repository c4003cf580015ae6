package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.UNIT;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.quantised.GroupedMatrix.Levels;
import dev.hone.tensor.quantised.PackedLayout.Offsets;
import dev.hone.tensor.quantised.PackedLayout.Scales;

/** Chooses the {@link PackedLayout} of each format and reads the format's rows. The caller owns all results. */
public final class Packing {
    /** After 1.5·2²³ is added to a small number, the lowest bits of the sum are the nearest integer. */
    private static final float ROUNDING = 12582912f;

    private Packing() {}

    /** Packs a matrix and closes it. A matrix that {@link #of} cannot pack is returned as it is. */
    public static QuantisedMatrix replace(QuantisedMatrix matrix) { return replace(matrix, Optional.empty()); }

    public static QuantisedMatrix replace(QuantisedMatrix matrix, Optional<PackedCache> cache) {
        Optional<PackedMatrix> packed = of(matrix, cache);
        if (packed.isEmpty()) { return matrix; }
        matrix.close();
        return packed.get();
    }

    /** A packed copy with the same values. Empty on a GPU, or if scales belong to no multiple of 16 columns. */
    public static Optional<PackedMatrix> of(QuantisedMatrix matrix) { return of(matrix, Optional.empty()); }

    public static Optional<PackedMatrix> of(QuantisedMatrix matrix, Optional<PackedCache> cache) {
        if (!matrix.device().isCpu()) { return Optional.empty(); }
        return switch (matrix) {
            case PackedMatrix _ -> Optional.empty();
            case BlockMatrix blocks ->
                Optional.of(blocks.type().isQuantised() ? blocks(blocks, cache) : numbers(blocks));
            case GroupedMatrix grouped -> grouped(grouped);
            case Nf4Matrix _,Int8Matrix _ -> matrix.codeReader().flatMap(reader -> scaled(matrix, reader));
        };
    }

    /** Rounds up a group that is a whole row. */
    private static int group(int group, long columns) {
        return group >= columns ? PackedLayout.padded(columns) : group;
    }

    private static Optional<PackedMatrix> scaled(QuantisedMatrix matrix, QuantisedMatrix.CodeReader reader) {
        int group = group(reader.group(), matrix.columns());
        if (group % UNIT != 0) { return Optional.empty(); }
        PackedLayout layout = new PackedLayout(reader.nf4() ? Encoding.TABLE4 : Encoding.INT8,
                Math.toIntExact(matrix.rows()), Math.toIntExact(matrix.columns()), group, 0, Scales.FLOAT32,
                Offsets.NONE, reader.nf4() ? CodeBook.NF4.levels() : new float[0]);
        return Optional.of(
                TileWriter.pack(layout, (index, row) -> reader.read(index, row.codes(), row.scales(), row.offsets())));
    }

    private static PackedMatrix blocks(BlockMatrix matrix, Optional<PackedCache> cache) {
        GgmlType type = matrix.type();
        byte[] table = type.levels();
        float[] levels = new float[table.length];
        byte[] indices = new byte[256];
        for (int i = 0; i < table.length; i++) {
            levels[i] = table[i];
            indices[table[i] & 255] = (byte) i;
        }
        Encoding integers = type.bits() <= 4 ? Encoding.INT4 : type.bits() <= 6 ? Encoding.INT6 : Encoding.INT8;
        Scales scales = type.count() == PackedLayout.SPAN
                ? Scales.BYTE
                : type == GgmlType.MXFP4 ? Scales.BFLOAT16 : Scales.FLOAT16;
        PackedLayout layout = new PackedLayout(table.length > 0 ? Encoding.TABLE4 : integers,
                Math.toIntExact(matrix.rows()), Math.toIntExact(matrix.columns()), type.group(),
                table.length > 0 || integers == Encoding.INT8 ? 0 : -type.lowest(), scales,
                type.hasOffsets() ? Offsets.ADDED : Offsets.NONE, levels);
        MemorySegment memory = matrix.codes().memory();
        int size = Math.toIntExact(matrix.codes().size(1));
        ThreadLocal<byte[]> buffers = ThreadLocal.withInitial(() -> new byte[size]);
        Supplier<PackedMatrix> pack = () -> TileWriter.pack(layout, (index, row) -> {
            byte[] blocks = buffers.get();
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, index * size, blocks, 0, size);
            type.unpack(blocks, row.codes(), row.scales(), row.offsets());
            if (table.length > 0) { translate(row.codes(), indices); }
            for (int span = 0; span < layout.spans(); span++) {
                long at = (index * layout.spans() + span) * type.bytes() + factorAt(type);
                row.factors()[2 * span] = half(memory, at);
                if (type.hasOffsets()) { row.factors()[2 * span + 1] = half(memory, at + Short.BYTES); }
            }
        });
        return cache.map(kept -> kept.matrix(type, memory, layout, pack)).orElseGet(pack);
    }

    private static void translate(byte[] codes, byte[] table) {
        for (int i = 0; i < codes.length; i++) { codes[i] = table[codes[i] & 255]; }
    }

    private static float half(MemorySegment memory, long at) {
        return Float.float16ToFloat(memory.get(ValueLayout.JAVA_SHORT_UNALIGNED, at));
    }

    /** The position of the scales' factor in a block of 256 values. That of the offsets follows it. */
    static int factorAt(GgmlType type) {
        return switch (type) {
            case Q2_K -> type.bytes() - 2 * Short.BYTES;
            case Q3_K, Q6_K -> type.bytes() - Short.BYTES;
            default -> 0;
        };
    }

    private static PackedLayout layout(GroupedMatrix matrix) {
        Encoding encoding = switch (matrix.levels()) {
            case UINT4, OFFSET4 -> Encoding.INT4;
            case UINT8, OFFSET8, INT8 -> Encoding.INT8;
            case E2M1, NF4, FP4 -> Encoding.TABLE4;
            case E4M3 -> Encoding.FLOAT8;
            case E8M0 -> throw new IllegalArgumentException("E8M0 is a type of scales, not of weights");
        };
        float[] levels = new float[encoding == Encoding.TABLE4 ? 16 : 0];
        for (int code = 0; code < levels.length; code++) { levels[code] = matrix.levels().level(code); }
        return new PackedLayout(encoding, Math.toIntExact(matrix.rows()), Math.toIntExact(matrix.columns()),
                group(matrix.group(), matrix.columns()), matrix.levels() == Levels.OFFSET4 ? 8 : 0,
                Scales.valueOf(matrix.scales().dtype().name()),
                matrix.zeros().isPresent() ? Offsets.ZERO_POINTS : Offsets.NONE, levels);
    }

    private static Optional<PackedMatrix> grouped(GroupedMatrix matrix) {
        PackedLayout layout = layout(matrix);
        long[] groups = matrix.groups().map(Tensor::toLongs).orElse(new long[0]);
        int[] order = IntStream.range(0, groups.length).boxed()
                .sorted(Comparator.comparingLong(column -> groups[column]))
                .mapToInt(column -> column).toArray();
        boolean unsigned = matrix.levels() == Levels.UINT4 || matrix.levels() == Levels.UINT8;
        if (layout.group() % UNIT != 0 || unsigned != matrix.zeros().isPresent()
                || IntStream.range(0, order.length).anyMatch(i -> groups[order[i]] != i / layout.group())) {
            return Optional.empty();
        }
        int middle = matrix.levels() == Levels.UINT8 || matrix.levels() == Levels.OFFSET8 ? 128 : layout.zero();
        float[] scales = matrix.scales().toFloats();
        float[] zeros = matrix.zeros().map(Tensor::toFloats).orElse(new float[0]);
        MemorySegment memory = matrix.codes().memory();
        long size = matrix.codes().size(1);
        boolean nibbles = matrix.levels().perByte() == 2;
        return Optional.of(TileWriter.pack(layout, order, (index, row) -> {
            byte[] bytes = memory.asSlice(index * size, size).toArray(ValueLayout.JAVA_BYTE);
            for (int i = 0; i < layout.columns(); i++) {
                int column = order.length == 0 ? i : order[i];
                row.codes()[i] = (byte) ((nibbles ? bytes[column >> 1] >> 4 * (column & 1) & 15 : bytes[column])
                        - middle);
            }
            int first = Math.toIntExact(index * layout.groups());
            System.arraycopy(scales, first, row.scales(), 0, layout.groups());
            for (int i = 0; unsigned && i < layout.groups(); i++) { row.offsets()[i] = zeros[first + i] - middle; }
        }));
    }

    private static PackedMatrix numbers(BlockMatrix matrix) {
        Encoding encoding = switch (matrix.type()) {
            case F16 -> Encoding.FLOAT16;
            case BF16 -> Encoding.BFLOAT16;
            default -> Encoding.FLOAT32;
        };
        return numbers(encoding, matrix.codes().memory(), matrix.rows(), matrix.columns());
    }

    private static PackedMatrix numbers(Encoding encoding, MemorySegment memory, long rows, long columns) {
        int size = Math.toIntExact(columns * encoding.bits / Byte.SIZE);
        PackedLayout layout = PackedLayout.symmetric(encoding, rows, columns, UNIT, Scales.NONE);
        return TileWriter.pack(layout,
                (index, row) -> MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, index * size, row.codes(), 0, size));
    }

    /** Packs a dense matrix on the CPU. It gets 16 bits for a weight if that changes no value, otherwise 32. */
    public static PackedMatrix dense(Tensor matrix) {
        DType type = matrix.dtype().bytes() == Short.BYTES
                ? matrix.dtype()
                : Stream.of(DType.BFLOAT16, DType.FLOAT16).filter(narrow -> fits(matrix, narrow)).findFirst()
                        .orElse(DType.FLOAT32);
        return as(type, matrix);
    }

    /** Packs a dense matrix on the CPU in a floating-point type of 16 or 32 bits. */
    static PackedMatrix as(DType type, Tensor matrix) {
        try (Scope scope = Scope.open()) {
            return numbers(Encoding.valueOf(type.name()), matrix.to(type).contiguous().memory(), matrix.size(0),
                    matrix.size(1));
        }
    }

    /** Whether a type holds all values exactly. Most matrices fail in their first rows. */
    private static boolean fits(Tensor matrix, DType type) {
        long step = Math.max(1, Numbers.CHUNK / matrix.size(1));
        for (long first = 0; first < matrix.size(0); first += step) {
            try (Scope scope = Scope.open()) {
                Tensor rows = matrix.narrow(0, first, Math.min(step, matrix.size(0) - first));
                if (rows.to(type).to(rows.dtype()).sub(rows).abs().sum().item() != 0) { return false; }
            }
        }
        return true;
    }

    /**
     * Rounds a dense matrix on the CPU to 8 bits with a scale for each group, like GGUF's Q8_0. A weight that is not
     * finite makes the scale of its group not finite.
     */
    public static PackedMatrix rounded(Tensor matrix) {
        try (Scope scope = Scope.open()) {
            MemorySegment memory = matrix.to(DType.FLOAT32).contiguous().memory();
            int columns = Math.toIntExact(matrix.size(1));
            int group = columns % (2 * UNIT) == 0 ? 2 * UNIT : UNIT;
            PackedLayout layout = PackedLayout.symmetric(Encoding.INT8, matrix.size(0), columns, group, Scales.FLOAT32);
            return TileWriter.pack(layout, (index, row) -> {
                float[] values = new float[layout.paddedColumns()];
                MemorySegment.copy(memory, ValueLayout.JAVA_FLOAT, index * columns * Float.BYTES, values, 0, columns);
                for (int i = 0; i < layout.groups(); i++) {
                    row.scales()[i] = round(values, i * group, group, row.codes());
                }
            });
        }
    }

    /** @return the scale */
    private static float round(float[] values, int from, int count, byte[] codes) {
        int bits = 0; // as integers, NaN is the largest magnitude
        for (int i = from; i < from + count; i++) {
            bits = Math.max(bits, Float.floatToRawIntBits(values[i]) & Integer.MAX_VALUE);
        }
        float scale = Float.intBitsToFloat(bits) / Byte.MAX_VALUE;
        float factor = scale >= Float.MIN_NORMAL ? 1 / scale : 0;
        for (int i = from; i < from + count; i++) {
            codes[i] = (byte) Float.floatToRawIntBits(values[i] * factor + ROUNDING);
        }
        return scale;
    }
}
