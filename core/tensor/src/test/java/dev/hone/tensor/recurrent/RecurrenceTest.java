package dev.hone.tensor.recurrent;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Recurrences in the lanes of this processor beside the plain ops, and these beside the definitions. */
@Tag("slow")
class RecurrenceTest {
    /** Shorter and longer than what backward runs again at a time. */
    private static final int[] STARTS = {0, 1, 70, 103, 103, 135};

    static Stream<Recurrence> all() {
        return Stream.of(new MatrixRecurrence(8, false), new MatrixRecurrence(8, true), new AverageRecurrence());
    }

    private static Recurrence of(int size, boolean delta) {
        return size == 0 ? new AverageRecurrence() : new MatrixRecurrence(size, delta);
    }

    /** Decays from almost none to almost all; keys that a sum of plain exponentials would not bear. */
    private static Tensor rows(Recurrence recurrence, int width) {
        Tensor rows = RandomKey.of(3).normal(0.4, DType.FLOAT64, Device.CPU, recurrence.quantities(), STARTS[5], width);
        rows.select(0, 1).mulInPlace(4);
        if (recurrence.quantities() > 4) { rows.narrow(0, 4, 2).mulInPlace(0.3); } // else states would grow without end
        if (recurrence instanceof AverageRecurrence) { rows.select(0, 2).mulInPlace(150); }
        return rows;
    }

    private static void near(Tensor found, Tensor expected, double tolerance) {
        Tensor wide = expected.to(DType.FLOAT64);
        assertThat(found.shape()).isEqualTo(expected.shape());
        assertThat(found.to(DType.FLOAT64).sub(wide).abs().div(wide.abs().add(1)).max().item()).isLessThan(tolerance);
    }

    @ParameterizedTest
    @CsvSource({"8, false, 24, FLOAT32, 2e-5", "64, false, 128, FLOAT32, 2e-5", "6, false, 18, FLOAT32, 2e-5",
            "8, true, 24, FLOAT32, 2e-5", "64, true, 128, FLOAT32, 2e-5", "5, true, 15, FLOAT32, 2e-5",
            "0, false, 100, FLOAT32, 1e-4", "32, true, 64, BFLOAT16, 0.03", "0, false, 64, BFLOAT16, 0.03"})
    void outputsStatesAndGradientsAreThoseOfThePlainOps(int size, boolean delta, int width, DType dtype,
            double tolerance) {
        Recurrence recurrence = of(size, delta);
        try (Scope scope = Scope.open()) {
            Tensor rows = rows(recurrence, width).to(dtype);
            Tensor wide = rows.to(DType.FLOAT64);
            Tensor found = recurrence.fresh(rows, 5);
            Tensor expected = recurrence.fresh(wide, 5);
            Kernels.Result here = recurrence.apply(rows, STARTS, Optional.empty(), Optional.of(found));
            Kernels.Result plain = new PlainRecurrence(recurrence, STARTS).apply(wide, Optional.empty(),
                    Optional.of(expected));
            near(here.value(), plain.value(), tolerance);
            near(found, expected, tolerance);
            Tensor by = RandomKey.of(4).normal(1, dtype, Device.CPU, STARTS[5], width);
            near(here.gradient().apply(by).getFirst(), plain.gradient().apply(by.to(DType.FLOAT64)).getFirst(),
                    5 * tolerance);
        }
    }

    /** All earlier tokens at once, and libtorch's gradient of that. */
    @ParameterizedTest
    @MethodSource("all")
    void thePlainOpsAreTheDefinition(Recurrence recurrence) {
        int[] starts = {0, 40};
        try (Scope scope = Scope.open()) {
            Tensor rows = RandomKey.of(5).normal(0.5, DType.FLOAT64, Device.CPU, recurrence.quantities(), 40, 8);
            Tensor leaf = rows.leaf();
            Tensor expected = recurrence instanceof MatrixRecurrence matrix
                    ? matrices(leaf, matrix.delta())
                    : averages(leaf);
            Kernels.Result found = new PlainRecurrence(recurrence, starts).apply(rows, Optional.empty(),
                    Optional.empty());
            near(found.value(), expected.detach(), 1e-10);
            Tensor by = RandomKey.of(6).normal(1, DType.FLOAT64, Device.CPU, 40, 8);
            expected.backward(by);
            near(found.gradient().apply(by).getFirst(), leaf.grad(), 1e-9);
        }
    }

    /** One head: o = r·Σ kᵀv·M…M, where M is what each later token does to the state. */
    private static Tensor matrices(Tensor rows, boolean delta) {
        List<Tensor> outputs = new ArrayList<>();
        Tensor diagonal = Tensors.zeros(DType.FLOAT64, 8, 8);
        for (int i = 0; i < 8; i++) { diagonal.select(0, i).select(0, i).fill(1); }
        for (int t = 0; t < 40; t++) {
            Tensor reading = row(rows, 0, t);
            Tensor sum = Tensors.zeros(DType.FLOAT64, 1, 8);
            for (int s = t; s >= 0; s--) {
                if (delta || s < t) {
                    sum = sum.add(reading.matmul(row(rows, 2, s).t()).matmul(row(rows, 3, s)));
                    Tensor kept = diagonal.mul(row(rows, 1, s).exp().neg().exp());
                    reading = reading.matmul(
                            delta ? kept.add(row(rows, 5, s).t().matmul(row(rows, 4, s))) : kept);
                }
            }
            outputs.add(sum);
        }
        return Tensors.cat(outputs, 0);
    }

    private static Tensor row(Tensor rows, int quantity, int token) {
        return rows.select(0, quantity).narrow(0, token, 1);
    }

    /** With weights e^(k + what was lost since), and e^(u + k) of the token itself; every token has its own decay. */
    private static Tensor averages(Tensor rows) {
        List<Tensor> outputs = new ArrayList<>();
        for (int t = 0; t < 40; t++) {
            Tensor current = row(rows, 0, t).add(row(rows, 2, t)).exp();
            Tensor sum = current.mul(row(rows, 3, t));
            Tensor weight = current;
            Tensor lost = Tensors.zeros(DType.FLOAT64, 1, 8);
            for (int s = t - 1; s >= 0; s--) {
                Tensor share = row(rows, 2, s).sub(lost).exp();
                sum = sum.add(share.mul(row(rows, 3, s)));
                weight = weight.add(share);
                lost = lost.add(row(rows, 1, s).exp());
            }
            outputs.add(sum.div(weight));
        }
        return Tensors.cat(outputs, 0);
    }

    @ParameterizedTest
    @MethodSource("all")
    void packedSequencesAreThoseByThemselvesAndGoOnWhereTheyWereCut(Recurrence recurrence) {
        try (Scope scope = Scope.open()) {
            Tensor rows = rows(recurrence, 24).to(DType.FLOAT32);
            for (Runner runner : List.<Runner>of(recurrence::apply, (all, starts, before,
                    after) -> new PlainRecurrence(recurrence, starts).apply(all, before, after))) {
                Tensor whole = runner.run(rows, STARTS, Optional.empty(), Optional.empty()).value();
                Tensor part = rows.narrow(1, 70, 33);
                Tensor states = recurrence.fresh(rows, 1);
                Tensor first = runner.run(part.narrow(1, 0, 20).contiguous(), new int[]{0, 20}, Optional.empty(),
                        Optional.of(states)).value();
                Tensor second = runner.run(part.narrow(1, 20, 13).contiguous(), new int[]{0, 13}, Optional.of(states),
                        Optional.of(states)).value();
                near(Tensors.cat(List.of(first, second), 0), whole.narrow(0, 70, 33), 1e-6);
            }
        }
    }

    private interface Runner {
        Kernels.Result run(Tensor rows, int[] starts, Optional<Tensor> before, Optional<Tensor> after);
    }
}
