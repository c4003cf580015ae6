package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scores that are read within a support: beside libtorch's softmax and autograd with the other scores at minus
 * infinity.
 */
class FusedCrossEntropyTest {
    private static final int ROWS = 40;

    private static boolean counts(long row, int token) { return (row + token) % 3 == 0; }

    private static void mark(long row, boolean[] counts) {
        for (int token = 0; token < counts.length; token++) { counts[token] = counts(row, token); }
    }

    /** The first token of each row's support. */
    private static Tensor targets() {
        long[] targets = new long[ROWS];
        for (int row = 0; row < ROWS; row++) { targets[row] = (3 - row % 3) % 3; }
        return Tensors.of(targets);
    }

    private static Tensor outside(int width) {
        float[] outside = new float[ROWS * width];
        for (int i = 0; i < outside.length; i++) { outside[i] = counts(i / width, i % width) ? 0 : 1; }
        return Tensors.of(outside, ROWS, width).to(DType.BOOL);
    }

    private static Tensor scores(int width) {
        return RandomKey.of(4, 1, 1).normal(3, DType.FLOAT64, Device.CPU, ROWS, width);
    }

    private static void near(Tensor found, Tensor expected, double tolerance) {
        assertThat(found.reshape(-1).toDoubles()).containsExactly(expected.reshape(-1).toDoubles(), within(tolerance));
    }

    /** Float64 goes through plain ops, float32 through the vector kernels. */
    @ParameterizedTest
    @EnumSource(value = DType.class, names = {"FLOAT64", "FLOAT32"})
    void readingsAndGradientAreThoseOfWhatIsLeft(DType dtype) {
        double tolerance = dtype == DType.FLOAT64 ? 1e-11 : 2e-5;
        int width = 53;
        try (Scope scope = Scope.open()) {
            Tensor by = RandomKey.of(4, 2, 1).normal(1, DType.FLOAT32, Device.CPU, ROWS);
            Tensor byEntropy = RandomKey.of(4, 3, 1).normal(2, DType.FLOAT32, Device.CPU, ROWS);
            Tensor leaf = scores(width).leaf();
            Tensor logs = leaf.maskedFill(outside(width), Double.NEGATIVE_INFINITY).logSoftmax(1);
            Tensor finite = logs.maskedFill(outside(width), 0);
            Tensor entropy = logs.exp().mul(finite).sum(1, false).neg();
            Tensor targetLogProbs = logs.gather(1, targets().unsqueeze(1)).squeeze(1);
            targetLogProbs.mul(by.to(DType.FLOAT64)).add(entropy.mul(byEntropy.to(DType.FLOAT64))).sum().backward();

            FusedCrossEntropy read = FusedCrossEntropy.within(scores(width).to(dtype), targets(),
                    FusedCrossEntropyTest::mark, TokenStatistic.ALL);
            near(read.readings().logProbs(), targetLogProbs.detach(), tolerance);
            near(read.readings().entropy(), entropy.detach(), tolerance);
            near(read.readings().wholeLogProbs().orElseThrow(),
                    new FusedCrossEntropy(scores(width), targets(), TokenStatistic.ALL).readings().logProbs(),
                    tolerance);
            Tensor gradient = read.gradient(by, Tensors.zerosLike(by), Optional.of(byEntropy));
            near(gradient, leaf.grad(), tolerance);
            assertThat(gradient.maskedFill(outside(width).not(), 0).abs().max().item()).isZero();
        }
    }

    /** Devices get the ids of the tokens; a vocabulary of marks for each row would take longer than the step. */
    @Test
    void devicesGetIdsInsteadOfMarks() {
        FusedCrossEntropy.Support support = new FusedCrossEntropy.Support() {
            @Override public void mark(long row, boolean[] counts) { throw new AssertionError("marks on the host"); }

            @Override public Optional<int[]> ids(long row, int vocabulary) {
                return row == 2 ? Optional.empty() : Optional.of(new int[]{(int) row, vocabulary - 1});
            }
        };
        try (Scope scope = Scope.open()) {
            Tensor scores = Tensors.of(IntStream.range(0, 12).asDoubleStream().toArray(), 3, 4);
            assertThat(new ReferenceKernels(Device.CPU).restricted(scores, support, -9).reshape(-1).toDoubles())
                    .containsExactly(0, -9, -9, 3, -9, 5, -9, 7, 8, 9, 10, 11);
            assertThat(new ReferenceKernels(Device.CPU).restricted(scores, support.from(1), -9).reshape(-1).toDoubles())
                    .containsExactly(-9, 1, -9, 3, 4, 5, 6, 7, -9, -9, -9, 11);
            FusedCrossEntropy read = FusedCrossEntropy.within(Tensors.empty(DType.BFLOAT16, Device.META, 3, 4),
                    Tensors.zeros(DType.INT64, Device.META, 3), support, TokenStatistic.ALL);
            assertThat(read.readings().logProbs().shape()).containsExactly(3);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 64})
    void aSupportOfEverythingChangesNothing(int width) {
        try (Scope scope = Scope.open()) {
            for (DType dtype : new DType[]{DType.FLOAT64, DType.FLOAT32, DType.BFLOAT16}) {
                FusedCrossEntropy within = FusedCrossEntropy.within(scores(width).to(dtype), targets(),
                        (row, counts) -> java.util.Arrays.fill(counts, true), TokenStatistic.ALL);
                FusedCrossEntropy plain = new FusedCrossEntropy(scores(width).to(dtype), targets(), TokenStatistic.ALL);
                near(within.readings().logProbs(), plain.readings().logProbs(), 0);
                near(within.readings().wholeLogProbs().orElseThrow(), plain.readings().logProbs(), 0);
                assertThat(plain.readings().wholeLogProbs()).isEmpty();
            }
        }
    }

    @Test
    void aSupportOfOneTokenIsCertain() {
        try (Scope scope = Scope.open()) {
            Tensor scores = Tensors.of(new float[]{60, 0, -60, 0, 0, 0, 0, 0}, 2, 4);
            FusedCrossEntropy read = FusedCrossEntropy.within(scores, Tensors.of(new long[]{2, 1}),
                    (row, counts) -> counts[row == 0 ? 2 : 1] = true, TokenStatistic.ALL);
            assertThat(read.readings().logProbs().toFloats()).containsExactly(0, 0);
            assertThat(read.readings().entropy().toFloats()).containsExactly(0, 0);
            assertThat(read.readings().wholeLogProbs().orElseThrow().toFloats()).containsExactly(-120f,
                    (float) -Math.log(4));
            Tensor gradient = read.gradient(Tensors.of(new float[]{1, 1}), Tensors.of(new float[]{0, 0}),
                    Optional.of(Tensors.of(new float[]{1, 1})));
            assertThat(gradient.reshape(-1).toFloats()).containsOnly(0);
        }
    }
}
