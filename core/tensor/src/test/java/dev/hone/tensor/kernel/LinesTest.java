package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withPrecision;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plain loops against float64. */
class LinesTest {
    private static float[] row(int width, double scale) {
        float[] row = new float[width];
        for (int i = 0; i < width; i++) { row[i] = (float) (scale * Math.sin(1 + i * 0.37)); }
        return row;
    }

    @Test
    void exponentialsAreTrueToTwoUnits() {
        float[] xs = new float[12_774];
        for (int i = 0; i < xs.length; i++) { xs[i] = -87 + i * 0.0137f; }
        float[] found = new float[xs.length];
        Lines.exponentials(xs, found, 0, xs.length, 0, 1);
        for (int i = 0; i < xs.length; i++) {
            double exact = Math.exp(xs[i]);
            assertThat(Math.abs(found[i] - exact)).as("e^%s", xs[i]).isLessThanOrEqualTo(2 * Math.ulp((float) exact));
        }
    }

    @Test
    void exponentialsOfWhatIsNoOrdinaryNumber() {
        float[] xs = {-100, Float.NEGATIVE_INFINITY, -1e30f, Float.NaN, 0};
        float[] found = new float[xs.length];
        Lines.exponentials(xs, found, 0, xs.length, 0, 1);
        assertThat(found).containsExactly(0, 0, 0, Float.NaN, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 64, 1000, 2500})
    void softmaxAndItsGradient(int width) {
        float[] scores = row(width, 9);
        float[] shares = new float[width + 5];
        Lines.exponentials(scores, scores, 0, width, 9, 1);
        float sum = Lines.sum(scores, 0, width);
        double exact = 0;
        for (float each : row(width, 9)) { exact += Math.exp(each - 9); }
        assertThat(sum).isCloseTo((float) exact, withPrecision((float) (1e-5 * exact)));
        System.arraycopy(scores, 0, shares, 3, width);
        float[] gradient = new float[width + 5];
        System.arraycopy(row(width, 2), 0, gradient, 3, width);
        double along = 0;
        for (int i = 3; i < 3 + width; i++) { along += (double) gradient[i] * shares[i]; }
        float first = (float) (shares[3] * (gradient[3] - along));
        Lines.softmaxGradient(gradient, shares, 3, 3 + width);
        assertThat(gradient[3]).isCloseTo(first, withPrecision(1e-5f * (1 + Math.abs(first))));
        assertThat(gradient[0]).isZero();
        assertThat(gradient[width + 4]).isZero();
    }

    @Test
    void bfloat16AsLibtorchRoundsIt() {
        float[] values = Arrays.copyOf(row(1500, 70), 1512);
        float[] odd = {1.00390625f, 1.01171875f, Float.MAX_VALUE, Float.MIN_VALUE, Float.POSITIVE_INFINITY,
                Float.NEGATIVE_INFINITY, Float.NaN, Float.intBitsToFloat(0xffffffff)};
        System.arraycopy(odd, 0, values, 1500, odd.length);
        try (Scope scope = Scope.open()) {
            Tensor expected = Tensors.of(values).to(DType.BFLOAT16);
            Tensor narrow = Tensors.zeros(DType.BFLOAT16, values.length);
            Lines.narrow(values, 1, narrow.memory(), 1, values.length - 1);
            float[] wide = new float[values.length];
            Lines.widen(narrow.memory(), 1, wide, 1, values.length - 1);
            float[] rounded = expected.toFloats();
            rounded[0] = 0;
            assertThat(wide).isEqualTo(rounded);
            assertThat(narrow.toFloats()).isEqualTo(rounded);
        }
    }
}
