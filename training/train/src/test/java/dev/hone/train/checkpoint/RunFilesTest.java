package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunFilesTest {
    @Test
    void aNameGivesItsStepBack() {
        assertThat(RunFiles.step(RunFiles.checkpoint(0))).hasValue(0);
        assertThat(RunFiles.step(RunFiles.checkpoint(123_456_789_012L))).hasValue(123_456_789_012L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"checkpoint-", "checkpoint-01", "checkpoint--1", "checkpoint-1a", "checkpoint-٣",
            "Checkpoint-1",
            "checkpoint-9999999999999999999", "checkpoint-1.tmp-x", "checkpoint-1 "})
    void anyOtherNameHasNone(String name) {
        assertThat(RunFiles.step(name)).isEmpty();
        assertThat(RunFiles.aside(name)).isFalse();
        assertThat(RunFiles.formerly(name)).isEmpty();
    }

    @Test
    void foldersAsideAreKnownAgain() {
        Path checkpoint = Path.of("run", "checkpoint-7");
        String temporary = RunFiles.temporary(checkpoint).getFileName().toString();
        String old = RunFiles.old(checkpoint).getFileName().toString();
        assertThat(temporary).startsWith("checkpoint-7.tmp-");
        assertThat(RunFiles.aside(temporary)).isTrue();
        assertThat(RunFiles.aside(old)).isTrue();
        assertThat(RunFiles.formerly(temporary)).isEmpty();
        assertThat(RunFiles.formerly(old)).hasValue("checkpoint-7");
        assertThat(RunFiles.step(temporary)).isEmpty();
    }
}
