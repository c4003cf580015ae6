package dev.hone.tensor.prepacked;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.quantised.Int8Matrix;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the native and the Java products on seeded random shapes. Most sizes are no multiple of a tile. */
class NativeProductsTest {
    private static final int SHAPES = Integer.getInteger("hone.shapes", 60);

    @BeforeEach
    void requireLibrary() { assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text()); }

    @Test
    void denseProductsHaveTheSameBits() {
        Random random = new Random(1);
        for (int i = 0; i < SHAPES; i++) {
            try (Scope scope = Scope.open()) {
                Tensor x = normal(random, random.nextInt(1, 33), random.nextInt(1, 300));
                Tensor weight = normal(random, random.nextInt(1, 150), x.size(1));
                Tensor held = i % 2 == 0 ? weight : weight.to(DType.BFLOAT16).to(DType.FLOAT32);
                try (VectorMatrix matrix = (VectorMatrix) VectorMatrix.of(held).orElseThrow()) {
                    assertThat(NativeProducts.product(matrix, x).toFloats()).as("%s by %s", x, weight)
                            .isEqualTo(matrix.inJava(x).toFloats());
                }
            }
        }
    }

    @Test
    void integerProductsAgreeWithJavaAndKeepRowsApart() {
        Random random = new Random(2);
        for (int i = 0; i < SHAPES; i++) {
            try (Scope scope = Scope.open();
                    QuantisedMatrix weight = quantised(random, i);
                    CodedVectorMatrix matrix = (CodedVectorMatrix) CodePacker.of(List.of(weight)).orElseThrow()) {
                Tensor x = normal(random, random.nextInt(3, random.nextBoolean() ? 12 : 140), weight.columns());
                Tensor found = NativeProducts.product(matrix, x);
                Tensor expected = matrix.inJava(x);
                assertThat(error(expected, x.matmul(weight.dense(0, weight.rows()).t()))).isLessThan(1e-5);
                assertThat(error(found, expected)).as("%s by %s", x, matrix).isLessThan(matrix.nf4() ? 1e-3 : 1e-4);
                int first = random.nextInt((int) x.size(0) - 2);
                int count = random.nextInt(1, 4);
                assertThat(NativeProducts.product(matrix, x.narrow(0, first, count)).toFloats())
                        .isEqualTo(found.narrow(0, first, count).toFloats());
            }
        }
    }

    /** All codes and all inputs have the largest magnitude. */
    @Test
    void sumsDoNotOverflow() {
        try (Scope scope = Scope.open()) {
            Tensor ones = Tensors.full(-1, DType.FLOAT32, 8, 128);
            for (QuantisedMatrix each : List.of(Int8Matrix.quantise(ones, Device.CPU), nf4(ones, 128, false))) {
                try (each; PrepackedMatrix matrix = CodePacker.of(List.of(each)).orElseThrow()) {
                    assertThat(matrix.product(ones, Optional.empty()).sub(128).abs().max().item()).isLessThan(1e-3);
                }
            }
        }
    }

    @Test
    void anOutlierLeavesOtherGroupsPrecise() {
        Random random = new Random(3);
        try (Scope scope = Scope.open()) {
            Tensor weight = normal(random, 20, 256);
            weight.narrow(1, 0, 64).fill(0);
            Tensor x = normal(random, 3, 256);
            x.narrow(1, 5, 1).fill(1e6);
            try (CodedVectorMatrix matrix = (CodedVectorMatrix) PrepackedMatrix.rounded(weight).orElseThrow()) {
                assertThat(error(NativeProducts.product(matrix, x), matrix.inJava(x))).isLessThan(1e-4);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
    void aNumberThatIsNotFiniteSpoilsOnlyItsRowOrColumn(double bad) {
        Random random = new Random(4);
        try (Scope scope = Scope.open()) {
            Tensor weight = normal(random, 20, 64);
            weight.narrow(0, 7, 1).narrow(1, 40, 1).fill(bad);
            Tensor x = normal(random, 5, 64);
            x.narrow(0, 2, 1).narrow(1, 9, 1).fill(bad);
            x.narrow(0, 4, 1).fill(1e-42);
            for (Optional<PrepackedMatrix> each : List.of(PrepackedMatrix.rounded(weight), VectorMatrix.of(weight))) {
                try (PrepackedMatrix matrix = each.orElseThrow()) {
                    float[] found = matrix.product(x, Optional.empty()).toFloats();
                    for (int i = 0; i < found.length; i++) {
                        assertThat(Float.isFinite(found[i])).as("number %d", i).isEqualTo(i / 20 != 2 && i % 20 != 7);
                    }
                }
            }
        }
    }

    @Test
    void roundedWeightsTakeViewsAndBfloat16() {
        Random random = new Random(5);
        try (Scope scope = Scope.open()) {
            Tensor weight = normal(random, 96, 37).t();
            Tensor x = normal(random, 96, 6).t();
            try (PrepackedMatrix matrix = PrepackedMatrix.rounded(weight.to(DType.BFLOAT16)).orElseThrow()) {
                Tensor found = matrix.product(x.to(DType.BFLOAT16), Optional.empty());
                assertThat(found.dtype()).isEqualTo(DType.BFLOAT16);
                assertThat(error(found.to(DType.FLOAT32), x.matmul(weight.t()))).isBetween(1e-4, 0.02);
                assertThatThrownBy(() -> matrix.product(x.narrow(1, 0, 64), Optional.empty()))
                        .hasMessageContaining("expected rows of 96");
            }
            assertThat(PrepackedMatrix.rounded(normal(random, 4, 13))).isEmpty();
        }
    }

    private static QuantisedMatrix quantised(Random random, int kind) {
        int outputs = random.nextInt(1, 150);
        GgmlType[] types = {GgmlType.Q8_0, GgmlType.Q4_0, GgmlType.Q5_1, GgmlType.Q4_K, GgmlType.Q6_K};
        int block = 32 << random.nextInt(3);
        return switch (kind % 3) {
            case 0 -> Int8Matrix.quantise(normal(random, outputs, 8L * random.nextInt(1, 60)), Device.CPU);
            case 1 -> nf4(normal(random, outputs, (long) block * random.nextInt(1, 8)), block, random.nextBoolean());
            default -> PrepackedMatrixTest.blocks(types[kind / 3 % types.length], outputs, 256 * random.nextInt(1, 4));
        };
    }

    private static Nf4Matrix nf4(Tensor values, int block, boolean nested) {
        return Nf4Matrix.quantise(values, block, nested, Device.CPU, Nf4Matrix::encode);
    }

    private static double error(Tensor found, Tensor expected) {
        return found.sub(expected).abs().max().item() / expected.abs().max().item();
    }

    private static Tensor normal(Random random, long... shape) {
        return RandomKey.of(random.nextLong()).normal(1, DType.FLOAT32, Device.CPU, shape);
    }
}
