package dev.hone.objective.distillation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GkdTest {
    private static final double[] STUDENT = {0.5, 0.25, 0.25};
    private static final double[] TEACHER = {0.1, 0.6, 0.3};

    private static Tensor logs(double... probabilities) { return Tensors.of(probabilities, 1, 3).log(); }

    private static double loss(double beta, double... teacher) {
        return new Gkd(beta, 0, true)
                .compute(new TeacherInputs(logs(STUDENT), logs(teacher), Tensors.of(new double[]{1}), 1,
                        Optional.empty()))
                .item();
    }

    private static double kl(double[] from, double[] to) {
        double sum = 0;
        for (int i = 0; i < from.length; i++) { sum += from[i] * Math.log(from[i] / to[i]); }
        return sum;
    }

    @Test
    void byHand() {
        try (Scope scope = Scope.open()) {
            assertThat(loss(0, TEACHER)).isCloseTo(kl(TEACHER, STUDENT), within(1e-12));
            assertThat(loss(1, TEACHER)).isCloseTo(kl(STUDENT, TEACHER), within(1e-12));
            double[] mixture = {0.3 * 0.1 + 0.7 * 0.5, 0.3 * 0.6 + 0.7 * 0.25, 0.3 * 0.3 + 0.7 * 0.25};
            assertThat(loss(0.3, TEACHER)).isCloseTo(0.3 * kl(TEACHER, mixture) + 0.7 * kl(STUDENT, mixture),
                    within(1e-12));
        }
    }

    /** D_β/β and D_β/(1−β) tend to the two divergences that stand at the ends. */
    @Test
    void theEndsAreLimits() {
        try (Scope scope = Scope.open()) {
            assertThat(loss(1e-6, TEACHER) / 1e-6).isCloseTo(loss(0, TEACHER), within(1e-5));
            assertThat(loss(1 - 1e-6, TEACHER) / 1e-6).isCloseTo(loss(1, TEACHER), within(1e-5));
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.1, 0.5, 1})
    void aStudentLikeItsTeacherHasNothingToLearn(double beta) {
        try (Scope scope = Scope.open()) {
            Tensor scores = Tensors.of(new double[]{2, -1, 0.5, 30, -30, 0}, 2, 3).leaf();
            Tensor loss = new Gkd(beta, 0, true).compute(new TeacherInputs(scores.logSoftmax(-1),
                    scores.detach().logSoftmax(-1), Tensors.full(1, DType.FLOAT64, 2), 2, Optional.empty()));
            loss.backward();
            assertThat(loss.item()).isCloseTo(0, within(1e-15));
            assertThat(scores.grad().abs().max().item()).isLessThan(1e-15);
        }
    }

    @Test
    void nonsenseIsRefused() {
        assertThatThrownBy(() -> new Gkd(1.5, 0, true)).hasMessageContaining("beta").hasMessageContaining("1.5");
        try (Scope scope = Scope.open()) {
            assertThatThrownBy(() -> new TeacherInputs(logs(STUDENT), Tensors.of(new double[]{1, 2}, 1, 2),
                    Tensors.of(new double[]{1}), 1, Optional.empty())).hasMessageContaining("the same tokens");
        }
    }
}
