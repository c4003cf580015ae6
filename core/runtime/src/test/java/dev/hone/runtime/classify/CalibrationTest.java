package dev.hone.runtime.classify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import org.junit.jupiter.api.Test;

class CalibrationTest {
    @Test
    void theTemperatureMatchesConfidenceToAccuracy() {
        List<double[]> scores = Collections.nCopies(8, new double[]{6, 0});
        int[] classes = {0, 0, 0, 0, 0, 0, 1, 1};
        double[] shares = Calibration.probabilities(scores.getFirst(), Calibration.temperature(scores, classes));
        assertThat(shares[0]).isCloseTo(0.9 * 0.75 + 0.1 * 0.5, within(1e-4));
        assertThat(Calibration.error(Collections.nCopies(8, shares), classes)).isCloseTo(0.025, within(1e-4));
    }
}
