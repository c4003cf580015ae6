package dev.hone.objective.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

class ValueBinsTest {
    private static final ValueBins FIVE = new ValueBins(5, List.of(-1.0, 1.0), 0.75);

    /** Φ(x) − ½ by Simpson's rule: no table and no library. */
    private static double phi(double x) {
        int steps = 2000;
        double sum = 0;
        for (int i = 0; i <= steps; i++) {
            double at = x * i / steps;
            sum += (i == 0 || i == steps ? 1 : i % 2 == 1 ? 4 : 2) * Math.exp(-at * at / 2);
        }
        return sum * x / steps / 3 / Math.sqrt(2 * Math.PI);
    }

    @Test
    void massesAreThoseOfAGaussianBetweenTheEdges() {
        try (Scope scope = Scope.open()) {
            double[] masses = FIVE.histogram(Tensors.of(new double[]{0.1})).toDoubles();
            double sigma = 0.75 * 0.4;
            double whole = phi((1 - 0.1) / sigma) - phi((-1 - 0.1) / sigma);
            for (int bin = 0; bin < 5; bin++) {
                double from = -1 + 0.4 * bin;
                assertThat(masses[bin]).isCloseTo(
                        (phi((from + 0.4 - 0.1) / sigma) - phi((from - 0.1) / sigma)) / whole, within(1e-9));
            }
        }
    }

    @Test
    void aTargetInsideOfTheRangeIsTheMeanOfItsHistogram() {
        ValueBins fine = new ValueBins(51, List.of(-2.0, 3.0), 0.75);
        try (Scope scope = Scope.open()) {
            double[] targets = {-1.5, 0, 0.33, 1, 2.6};
            assertThat(fine.values(fine.histogram(Tensors.of(targets)).log()).toDoubles()).containsExactly(targets,
                    within(1e-3));
            double[] edges = fine.values(fine.histogram(Tensors.of(new double[]{-7, 3, 40})).log()).toDoubles();
            assertThat(edges[0]).isBetween(-2.0, -1.9);
            assertThat(edges[1]).isBetween(2.9, 3.0).isEqualTo(edges[2]);
        }
    }

    @Test
    void theGradientIsSoftmaxLessTheHistogram() {
        try (Scope scope = Scope.open()) {
            Tensor logits = Tensors.of(new double[]{0.3, -1, 2, 0, 0.5, 1, 1, -2, 0.1, 0}).view(2, 5).leaf();
            Tensor returns = Tensors.of(new double[]{-0.7, 0.2});
            FIVE.crossEntropy(logits, returns).orElseThrow().sum().backward();
            assertThat(logits.grad().toDoubles()).containsExactly(
                    logits.detach().softmax(1).sub(FIVE.histogram(returns)).toDoubles(), within(1e-12));
        }
    }

    /** Logits and a return through the code of the paper's appendix A, in float64 with PyTorch. */
    @Test
    void lossAndValueAreThoseOfThePapersCode() {
        try (Scope scope = Scope.open()) {
            Tensor logits = Tensors.of(new double[]{0.3, -1, 2, 0, 0.5, 1, 1, -2, 0.1, 0}).view(2, 5);
            assertThat(FIVE.crossEntropy(logits, Tensors.of(new double[]{-0.7, 0.2})).orElseThrow().toDoubles())
                    .containsExactly(new double[]{2.5679606678567186, 2.7264148543957516}, within(1e-9));
            assertThat(FIVE.values(logits).toDoubles())
                    .containsExactly(new double[]{0.04184743655664422, -0.2631042655884074}, within(1e-9));
        }
    }

    @Test
    void withoutBinsAValueIsTheNumberItself() {
        try (Scope scope = Scope.open()) {
            Tensor given = Tensors.of(new double[]{0.5, 7}).view(2, 1);
            assertThat(ValueBins.NONE.values(given).toDoubles()).containsExactly(0.5, 7);
            assertThat(ValueBins.NONE.crossEntropy(given, given.reshape(-1))).isEmpty();
        }
    }

    /** Its squared distance from the return does not count beside a cross-entropy. */
    @Test
    void errorsAreCrossEntropiesWhereThereAreSome() {
        try (Scope scope = Scope.open()) {
            Tensor one = Tensors.of(new double[]{1, 2});
            Tensor loss = Tensors.of(new double[]{0.4, 0.6});
            assertThat(new RolloutInputs.Critic(one, one, one.mul(2), Optional.empty()).error().toDoubles())
                    .containsExactly(1, 4);
            assertThat(new RolloutInputs.Critic(one, one, one.mul(2), Optional.of(loss)).error().toDoubles())
                    .containsExactly(0.4, 0.6);
            assertThatThrownBy(() -> new RolloutInputs.Critic(one, one, one, Optional.of(Tensors.of(new double[]{1}))))
                    .hasMessageContaining("cross-entropy");
        }
    }

    @Test
    void aRangeIsNeededWithBinsAndOnlyThen() {
        assertThatThrownBy(() -> new ValueBins(51, List.of(), 0.75)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("value_range").hasMessageContaining("two numbers");
        assertThatThrownBy(() -> new ValueBins(51, List.of(1.0, 0.0), 0.75)).hasMessageContaining("value_range");
        assertThatThrownBy(() -> new ValueBins(0, List.of(0.0, 1.0), 0.75)).hasMessageContaining("value_bins 51");
        assertThatThrownBy(() -> new ValueBins(1, List.of(0.0, 1.0), 0.75)).hasMessageContaining("at least 2");
    }
}
