package dev.hone.tensor.autograd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Values against the formulas, gradients against differences of them, in float64. */
class ActivationTest {
    @ParameterizedTest
    @EnumSource(Activation.class)
    void valueAndGradient(Activation activation) {
        double[] points = {-4, -1.3, -0.2, 1e-3, 0.7, 2.5, 6};
        DoubleUnaryOperator formula = formula(activation);
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor x = tape.track(Tensors.of(points));
            Tensor y = activation.apply(tape, x);
            double[] values = y.toDoubles();
            tape.backward(y, Tensors.full(3, DType.FLOAT64, points.length));
            double[] gradients = tape.gradient(x).toDoubles();
            double step = 1e-4;
            for (int i = 0; i < points.length; i++) {
                double slope = (formula.applyAsDouble(points[i] + step) - formula.applyAsDouble(points[i] - step))
                        / (2 * step);
                assertThat(values[i]).as("at %s", points[i]).isCloseTo(formula.applyAsDouble(points[i]), within(1e-7));
                assertThat(gradients[i]).as("slope at %s", points[i]).isCloseTo(3 * slope, within(1e-5));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Activation.class)
    void gatedIsTheActivationOfTheGateTimesTheOtherHalf(Activation activation) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor gate = tape.track(Tensors.of(new double[]{-1.3, 0.7, 2.5}).view(1, 3));
            Tensor up = Tensors.of(new double[]{2, -3, 0.5}).view(1, 3);
            Tensor gateUp = tape.track(Tensors.cat(List.of(gate, up), 1));
            Tensor y = activation.gated(tape, gateUp);
            Tensor plain = activation.apply(tape, gate);
            double[] active = plain.toDoubles();
            assertThat(y.toDoubles()).containsExactly(plain.mul(up).toDoubles(), within(1e-9));
            tape.addGradient(plain, up.copy());
            tape.backward(y, Tensors.full(1, DType.FLOAT64, 1, 3));
            double[] gradients = tape.gradient(gateUp).toDoubles();
            assertThat(Arrays.copyOf(gradients, 3)).containsExactly(tape.gradient(gate).toDoubles(), within(1e-9));
            assertThat(Arrays.copyOfRange(gradients, 3, 6)).containsExactly(active, within(1e-9));
        }
    }

    private static DoubleUnaryOperator formula(Activation activation) {
        return switch (activation) {
            case GELU -> x -> x * normal(x);
            case GELU_TANH -> x -> x / 2 * (1 + Math.tanh(Math.sqrt(2 / Math.PI) * (x + 0.044715 * x * x * x)));
            case RELU -> x -> Math.max(x, 0);
            case SQUARED_RELU -> x -> Math.pow(Math.max(x, 0), 2);
            case QUICK_GELU -> x -> x / (1 + Math.exp(-1.702 * x));
            case TANH -> Math::tanh;
            case SILU -> x -> x / (1 + Math.exp(-x));
        };
    }

    /** Φ(x) by Simpson's rule. */
    private static double normal(double x) {
        int parts = 2000;
        double width = x / parts;
        double sum = 0;
        for (int i = 0; i <= parts; i++) {
            double at = i * width;
            sum += (i == 0 || i == parts ? 1 : i % 2 == 1 ? 4 : 2) * Math.exp(-at * at / 2);
        }
        return 0.5 + sum * width / 3 / Math.sqrt(2 * Math.PI);
    }
}
