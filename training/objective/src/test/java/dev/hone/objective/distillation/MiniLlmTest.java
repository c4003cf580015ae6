package dev.hone.objective.distillation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Optional;

import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

class MiniLlmTest {
    private static final double[] TEACHER = {0.3, -0.2, 1, 0.5, -1, 0.1};

    /** Over all answers of two tokens, each as often as the student writes it, the gradient is that of their divergence. */
    @Test
    void onAverageItIsTheDivergenceOfWholeAnswers() {
        try (Scope scope = Scope.open()) {
            Tensor teacher = Tensors.of(TEACHER, 3, 2).logSoftmax(-1); // first token, second after 0, second after 1
            Tensor exact = Tensors.of(new double[]{0.1, 0.7, -0.4, 0.2, 0.6, 0.9}, 3, 2).leaf();
            Tensor student = exact.logSoftmax(-1);
            Tensor whole = Tensors.zeros(DType.FLOAT64);
            Tensor expected = Tensors.zeros(DType.FLOAT64, 3, 2);
            for (int first = 0; first < 2; first++) {
                for (int second = 0; second < 2; second++) {
                    Tensor studentPath = path(student, first, second);
                    whole = whole.add(studentPath.exp().mul(studentPath.sub(path(teacher, first, second))));
                    Tensor leaf = exact.leaf();
                    loss(leaf.logSoftmax(-1), teacher, first, second).backward();
                    expected = expected.add(leaf.grad().mul(studentPath.detach().exp()));
                }
            }
            whole.backward();
            assertThat(exact.grad().sub(expected).abs().max().item()).isCloseTo(0, within(1e-12));
            assertThat(expected.abs().max().item()).isGreaterThan(0.05);
        }
    }

    private static Tensor path(Tensor logProbs, int first, int second) {
        return logProbs.select(0, 0).select(0, first).add(logProbs.select(0, 1 + first).select(0, second));
    }

    private static Tensor loss(Tensor student, Tensor teacher, int first, int second) {
        Tensor rows = Tensors.indices(new int[]{0, 1 + first});
        Tensor written = Tensors.stack(java.util.List.of(student.select(0, 0).select(0, first),
                student.select(0, 1 + first).select(0, second)), 0);
        double next = teacher.sub(student.detach()).select(0, 1 + first).select(0, second).item();
        return new MiniLlm().compute(new TeacherInputs(student.indexSelect(0, rows), teacher.indexSelect(0, rows),
                Tensors.of(new double[]{1, 1}), 1,
                Optional.of(new TeacherInputs.Written(written, written.detach(), Tensors.of(new double[]{1, 1}),
                        Optional.of(Tensors.of(new MiniLlm().returns(new double[]{7, next}))), Optional.empty()))));
    }

    @Test
    void aTokenIsWorthTheMeanOfWhatFollows() {
        assertThat(new MiniLlm().returns(new double[]{8, -1, -2, 0})).containsExactly(-1, -1, 0, 0);
        assertThat(new MiniLlm().returns(new double[]{-1})).containsExactly(0);
    }
}
