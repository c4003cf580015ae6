package dev.hone.tensor.prepacked;

import static dev.hone.tensor.kernel.Vectors.LANES;
import static dev.hone.tensor.prepacked.LaneProducts.TILE;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.prepacked.LaneProducts.Numbers;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.quantised.QuantisedMatrix.CodeReader;

/** Arranges codes as a {@link CodedVectorMatrix}. An instance holds one tile, with zeros after the last output. */
final class CodePacker {
    private static final VarHandle FOUR = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final int[] codes;
    private final float[] scales;
    private final float[] leasts;
    private final int group;
    private final byte[] row;

    /** A matrix: its row count and a reader for its codes. */
    private record Part(long rows, CodeReader reader) {}

    /** @param perLane codes in 32 bits */
    private CodePacker(int inputs, int group, int perLane) {
        this.group = group;
        this.row = new byte[inputs];
        this.codes = new int[inputs / perLane * TILE];
        this.scales = new float[inputs / group * TILE];
        this.leasts = new float[scales.length];
    }

    /** Empty if the codes of a matrix cannot be read, or if only some of the matrices are in NF4. */
    static Optional<PrepackedMatrix> of(List<? extends QuantisedMatrix> matrices) {
        List<Part> parts = matrices.stream()
                .flatMap(matrix -> matrix.codeReader().map(reader -> new Part(matrix.rows(), reader)).stream())
                .toList();
        if (parts.size() < matrices.size() || parts.stream().map(part -> part.reader.nf4()).distinct().count() > 1) {
            return Optional.empty();
        }
        return IntStream.of(64, 32, 16, 8)
                .filter(size -> parts.stream().allMatch(part -> part.reader.group() % size == 0))
                .<PrepackedMatrix>mapToObj(group -> pack(parts, Math.toIntExact(matrices.getFirst().columns()), group))
                .findFirst();
    }

    /** Empty if the matrix was not dequantised from 8-bit codes. */
    static Optional<PrepackedMatrix> found(Tensor weight) {
        return FoundCodes.of(weight).flatMap(codes -> {
            CodedVectorMatrix packed = pack(List.of(new Part(weight.size(0), codes)), codes.columns(), codes.group());
            if (!codes.lost().get()) { return Optional.of(packed); }
            packed.close();
            return Optional.empty();
        });
    }

    /** As {@link RoundedCodes#of}. */
    static Optional<PrepackedMatrix> rounded(Tensor weight) {
        return RoundedCodes.of(weight)
                .map(codes -> pack(List.of(new Part(weight.size(0), codes)), codes.columns(), codes.group()));
    }

    private static CodedVectorMatrix pack(List<Part> parts, int inputs, int group) {
        int outputs = Math.toIntExact(parts.stream().mapToLong(Part::rows).sum());
        int tiles = LaneProducts.tiles(outputs);
        boolean nf4 = parts.getFirst().reader.nf4();
        int perLane = nf4 ? 8 : 4;
        Numbers codes = Numbers.empty(DType.INT32, tiles, inputs / perLane * TILE);
        Numbers scales = Numbers.empty(DType.FLOAT32, tiles, inputs / group * TILE);
        Numbers leasts = Numbers.empty(DType.FLOAT32, tiles, inputs / group * TILE);
        AtomicBoolean shifted = new AtomicBoolean();
        ParallelFor.each(tiles, tile -> {
            CodePacker own = new CodePacker(inputs, group, perLane);
            for (int lane = 0; lane < TILE; lane++) {
                long row = (long) tile * TILE + lane;
                int part = 0;
                while (part < parts.size() && row >= parts.get(part).rows) { row -= parts.get(part++).rows; }
                if (part < parts.size()) { own.add(parts.get(part).reader, row, lane); }
            }
            if (own.shifted()) { shifted.set(true); }
            MemorySegment.copy(own.codes, 0, codes.memory(), ValueLayout.JAVA_INT,
                    (long) tile * own.codes.length * Integer.BYTES, own.codes.length);
            long at = (long) tile * own.scales.length * Float.BYTES;
            MemorySegment.copy(own.scales, 0, scales.memory(), ValueLayout.JAVA_FLOAT, at, own.scales.length);
            MemorySegment.copy(own.leasts, 0, leasts.memory(), ValueLayout.JAVA_FLOAT, at, own.leasts.length);
        });
        if (!shifted.get()) { leasts.close(); }
        return new CodedVectorMatrix(codes, scales, shifted.get() ? Optional.of(leasts) : Optional.empty(), outputs,
                inputs, group, nf4);
    }

    private void add(CodeReader reader, long index, int lane) {
        float[] scale = new float[row.length / reader.group()];
        float[] least = new float[scale.length];
        reader.read(index, row, scale, least);
        int half = lane / LANES;
        int column = lane % LANES;
        int to = half * codes.length / 2 + column;
        if (reader.nf4()) {
            for (int i = 0; i < row.length; i += 8, to += LANES) {
                codes[to] = (int) FOUR.get(row, i) | (int) FOUR.get(row, i + 4) << 4;
            }
        } else {
            for (int i = 0; i < row.length; i += 4, to += LANES) { codes[to] = (int) FOUR.get(row, i); }
        }
        float place = reader.nf4() ? 1 : CodedVectorMatrix.PLACE;
        int repeats = reader.group() / group;
        to = half * scales.length / 2 + column;
        for (int from = 0; from < scale.length; from++) {
            for (int i = 0; i < repeats; i++, to += LANES) {
                scales[to] = scale[from] * place;
                leasts[to] = least[from];
            }
        }
    }

    private boolean shifted() {
        for (float least : leasts) { if (least != 0) { return true; } }
        return false;
    }
}
