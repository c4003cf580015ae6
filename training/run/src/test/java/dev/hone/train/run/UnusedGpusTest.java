package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class UnusedGpusTest {
    @Test
    void onlyARunThatLeavesTheChoiceToHoneGetsTheNote() {
        assertThat(UnusedGpus.note(Map.of("device", "auto"), 1, 8).orElseThrow()).contains("1 of 8 GPUs",
                "--devices all");
        assertThat(UnusedGpus.note(Map.of("device", "auto"), 8, 8)).isEmpty();
        assertThat(UnusedGpus.note(Map.of("device", "cuda:3"), 1, 8)).isEmpty();
        assertThat(UnusedGpus.note(Map.of("device", "cpu"), 1, 8)).isEmpty();
    }
}
