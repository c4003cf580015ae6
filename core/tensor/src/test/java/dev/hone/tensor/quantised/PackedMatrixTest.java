package dev.hone.tensor.quantised;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.KernelSets;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.QuantisedOps;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.quantised.GroupedMatrix.Levels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every format with every set of kernels, on seeded shapes that are no multiples of a tile. */
class PackedMatrixTest {
    /** A sum in float32 of up to 512 products is off by about √512 · 2⁻²⁴ of the largest result. */
    private static final double EXACT = 1e-5;

    private final Random random = new Random(1);

    static Stream<String> formats() {
        return Stream.of(Stream.of(GgmlType.values()).map(type -> "gguf " + type),
                Stream.of(Levels.values()).filter(levels -> levels != Levels.E8M0).map(levels -> "grouped " + levels),
                Stream.of("reordered UINT4", "nf4 320", "nf4 48", "int8 300")).flatMap(names -> names);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void packingChangesNoWeightAndNoProduct(String format) {
        random.setSeed(format.hashCode());
        try (Scope scope = Scope.open();
                QuantisedMatrix source = matrix(format, random.nextInt(33, 48));
                PackedWeight weight = packed(source)) {
            Tensor dense = source.dense(0, source.rows());
            assertThat(weight.parts().getFirst().isFinite()).isTrue();
            assertThat(error(weight.select(new long[]{32, 3}), dense.indexSelect(0, Tensors.indices(new int[]{32, 3}))))
                    .isZero();
            KernelSets.each(kernels -> {
                for (DType type : List.of(DType.FLOAT32, DType.BFLOAT16)) {
                    Tensor rows = Tensors.empty(type, Device.CPU, 30, source.columns());
                    weight.read(3, rows);
                    assertThat(error(rows, dense.narrow(0, 3, 30).to(type))).as(kernels).isZero();
                }
                requireProducts(kernels, weight, dense, random.nextInt(2, 24));
                requireFewRows(kernels, weight);
            });
        }
    }

    /** The last tile of 37 rows is short. The larger matrix is split among threads. */
    @ParameterizedTest
    @CsvSource({"Q8_0, 37", "Q8_0, 4100", "F16, 37", "BF16, 37", "F32, 37"})
    void allKernelsPackTheSameBytesAndNoticeAnInfinity(GgmlType type, int rows) {
        try (Scope scope = Scope.open(); BlockMatrix source = blocks(type, rows)) {
            List<byte[]> packed = new ArrayList<>();
            KernelSets.each(kernels -> {
                try (PackedMatrix matrix = Packing.of(source).orElseThrow()) {
                    packed.add(matrix.memory().toArray(ValueLayout.JAVA_BYTE));
                    assertThat(Arrays.mismatch(packed.getLast(), packed.getFirst())).as(kernels).isEqualTo(-1);
                    assertThat(matrix.isFinite()).as(kernels).isTrue();
                }
            });
            long upperHalf = source.bytes() - (type == GgmlType.Q8_0 ? type.bytes() : Short.BYTES);
            source.codes().memory().set(ValueLayout.JAVA_SHORT_UNALIGNED, upperHalf, (short) 0x7fff);
            KernelSets.each(kernels -> {
                try (PackedMatrix matrix = Packing.of(source).orElseThrow()) {
                    assertThat(matrix.isFinite()).as(kernels).isFalse();
                }
            });
        }
    }

    /** Query, key and value of a file may be of different types. Many rows and outputs are split into chunks. */
    @ParameterizedTest
    @CsvSource({"gguf Q4_K, gguf Q6_K, 5, 71", "gguf Q8_0, gguf F16, 9, 3", "reordered UINT4, reordered UINT4, 9, 3",
            "int8 48, nf4 48, 7, 397", "nf4 48, int8 48, 300, 65", "gguf BF16, gguf F32, 9, 35"})
    void partsAreOneWeight(String upper, String lower, int outputs, int rows) {
        try (Scope scope = Scope.open();
                QuantisedMatrix first = matrix(upper, outputs);
                QuantisedMatrix second = matrix(lower, 11);
                PackedWeight weight = packed(first, second)) {
            Tensor dense = Tensors.cat(List.of(first.dense(0, outputs), second.dense(0, 11)), 0);
            KernelSets.each(kernels -> requireProducts(kernels, weight, dense, rows));
        }
    }

    /** Few rows have their own code, for blocks of up to eight. */
    private void requireFewRows(String kernels, PackedWeight weight) {
        Tensor x = normal(17, weight.columns());
        Tensor all = weight.product(x, true);
        for (int rows = 2; rows <= 13; rows++) {
            assertThat(weight.product(x.narrow(0, 0, rows), true).toFloats()).as("%s, %d rows", kernels, rows)
                    .isEqualTo(all.narrow(0, 0, rows).toFloats());
        }
    }

    private void requireProducts(String kernels, PackedWeight weight, Tensor dense, int rows) {
        Tensor x = normal(weight.columns(), rows).t();
        Tensor gradient = normal(rows, weight.rows());
        Tensor expected = x.matmul(dense.t());
        for (boolean rounds : new boolean[]{false, true}) {
            Tensor found = weight.product(x, rounds);
            assertThat(error(found, expected)).as("%s, rounds %s", kernels, rounds)
                    .isLessThan(rounds ? rounded(weight) : EXACT);
            assertThat(weight.product(x.narrow(0, rows - 1, 1), rounds).toFloats()).as("%s, one row", kernels)
                    .isEqualTo(found.select(0, rows - 1).toFloats());
        }
        assertThat(error(QuantisedOps.inputGradient(gradient, weight.parts()), gradient.matmul(dense))).as(kernels)
                .isLessThan(EXACT);
        double narrow = 3.0 / 256; // inputs, weights and results are each off by up to 2⁻⁸
        assertThat(error(weight.product(x.to(DType.BFLOAT16), false), expected)).as(kernels).isLessThan(narrow);
        assertThat(
                error(QuantisedOps.inputGradient(gradient.to(DType.BFLOAT16), weight.parts()), gradient.matmul(dense)))
                .as(kernels).isLessThan(narrow);
    }

    /**
     * Rounding to integers up to m adds noise of (largest / m) / √12. The largest of 64 normal numbers is about 2.6
     * deviations, so the relative noise is 0.75 / m. The bound is three times that: m is 32767, or 4095 for uneven levels.
     */
    private static double rounded(PackedWeight weight) {
        return 3 * 0.75
                / (weight.parts().stream().allMatch(part -> part.layout.mostInput() == Short.MAX_VALUE)
                        ? Short.MAX_VALUE
                        : 4095);
    }

    /** llama.cpp rounds the inputs to 8 bits, with a scale for each block of the weights. */
    @ParameterizedTest
    @EnumSource(value = GgmlType.class, names = {"Q8_0", "Q4_0", "Q4_K", "Q6_K"})
    void integerProductsAreCloserToFloat32ThanThoseOfLlamaCpp(GgmlType type) {
        try (Scope scope = Scope.open(); BlockMatrix source = blocks(type, 32); PackedWeight weight = packed(source)) {
            Tensor x = normal(4, source.columns());
            x.narrow(1, 5, 1).fill(60); // activations have outliers
            Tensor blocks = x.view(-1, type.count());
            Tensor scales = blocks.abs().max(1, true).div(127);
            Tensor eightBits = blocks.div(scales).add(128.5).to(DType.INT32).sub(128).mul(scales).view(x.shape());
            Tensor dense = source.dense(0, 32).t();
            double theirs = error(eightBits.matmul(dense), x.matmul(dense));
            KernelSets.each(kernels -> assertThat(error(weight.product(x, true), x.matmul(dense))).as(kernels)
                    .isLessThan(theirs / 100));
            assertThat((double) weight.bytes()).isBetween(1.0 * source.bytes(), 1.03 * source.bytes());
        }
    }

    /** The sizes fill no whole block, and need two slices of inputs. */
    @Test
    void aNarrowProductRoundsOnlyItsFactors() {
        try (Scope scope = Scope.open()) {
            Tensor dense = RandomKey.of(1).normal(1, DType.FLOAT32, Device.CPU, 45, 300);
            Tensor x = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 67, 300);
            Tensor expected = x.to(DType.BFLOAT16).to(DType.FLOAT32)
                    .matmul(dense.to(DType.BFLOAT16).to(DType.FLOAT32).t());
            Tensor narrow = Kernels.of(Device.CPU).narrowed(x);
            try (PackedWeight weight = new PackedWeight(List.of(Packing.dense(dense)))) {
                KernelSets.each(kernels -> {
                    if (NativeKernels.matrices().filter(MatrixKernels::multipliesBfloat16).isEmpty()) { return; }
                    assertThat(error(weight.wideProduct(narrow), expected)).as(kernels).isLessThan(EXACT);
                });
            }
        }
    }

    /** All codes and all inputs have the largest magnitude. */
    @Test
    void sumsDoNotOverflow() {
        try (Scope scope = Scope.open()) {
            Tensor ones = Tensors.full(-1, DType.FLOAT32, 8, 128);
            for (QuantisedMatrix source : List.of(Int8Matrix.quantise(ones, Device.CPU),
                    Nf4Matrix.quantise(ones, 128, false, Device.CPU))) {
                try (source; PackedWeight weight = packed(source)) {
                    KernelSets.each(
                            _ -> assertThat(weight.product(ones, true).sub(128).abs().max().item()).isLessThan(1e-3));
                }
            }
        }
    }

    @Test
    void anOutlierLeavesOtherGroupsPrecise() {
        try (Scope scope = Scope.open()) {
            Tensor dense = normal(20, 256);
            dense.narrow(1, 0, 64).fill(0);
            Tensor x = normal(3, 256);
            x.narrow(1, 5, 1).fill(1e6);
            try (PackedWeight weight = new PackedWeight(List.of(Packing.rounded(dense)))) {
                KernelSets.each(_ -> assertThat(error(weight.product(x, true), weight.product(x, false)))
                        .isLessThan(rounded(weight)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
    void aNumberThatIsNotFiniteIsNoticedAndSpoilsOnlyItsRowOrColumn(double bad) {
        try (Scope scope = Scope.open()) {
            Tensor dense = normal(20, 64);
            dense.narrow(0, 7, 1).narrow(1, 40, 1).fill(bad);
            Tensor x = normal(5, 64);
            x.narrow(0, 2, 1).narrow(1, 9, 1).fill(bad);
            x.narrow(0, 4, 1).fill(1e-42);
            try (PackedWeight weight = new PackedWeight(
                    List.of(Packing.rounded(dense), Packing.dense(dense), Packing.dense(dense.to(DType.BFLOAT16))));
                    PackedMatrix half = Packing.dense(dense.to(DType.FLOAT16))) {
                assertThat(half.isFinite()).isFalse();
                assertThat(weight.parts()).noneMatch(PackedMatrix::isFinite);
                KernelSets.each(kernels -> {
                    float[] found = weight.product(x, true).toFloats();
                    for (int i = 0; i < found.length; i++) {
                        assertThat(Float.isFinite(found[i])).as("%s %d", kernels, i)
                                .isEqualTo(i / 60 != 2 && i % 20 != 7);
                    }
                });
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = DType.class, names = {"FLOAT32", "FLOAT16", "BFLOAT16"})
    void aCompactTensorKeepsItsTypeUntilItIsChanged(DType stored) {
        try (Scope scope = Scope.open()) {
            Tensor dense = normal(32, 48).mul(1e-4).to(stored).to(DType.FLOAT32); // many are subnormal in float16
            Tensor compact = Tensor.compact(new PackedWeight(List.of(Packing.dense(dense))), DType.FLOAT32, 32, 48);
            assertThat(error(compact.here(), dense)).isZero();
            assertThat(error(compact.part(1, 5, 9), dense.narrow(1, 5, 9))).isZero();
            assertThat(error(compact.indexSelect(0, Tensors.range(32)), dense)).isZero();
            assertThat(compact.residentBytes()).isEqualTo(dense.count() * stored.bytes());
            compact.mulInPlace(2);
            assertThat(error(compact.here(), dense.mul(2))).isZero();
            assertThat(compact.residentBytes()).isEqualTo(dense.count() * Float.BYTES);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gguf Q4_0", "gguf Q5_K", "nf4 320", "int8 300"})
    void theCodesCanBeReadBack(String format) {
        try (Scope scope = Scope.open();
                QuantisedMatrix source = matrix(format, 19);
                PackedWeight weight = packed(source)) {
            QuantisedMatrix.CodeReader reader = weight.parts().getFirst().codeReader().orElseThrow();
            float[] expected = source.dense(17, 1).toFloats();
            byte[] codes = new byte[expected.length];
            float[] scales = new float[codes.length / reader.group()];
            float[] leasts = new float[scales.length];
            reader.read(17, codes, scales, leasts);
            for (int i = 0; i < codes.length; i++) {
                float level = reader.nf4() ? CodeBook.NF4.decode(codes[i]) : codes[i];
                assertThat(level * scales[i / reader.group()] + leasts[i / reader.group()]).isEqualTo(expected[i]);
            }
        }
    }

    @Test
    void blocksThatDoNotFitTheRowsGetASlowerProduct() {
        try (Scope scope = Scope.open(); QuantisedMatrix matrix = Packing.replace(matrix("nf4 90", 7))) {
            Tensor x = normal(1, 90);
            assertThat(matrix).isInstanceOf(Nf4Matrix.class);
            assertThat(error(QuantisedOps.product(x, List.of(matrix)), x.matmul(matrix.dense(0, 7).t())))
                    .isLessThan(EXACT);
        }
    }

    /** The C kernels check nothing. */
    @Test
    void wrongSizesAndFreedMemoryAreRefused() {
        try (Scope scope = Scope.open();
                PackedWeight weight = new PackedWeight(List.of(Packing.rounded(normal(20, 64))))) {
            assertThat(weight.product(normal(0, 64), true).shape()).containsExactly(0, 20);
            assertThatThrownBy(() -> weight.product(normal(1, 63), true)).hasMessageContaining("expected rows of 64");
            assertThatThrownBy(() -> weight.inputGradient(normal(1, 64))).hasMessageContaining("expected rows of 20");
            assertThatThrownBy(() -> weight.select(new long[]{20})).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> weight.read(19, normal(2, 64))).isInstanceOf(IndexOutOfBoundsException.class);
            weight.parts().getFirst().close();
            assertThatThrownBy(() -> weight.product(normal(1, 64), true)).hasMessageContaining("closed");
        }
    }

    @Test
    void sharesCoverAllColumnsAndTheLastIsSmall() {
        long[] widths = {2000, 33, 500};
        long[] reached = new long[widths.length];
        List<ColumnShares.Share> shares = ColumnShares.of(widths, 256, 2);
        for (ColumnShares.Share share : shares) {
            assertThat(share.from()).isEqualTo(reached[share.part()]).matches(from -> from % 32 == 0);
            assertThat(share.end() - share.from()).isBetween(1L, share == shares.getLast() ? 32L : 256L);
            reached[share.part()] = share.end();
        }
        assertThat(reached).isEqualTo(widths);
    }

    private static PackedWeight packed(QuantisedMatrix... sources) {
        return new PackedWeight(Stream.of(sources).map(source -> Packing.of(source).orElseThrow()).toList());
    }

    private QuantisedMatrix matrix(String format, int rows) {
        String[] words = format.split(" ");
        return switch (words[0]) {
            case "gguf" -> blocks(GgmlType.valueOf(words[1]), rows);
            case "nf4" -> Nf4Matrix.quantise(normal(rows, Long.parseLong(words[1])), 64, true, Device.CPU);
            case "int8" -> Int8Matrix.quantise(normal(rows, Long.parseLong(words[1])), Device.CPU);
            default -> grouped(Levels.valueOf(words[1]), rows, words[0].equals("reordered"));
        };
    }

    /** Random bits for 512 columns, with scales that are small numbers. */
    private BlockMatrix blocks(GgmlType type, int rows) {
        byte[] bytes = bytes(rows * 512 / type.count() * type.bytes(), 255);
        int exponent = type == GgmlType.F32 ? 3 : type == GgmlType.MXFP4 ? 0 : Packing.factorAt(type) + 1;
        for (int at = exponent; at < bytes.length; at += type.bytes()) {
            bytes[at] = (byte) (type == GgmlType.MXFP4 ? 120 + (bytes[at] & 3) : bytes[at] & 0x81 | 0x30);
            if (type.hasOffsets()) { bytes[at + 2] = 0x34; }
        }
        return new BlockMatrix(type, tensor(bytes, rows));
    }

    /** The last of its four groups is short. */
    private GroupedMatrix grouped(Levels levels, int rows, boolean reordered) {
        byte[] codes = bytes(rows * 310 / levels.perByte(), 255);
        for (int i = 0; levels == Levels.E4M3 && i < codes.length; i++) {
            if ((codes[i] & 127) == 127) { codes[i] = 0; }
        }
        List<Integer> groups = new ArrayList<>(IntStream.range(0, 310).mapToObj(column -> column / 96).toList());
        Collections.shuffle(groups, random);
        DType type = List.of(DType.FLOAT16, DType.BFLOAT16, DType.FLOAT32).get(levels.ordinal() % 3);
        return new GroupedMatrix(levels, tensor(codes, rows), 96, normal(rows, 4).to(type),
                Optional.of(tensor(bytes(rows * 4, levels == Levels.UINT4 ? 15 : 255), rows))
                        .filter(_ -> levels.name().startsWith("UINT")),
                Optional.of(Tensors.indices(groups.stream().mapToInt(group -> group).toArray()))
                        .filter(_ -> reordered));
    }

    private byte[] bytes(int count, int mask) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) { bytes[i] = (byte) (random.nextInt() & mask); }
        return bytes;
    }

    private static Tensor tensor(byte[] bytes, int rows) {
        return Tensors.copyOf(MemorySegment.ofArray(bytes), DType.UINT8, rows, bytes.length / rows);
    }

    private Tensor normal(long... shape) {
        return RandomKey.of(random.nextLong()).normal(1, DType.FLOAT32, Device.CPU, shape);
    }

    private static double error(Tensor found, Tensor expected) {
        assertThat(found.shape()).isEqualTo(expected.shape());
        return found.to(DType.FLOAT32).sub(expected.to(DType.FLOAT32)).abs().max().item() / expected.abs().max().item();
    }
}
