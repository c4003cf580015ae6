package dev.hone.tensor.prepacked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.BlockMatrix;
import dev.hone.tensor.quantised.Int8Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PrepackedMatrixTest {
    /** The copy that a GPU gets of quantised weights. */
    @Test
    void aDenseCopyGivesTheProductWithTheCodes() {
        try (Scope scope = Scope.open();
                Int8Matrix one = Int8Matrix.quantise(normal(1, 24, 64).to(DType.FLOAT32), Device.CPU);
                Int8Matrix other = Int8Matrix.quantise(normal(2, 40, 64).to(DType.FLOAT32), Device.CPU);
                DenseMatrix matrix = DenseMatrix.of(List.of(one, other))) {
            Tensor x = normal(3, 5, 64).to(DType.BFLOAT16);
            assertThat(matrix.supports(x)).isTrue();
            assertThat(matrix.supports(x.to(DType.FLOAT32))).isFalse();
            Tensor expected = Kernels.of(Device.CPU).quantisedProduct(x.to(DType.FLOAT32), List.of(one, other));
            Tensor shift = normal(4, 64).to(DType.BFLOAT16);
            assertThat(matrix.product(x, Optional.of(shift)).to(DType.FLOAT32).sub(expected)
                    .sub(shift.to(DType.FLOAT32)).abs().max().item()).isLessThan(0.5);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 48, 80, false", "7, 256, 512, true", "16, 100, 33, true", "64, 64, 61, false"})
    void itIsTheProduct(int rows, int inputs, int outputs, boolean shifted) {
        try (Scope scope = Scope.open()) {
            Tensor x = normal(1, rows, inputs);
            Tensor weight = normal(2, outputs, inputs);
            Optional<Tensor> bias = shifted ? Optional.of(normal(3, outputs)) : Optional.empty();
            Tensor wide = x.to(DType.FLOAT32).matmul(weight.to(DType.FLOAT32).t());
            bias.ifPresent(shift -> wide.addInPlace(shift.to(DType.FLOAT32)));
            try (PrepackedMatrix matrix = present(weight, 16)) {
                assertThat(matrix.supports(x)).isTrue();
                float[] found = matrix.product(x, bias).to(DType.FLOAT32).toFloats();
                float[] expected = wide.toFloats();
                for (int i = 0; i < expected.length; i++) {
                    assertThat(found[i]).isCloseTo(expected[i], within(0.01f * Math.max(1, Math.abs(expected[i]))));
                }
            }
        }
    }

    @Test
    void itReadsRowsAndMatricesThatAreViews() {
        try (Scope scope = Scope.open()) {
            Tensor x = normal(1, 32, 9).t();
            Tensor weight = normal(2, 32, 24).t();
            try (PrepackedMatrix matrix = present(weight, 9)) {
                assertThat(matrix.product(x, Optional.empty()).sub(x.matmul(weight.t())).abs().max().item())
                        .isLessThan(0.1);
            }
        }
    }

    @Test
    void itServesFewRowsOfItsTypeOnly() {
        try (Scope scope = Scope.open()) {
            try (PrepackedMatrix matrix = present(normal(1, 32, 32), 1)) {
                assertThat(matrix.supports(normal(2, 64, 32))).isTrue();
                assertThat(matrix.supports(normal(2, 65, 32))).isFalse();
                assertThat(matrix.supports(normal(2, 4, 32).to(DType.FLOAT32))).isFalse();
            }
        }
    }

    /** Half of the matrices hold bfloat16 numbers only, which are kept as such. */
    @ParameterizedTest
    @CsvSource({"1, 64, 80, false", "4, 64, 4, true", "7, 320, 33, false", "16, 96, 515, true"})
    void ofFloat32ItIsTheProductWhateverRowsAreBeside(int rows, int inputs, int outputs, boolean shifted) {
        for (boolean exact : new boolean[]{true, false}) {
            try (Scope scope = Scope.open()) {
                Tensor x = RandomKey.of(1).normal(1, DType.FLOAT32, Device.CPU, rows, inputs);
                Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, outputs, inputs);
                Tensor held = exact ? weight.to(DType.BFLOAT16).to(DType.FLOAT32) : weight;
                Optional<Tensor> bias = shifted ? Optional.of(weight.select(1, 0).contiguous()) : Optional.empty();
                Tensor expected = x.matmul(held.t());
                bias.ifPresent(expected::addInPlace);
                try (PrepackedMatrix matrix = present(held, rows)) {
                    assertThat(matrix.supports(x.to(DType.BFLOAT16))).isFalse();
                    Tensor found = matrix.product(x, bias);
                    assertThat(found.sub(expected).abs().max().item()).isLessThan(1e-4);
                    for (int row = 0; row < rows; row++) {
                        assertThat(matrix.product(x.narrow(0, row, 1), bias).toFloats())
                                .containsExactly(found.narrow(0, row, 1).toFloats());
                    }
                }
            }
        }
    }

    /** Query, key and value of a file may be of different types. */
    @ParameterizedTest
    @CsvSource({"1, Q8_0, Q8_0", "5, Q4_0, Q5_1", "7, Q4_K, Q6_K", "16, Q5_K, Q4_1", "9, Q5_0, Q8_0", "70, Q8_0, Q4_1"})
    void ofCodesItIsTheProductWithWhatTheyStandFor(int rows, GgmlType first, GgmlType second) {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(1, DType.FLOAT32, Device.CPU, rows, 512);
            List<BlockMatrix> parts = List.of(blocks(first, 40, 512), blocks(second, 23, 512));
            isTheProduct(x, parts);
            parts.forEach(BlockMatrix::close);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 64", "6, 576", "16, 200"})
    void ofEightBitsItIsTheProduct(int rows, int inputs) {
        try (Scope scope = Scope.open()) {
            Tensor x = RandomKey.of(1).normal(1, DType.FLOAT32, Device.CPU, rows, inputs);
            Tensor weight = RandomKey.of(2).normal(1, DType.FLOAT32, Device.CPU, 70, inputs);
            try (Int8Matrix matrix = Int8Matrix.quantise(weight, Device.CPU)) {
                isTheProduct(x, List.of(matrix));
            }
        }
    }

    /** A vocabulary is dense, whatever a file has it in. */
    @ParameterizedTest
    @EnumSource(value = GgmlType.class, names = {"Q4_0", "Q5_0", "Q8_0", "Q6_K"})
    void codesAreFoundAgainInWhatTheyBecame(GgmlType type) {
        try (Scope scope = Scope.open(); BlockMatrix blocks = blocks(type, 40, 512)) {
            Tensor weight = blocks.dense(0, 40);
            Tensor x = RandomKey.of(1).normal(1, DType.FLOAT32, Device.CPU, 3, 512);
            Tensor expected = x.matmul(weight.t());
            try (PrepackedMatrix matrix = present(weight, 1)) {
                assertThat(matrix).isInstanceOf(CodedVectorMatrix.class);
                double size = expected.abs().max().item();
                assertThat(matrix.product(x, Optional.empty()).sub(expected).abs().max().item())
                        .isLessThan(1e-4 * size);
            }
            weight.narrow(0, 39, 1).narrow(1, 500, 1).fill(0.1234567);
            try (PrepackedMatrix matrix = present(weight, 1)) {
                assertThat(matrix).isInstanceOf(VectorMatrix.class);
            }
        }
    }

    /** Inner loops read memory without checks. */
    @Test
    void addressesOutsideOfAMatrixAreRefused() {
        try (LaneProducts.Numbers numbers = LaneProducts.Numbers.empty(DType.INT32, 4, 8)) {
            assertThat(numbers.address(96, 32)).isEqualTo(numbers.memory().address() + 96);
            assertThatThrownBy(() -> numbers.address(96, 33)).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> numbers.address(-4, 4)).isInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    /** Threads take the shares one after the other, so the last ones are small. */
    @Test
    void sharesCoverAllTilesAndGetSmaller() {
        for (int units = 1; units < 200; units += 7) {
            int[] starts = LaneProducts.shares(units, 2);
            assertThat(starts[0]).isZero();
            assertThat(starts[starts.length - 1]).isEqualTo(units);
            int[] sizes = IntStream.range(1, starts.length).map(i -> starts[i] - starts[i - 1]).toArray();
            assertThat(sizes[sizes.length - 1]).isOne();
            for (int i = 1; i < sizes.length; i++) { assertThat(sizes[i]).isBetween(1, sizes[i - 1]); }
        }
        assertThat(LaneProducts.shares(9, 1)).containsExactly(0, 9);
    }

    private static void isTheProduct(Tensor x, List<? extends QuantisedMatrix> parts) {
        Tensor weight = Tensors.cat(parts.stream().map(part -> part.dense(0, part.rows())).toList(), 0);
        Tensor bias = weight.select(1, 0).contiguous();
        Tensor expected = x.matmul(weight.t());
        expected.addInPlace(bias);
        try (PrepackedMatrix matrix = present(PrepackedMatrix.of(parts))) {
            Tensor found = matrix.product(x, Optional.of(bias));
            double size = expected.abs().max().item();
            assertThat(found.sub(expected).abs().max().item()).isLessThan(1e-4 * size);
        }
    }

    /** Bits drawn at random, with scales that are small numbers. */
    static BlockMatrix blocks(GgmlType type, int rows, int columns) {
        byte[] bytes = new byte[rows * columns / type.count() * type.bytes()];
        new Random(3).nextBytes(bytes);
        int last = type == GgmlType.Q6_K ? type.bytes() - 2 : 0;
        boolean least = Set.of(GgmlType.Q4_1, GgmlType.Q5_1, GgmlType.Q4_K, GgmlType.Q5_K).contains(type);
        for (int at = last; at < bytes.length; at += type.bytes()) {
            bytes[at + 1] = 0x20;
            if (least) { bytes[at + 3] = 0x24; }
        }
        Tensor codes = Scope.owned(() -> Tensors.copyOf(MemorySegment.ofArray(bytes), DType.UINT8, rows,
                bytes.length / rows));
        return new BlockMatrix(type, codes);
    }

    private static PrepackedMatrix present(Tensor weight, long rows) {
        return present(PrepackedMatrix.of(weight, rows));
    }

    private static PrepackedMatrix present(Optional<PrepackedMatrix> matrix) {
        Assumptions.assumeTrue(matrix.isPresent(), "this processor has no such products");
        return matrix.orElseThrow();
    }

    private static Tensor normal(int seed, long... shape) {
        return RandomKey.of(seed).normal(1, DType.FLOAT32, Device.CPU, shape).to(DType.BFLOAT16);
    }
}
