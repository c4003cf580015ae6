package dev.hone.train.classes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import org.junit.jupiter.api.Test;

class ClassResultsTest {
    @Test
    void theTemperatureMatchesConfidenceToAccuracy() {
        ClassResults raw = new ClassResults(ClassifierSpec.NONE, Collections.nCopies(8, new double[]{6, 0}),
                Stream.of(0, 0, 0, 0, 0, 0, 1, 1).map(List::of).toList());
        ClassResults calibrated = raw.scaled(raw.temperature());
        assertThat(calibrated.confidence(0)).isCloseTo(0.9 * 0.75 + 0.1 * 0.5, within(1e-4));
        assertThat(calibrated.calibrationError()).isCloseTo(0.025, within(1e-4));
    }
}
