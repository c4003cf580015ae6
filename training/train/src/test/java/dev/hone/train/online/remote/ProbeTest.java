package dev.hone.train.online.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProbeTest {
    @Test
    void theModeOfLogProbsIsNotCheckedAtACertainOrAHopelessToken() {
        assertThat(new Probe.Scores(new float[4], new float[]{0, -9, -0.9f, 0}).uncertain()).isEqualTo(3);
    }
}
