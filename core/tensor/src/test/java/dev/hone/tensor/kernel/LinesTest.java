package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;
import static org.assertj.core.api.Assertions.withPrecision;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Lines.Shape;
import dev.hone.tensor.kernel.Lines.Sums;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plain loops, which a JVM without the vector module uses, against float64 and against the fastest form. */
class LinesTest {
    private static final Lines PLAIN = new Lines();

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
        PLAIN.exponentials(xs, found, 0, xs.length, 0, 1);
        for (int i = 0; i < xs.length; i++) {
            double exact = Math.exp(xs[i]);
            assertThat(Math.abs(found[i] - exact)).as("e^%s", xs[i]).isLessThanOrEqualTo(2 * Math.ulp((float) exact));
        }
    }

    @Test
    void exponentialsOfWhatIsNoOrdinaryNumber() {
        float[] xs = {-100, Float.NEGATIVE_INFINITY, -1e30f, Float.NaN, 0};
        float[] found = new float[xs.length];
        PLAIN.exponentials(xs, found, 0, xs.length, 0, 1);
        assertThat(found).containsExactly(0, 0, 0, Float.NaN, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 64, 1000, 2500})
    void softmaxAndItsGradient(int width) {
        float[] scores = row(width, 9);
        float[] shares = new float[width + 5];
        float sum = PLAIN.exponentials(scores, scores, 0, width, 9, 1);
        double exact = 0;
        for (float each : row(width, 9)) { exact += Math.exp(each - 9); }
        assertThat(sum).isCloseTo((float) exact, withPrecision((float) (1e-5 * exact)));
        System.arraycopy(scores, 0, shares, 3, width);
        float[] gradient = new float[width + 5];
        System.arraycopy(row(width, 2), 0, gradient, 3, width);
        double along = 0;
        for (int i = 3; i < 3 + width; i++) { along += (double) gradient[i] * shares[i]; }
        float first = (float) (shares[3] * (gradient[3] - along));
        PLAIN.softmaxGradient(gradient, shares, 3, 3 + width);
        assertThat(gradient[3]).isCloseTo(first, withPrecision(1e-5f * (1 + Math.abs(first))));
        assertThat(gradient[0]).isZero();
        assertThat(gradient[width + 4]).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 16, 24, 640, 4096})
    void agreesWithTheFastestForm(int width) {
        Lines fastest = Lines.here();
        assertThat(PLAIN.max(row(width, 5), 1, width)).isEqualTo(fastest.max(row(width, 5), 1, width));
        Sums plain = PLAIN.sums(row(width, 5), 5);
        Sums other = fastest.sums(row(width, 5), 5);
        near(new float[]{plain.mass(), plain.product(), plain.total(), plain.squares()},
                new float[]{other.mass(), other.product(), other.total(), other.squares()}, 2e-5f);
        for (float slope : new float[]{0, 0.3f}) {
            Shape shape = new Shape(4, -0.7f, 0.01f, slope, 1.5f);
            near(changed(width, line -> PLAIN.spread(line, shape)), changed(width, line -> fastest.spread(line, shape)),
                    1e-5f);
        }
        float[] cosines = row(width / 4, 1);
        float[] sines = row(width / 4, 0.5);
        near(changed(width, line -> PLAIN.turn(line, line, width / 2, cosines, sines)),
                changed(width, line -> fastest.turn(line, line, width / 2, cosines, sines)), 1e-6f);
        if (!fastest.takes(width)) { return; } // norms of such rows use libtorch
        float[] factors = row(width, 1);
        near(changed(width, line -> PLAIN.scale(line, factors, 0.4f)),
                changed(width, line -> fastest.scale(line, factors, 0.4f)), 1e-6f);
        float[] sums = new float[width];
        float[] otherSums = new float[width];
        near(changed(width, line -> PLAIN.normGradient(line, row(width, 3), factors, sums, 0.2f)),
                changed(width, line -> fastest.normGradient(line, row(width, 3), factors, otherSums, 0.2f)), 2e-5f);
        near(sums, otherSums, 1e-6f);
    }

    private static float[] changed(int width, Consumer<float[]> change) {
        float[] line = row(width, 4);
        change.accept(line);
        return line;
    }

    private static void near(float[] actual, float[] expected, float precision) {
        for (int i = 0; i < expected.length; i++) {
            assertThat(actual[i]).as("number %d", i).isCloseTo(expected[i],
                    offset(precision * (1 + Math.abs(expected[i]))));
        }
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
            PLAIN.narrow(values, 1, narrow.memory(), 1, values.length - 1);
            float[] wide = new float[values.length];
            PLAIN.widen(narrow.memory(), 1, wide, 1, values.length - 1);
            float[] rounded = expected.toFloats();
            rounded[0] = 0;
            assertThat(wide).isEqualTo(rounded);
            assertThat(narrow.toFloats()).isEqualTo(rounded);
        }
    }
}
