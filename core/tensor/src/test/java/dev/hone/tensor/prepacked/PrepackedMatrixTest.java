package dev.hone.tensor.prepacked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.Int8Matrix;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** Weights in 8 bits are off by about 0.75 / 127, and results in bfloat16 by up to 1 / 256. */
    @ParameterizedTest
    @ValueSource(ints = {96, 13})
    void roundedWeightsTakeViewsAndBfloat16(int inputs) {
        try (Scope scope = Scope.open()) {
            Tensor weight = normal(1, inputs, 37).t();
            Tensor x = normal(2, inputs, 6).t();
            Tensor expected = x.to(DType.FLOAT32).matmul(weight.to(DType.FLOAT32).t());
            try (PrepackedMatrix matrix = PrepackedMatrix.rounded(weight).orElseThrow()) {
                Tensor found = matrix.product(x, Optional.empty());
                assertThat(found.dtype()).isEqualTo(DType.BFLOAT16);
                assertThat(expected.sub(found).abs().max().item() / expected.abs().max().item()).isBetween(1e-4, 0.02);
            }
        }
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
