package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class RunningMeanStdTest {
    @Test
    void batchesAddUpToOne() {
        RunningMeanStd parts = RunningMeanStd.NONE.plus(1, 2).plus().plus(10, -4, 3);
        assertThat(parts).isEqualTo(RunningMeanStd.NONE.plus(1, 2, 10, -4, 3));
        assertThat(parts.mean()).isCloseTo(2.4, within(1e-12));
        assertThat(parts.standardDeviation()).isCloseTo(5.029910, within(1e-6));
    }

    @Test
    void farFromZeroNothingIsLost() {
        assertThat(RunningMeanStd.NONE.plus(1e9 + 1, 1e9 + 2, 1e9 + 3).standardDeviation()).isCloseTo(1, within(1e-6));
    }

    @Test
    void whatHasNoSpreadIsDividedByOne() {
        assertThat(RunningMeanStd.NONE.plus(5).divisor()).isEqualTo(1);
        assertThat(RunningMeanStd.NONE.plus(5, 5).divisor()).isEqualTo(1);
        assertThat(RunningMeanStd.NONE.plus(0, 2).divisor()).isCloseTo(Math.sqrt(2), within(1e-12));
    }
}
