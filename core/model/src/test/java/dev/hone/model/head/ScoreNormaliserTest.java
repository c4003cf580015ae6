package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import org.junit.jupiter.api.Test;

class ScoreNormaliserTest {
    private static List<double[]> scores() {
        Random random = new Random(2);
        return IntStream.range(0, 50)
                .mapToObj(i -> new double[]{1e4 + random.nextGaussian(), -3 + 5 * random.nextGaussian()}).toList();
    }

    @Test
    void eachLabelHasItsOwnMeanAndDeviation() {
        ScoreNormaliser normaliser = ScoreNormaliser
                .of(List.of(new double[]{1, -2}, new double[]{2, 0}, new double[]{6, 2}));
        assertThat(normaliser.count()).isEqualTo(3);
        assertThat(normaliser.means()).containsExactly(3.0, 0.0);
        assertThat(normaliser.deviations().get(0)).isCloseTo(Math.sqrt(7), within(1e-12));
        assertThat(normaliser.deviations().get(1)).isCloseTo(2, within(1e-12));
    }

    @Test
    void normalisedScoresHaveMeanZeroAndDeviationOne() {
        ScoreNormaliser normaliser = ScoreNormaliser.of(scores());
        for (int label = 0; label < 2; label++) {
            int which = label;
            double[] normalised = scores().stream().mapToDouble(row -> normaliser.apply(row)[which]).toArray();
            double squares = java.util.Arrays.stream(normalised).map(x -> x * x).sum();
            assertThat(java.util.Arrays.stream(normalised).sum()).isCloseTo(0, within(1e-8));
            assertThat(squares / 49).isCloseTo(1, within(1e-9));
        }
    }

    @Test
    void whatHasNoSpreadIsOnlyCentred() {
        assertThat(ScoreNormaliser.empty(1).apply(new double[]{3})).containsExactly(3);
        assertThat(ScoreNormaliser.of(List.of(new double[]{2})).apply(new double[]{3}))
                .containsExactly(1);
    }

    @Test
    void refusesWhatIsNoNumber() {
        assertThatThrownBy(() -> ScoreNormaliser.of(List.of(new double[]{Double.NaN})))
                .hasMessageContaining("means [NaN]");
        assertThatThrownBy(() -> new ScoreNormaliser(3, List.of(0.0), List.of(-1.0)))
                .hasMessageContaining("deviation of at least 0");
    }
}
