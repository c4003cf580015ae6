package dev.hone.train.classes;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import org.junit.jupiter.api.Test;

/** Heads on simulated features. */
class FittedHeadTest {
    private static final int ROWS = 120;

    /** Feature k is raised by a signal for label k. All rows share a large offset and one loud direction. */
    private static FittedHead fit(IntFunction<List<Integer>> truth, IntFunction<List<Integer>> given, double signal,
            int width, boolean several) {
        Random random = new Random(3);
        List<float[]> features = IntStream.range(0, ROWS).mapToObj(row -> {
            float[] values = new float[width];
            for (int i = 0; i < width; i++) {
                values[i] = (float) (20 + random.nextGaussian() * (i == width - 1 ? 10 : 1)
                        + (truth.apply(row).contains(i) ? signal : 0));
            }
            return values;
        }).toList();
        return FittedHead.of(new FittedHead.Rows(features, IntStream.range(0, ROWS).mapToObj(given).toList(),
                IntStream.range(0, ROWS).map(row -> row % FittedHead.FOLDS).toArray(), 3,
                ClassifierSpec.NONE.withSeveralLabels(several), true), true);
    }

    @Test
    void findsTheClassesAndThePlantedWrongLabels() {
        FittedHead head = fit(row -> List.of(row % 3), row -> List.of(row == 7 || row == 50 ? 0 : row % 3), 8, 16,
                false);
        ClassResults validated = head.validated().orElseThrow();
        assertThat(validated.accuracy()).isEqualTo(118.0 / ROWS);
        assertThat(ClassReport.suspects(validated)).containsExactlyInAnyOrder(7, 50);
    }

    @Test
    void crossValidationShowsChanceOnNoiseThatTheHeadLearnsByHeart() {
        FittedHead head = fit(_ -> List.of(), row -> List.of(row % 3), 0, 200, false);
        assertThat(head.fitted().accuracy()).isGreaterThan(0.7);
        assertThat(head.validated().orElseThrow().accuracy()).isLessThan(0.45);
        assertThat(ClassReport.suspects(head.validated().orElseThrow())).isEmpty();
    }

    @Test
    void fitsSeveralLabels() {
        IntFunction<List<Integer>> bits = row -> IntStream.range(0, 3).filter(k -> (row >> k & 1) == 1).boxed()
                .toList();
        assertThat(fit(bits, bits, 8, 16, true).validated().orElseThrow().microF1()).isGreaterThan(0.98);
    }
}
