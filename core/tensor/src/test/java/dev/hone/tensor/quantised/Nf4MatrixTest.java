package dev.hone.tensor.quantised;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.QuantisedOps;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Codes and numbers against an independent implementation, and every path against the others. */
class Nf4MatrixTest {
    private static final double TOLERANCE = 1e-6;
    private final RandomKey random = RandomKey.of(5);

    @ParameterizedTest
    @ValueSource(strings = {"weight", "ragged"})
    @Tag("golden")
    void codesAndScalesOfTheFixture(String name) {
        try (Fixture golden = fixture();
                Scope scope = Scope.open();
                Nf4Matrix matrix = Nf4Matrix.quantise(golden.get(name + ".x"), 64, false, Device.CPU)) {
            assertThat(bytes(matrix.codes())).isEqualTo(bytes(golden.get(name + ".packed")));
            assertThat(matrix.scales().toFloats())
                    .containsExactly(golden.get(name + ".absmax").toFloats());
            near(QuantisedOps.dequantised(matrix, DType.FLOAT32), golden.get(name + ".dequantised"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"weight", "ragged"})
    @Tag("golden")
    void doubleQuantisationOfTheFixture(String name) {
        try (Fixture golden = fixture();
                Scope scope = Scope.open();
                Nf4Matrix matrix = Nf4Matrix.quantise(golden.get(name + ".x"), 64, true, Device.CPU)) {
            Nf4Matrix.Nesting nesting = matrix.nesting().orElseThrow();
            assertThat(bytes(matrix.scales())).isEqualTo(bytes(golden.get(name + ".dq_codes")));
            assertThat((double) nesting.mean()).isCloseTo(golden.get(name + ".dq_mean").item(),
                    Offset.offset(TOLERANCE));
            near(nesting.largest(), golden.get(name + ".dq_absmax2"));
            near(matrix.scales(0, matrix.scales().count()), golden.get(name + ".dq_absmax_restored"));
            near(QuantisedOps.dequantised(matrix, DType.FLOAT32), golden.get(name + ".dq_dequantised"));
        }
    }

    @Test
    @Tag("golden")
    void levelsOfTheFixture() {
        try (Fixture golden = fixture(); Scope scope = Scope.open()) {
            assertThat(CodeBook.NF4.levels()).containsExactly(golden.get("nf4_levels").toFloats());
            assertThat(CodeBook.SIGNED.levels()).containsExactly(golden.get("dynamic8_levels").toFloats());
        }
    }

    /** A shape that fills several tasks, one whose rows are no whole blocks, and one of an odd count. */
    @ParameterizedTest
    @CsvSource({"300, 256, 64, true", "300, 256, 256, false", "211, 317, 64, true", "1, 1, 64, true",
            "700, 130, 128, false", "3, 4096, 4096, true", "5, 33, 32, false"})
    void kernelAndPlainFormsAreTheSame(long rows, long columns, int block, boolean nested) {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(0.05, DType.FLOAT32, Device.CPU, rows, columns);
            try (Nf4Matrix fast = Nf4Matrix.quantise(values, block, nested, Device.CPU);
                    Nf4Matrix wide = Nf4Matrix.quantise(values.to(DType.FLOAT64), block, nested, Device.CPU)) {
                assertThat(bytes(fast.codes())).isEqualTo(bytes(wide.codes()));
                for (DType dtype : new DType[]{DType.FLOAT32, DType.BFLOAT16}) {
                    Tensor composed = fast.dense(0, rows).to(dtype);
                    assertThat(QuantisedOps.dequantised(fast, dtype).toFloats()).isEqualTo(composed.toFloats());
                    assertThat(QuantisedOps.dequantised(wide, dtype).toFloats()).isEqualTo(composed.toFloats());
                }
                assertThat(QuantisedOps.dequantised(fast, DType.FLOAT64).toFloats())
                        .isEqualTo(QuantisedOps.dequantised(fast, DType.FLOAT32).toFloats());
            }
        }
    }

    @Test
    void rowsInPartsAreTheWhole() {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(0.05, DType.FLOAT32, Device.CPU, 200, 37);
            try (Nf4Matrix matrix = Nf4Matrix.quantise(values, 64, true, Device.CPU)) {
                Tensor whole = QuantisedOps.dequantised(matrix, DType.BFLOAT16);
                assertThat(matrix.rowStep()).isEqualTo(64);
                for (long first : new long[]{0, 64, 128}) {
                    Tensor part = Tensors.empty(DType.BFLOAT16, Device.CPU, Math.min(70, 200 - first), 37);
                    Tensor expected = whole.narrow(0, first, part.size(0));
                    Kernels.of(Device.CPU).dequantise(matrix, first, part);
                    assertThat(part.toFloats()).isEqualTo(expected.toFloats());
                    assertThat(matrix.dense(first, part.size(0)).to(DType.BFLOAT16).toFloats())
                            .isEqualTo(expected.toFloats());
                }
            }
        }
    }

    @Test
    void quantisingWhatWasDequantisedChangesNothing() {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(0.05, DType.FLOAT32, Device.CPU, 64, 192);
            try (Nf4Matrix once = Nf4Matrix.quantise(values, 64, false, Device.CPU)) {
                Tensor dense = QuantisedOps.dequantised(once, DType.FLOAT32);
                // half of the widest gap between levels, of the largest magnitude
                assertThat(dense.sub(values).abs().max().item()).isLessThan(0.152 * values.abs().max().item());
                try (Nf4Matrix twice = Nf4Matrix.quantise(dense, 64, false, Device.CPU)) {
                    assertThat(bytes(twice.codes())).isEqualTo(bytes(once.codes()));
                    assertThat(QuantisedOps.dequantised(twice, DType.FLOAT32).toFloats())
                            .isEqualTo(dense.toFloats());
                }
            }
        }
    }

    @Test
    void zerosStayZerosAndReadsBfloat16() {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(1, DType.BFLOAT16, Device.CPU, 4, 64);
            values.narrow(0, 1, 2).fill(0);
            try (Nf4Matrix matrix = Nf4Matrix.quantise(values, 64, true, Device.CPU);
                    Nf4Matrix none = Nf4Matrix.quantise(Tensors.zeros(DType.FLOAT32, 2, 64), 64, true, Device.CPU)) {
                assertThat(QuantisedOps.dequantised(matrix, DType.FLOAT32).narrow(0, 1, 2).abs().max().item()).isZero();
                assertThat(QuantisedOps.dequantised(matrix, DType.FLOAT32).select(0, 0).abs().max().item())
                        .isGreaterThan(0.5);
                assertThat(QuantisedOps.dequantised(none, DType.FLOAT32).abs().max().item()).isZero();
            }
        }
    }

    @Test
    void bitsOfANumber() {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(1, DType.BFLOAT16, Device.CPU, 512, 1024);
            try (Nf4Matrix whole = Nf4Matrix.quantise(values, 64, false, Device.CPU);
                    Nf4Matrix nested = Nf4Matrix.quantise(values, 64, true, Device.CPU)) {
                assertThat(whole.bytes() * 8.0 / values.count()).isEqualTo(4.5);
                assertThat(nested.bytes() * 8.0 / values.count()).isCloseTo(4.127, Offset.offset(1e-3));
            }
        }
    }

    @Test
    void threadsDoNotChangeABit() {
        int before = Engine.threads();
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(1, DType.FLOAT32, Device.CPU, 512, 300);
            byte[][] codes = new byte[2][];
            for (int threads = 1; threads <= 2; threads++) {
                Engine.threads(threads);
                try (Nf4Matrix matrix = Nf4Matrix.quantise(values, 64, true, Device.CPU)) {
                    codes[threads - 1] = bytes(matrix.codes());
                }
            }
            assertThat(codes[0]).isEqualTo(codes[1]);
        } finally {
            Engine.threads(before);
        }
    }

    @ParameterizedTest
    @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY})
    void refusesWhatIsNotFinite(float bad) {
        try (Scope scope = Scope.open()) {
            Tensor values = random.normal(1, DType.FLOAT32, Device.CPU, 9, 50);
            values.narrow(0, 7, 1).narrow(1, 3, 1).fill(bad);
            for (DType dtype : new DType[]{DType.FLOAT32, DType.BFLOAT16, DType.FLOAT64}) {
                assertThatThrownBy(() -> Nf4Matrix.quantise(values.to(dtype), 64, true, Device.CPU))
                        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("NaN");
                assertThatThrownBy(() -> Int8Matrix.quantise(values.to(dtype), Device.CPU))
                        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("NaN");
            }
        }
    }

    @Test
    void refusesWhatIsNoMatrix() {
        try (Scope scope = Scope.open()) {
            for (Tensor bad : new Tensor[]{Tensors.zeros(DType.FLOAT32, 8), Tensors.zeros(DType.FLOAT32, 2, 0),
                    Tensors.zeros(DType.INT64, 2, 2), Tensors.zeros(DType.FLOAT32, 2, 2, 2)}) {
                assertThatThrownBy(() -> Nf4Matrix.quantise(bad, 64, true, Device.CPU))
                        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining(bad.describe());
            }
            for (int block : new int[]{0, -64, 16, 48, 8192}) {
                assertThatThrownBy(
                        () -> Nf4Matrix.quantise(Tensors.zeros(DType.FLOAT32, 2, 2), block, true, Device.CPU))
                        .hasMessageContaining("blocks of " + block).hasMessageContaining("32 to 4096");
            }
        }
    }

    @Test
    void isNotReadAfterItWasClosed() {
        try (Scope scope = Scope.open()) {
            Nf4Matrix matrix = Nf4Matrix.quantise(random.normal(1, DType.FLOAT32, Device.CPU, 70, 50), 64, true,
                    Device.CPU);
            matrix.close();
            assertThatThrownBy(() -> QuantisedOps.dequantised(matrix, DType.FLOAT32)).hasMessageContaining("closed");
        }
    }

    private static Fixture fixture() { return Fixture.open(Golden.path("nf4", "nf4.safetensors")); }

    private static byte[] bytes(Tensor tensor) { return tensor.memory().toArray(ValueLayout.JAVA_BYTE); }

    private static void near(Tensor actual, Tensor expected) {
        assertThat(actual.shape()).isEqualTo(expected.shape());
        assertThat(actual.sub(expected).abs().max().item()).isLessThan(TOLERANCE);
    }

    @Test
    void refusesATargetThatTheRowsDoNotFill() {
        try (Scope scope = Scope.open();
                Nf4Matrix matrix = Nf4Matrix.quantise(Tensors.zeros(DType.FLOAT32, 4, 64), 64, false, Device.CPU)) {
            for (Tensor target : List.of(Tensors.zeros(DType.FLOAT32, 4, 32), Tensors.zeros(DType.FLOAT32, 3, 64),
                    Tensors.zeros(DType.INT32, 1, 64), Tensors.zeros(DType.FLOAT64, 3, 64))) {
                assertThatThrownBy(() -> Kernels.of(Device.CPU).dequantise(matrix, 2, target))
                        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("dequantising rows from 2");
            }
        }
    }
}
