package dev.hone.start;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StartTest {
    @Test
    void readsTheMajorVersionOfEveryJava() {
        assertThat(Start.major("1.8")).isEqualTo(8);
        assertThat(Start.major("17")).isEqualTo(17);
        assertThat(Start.major("25")).isEqualTo(25);
    }

    @Test
    void anOlderJavaLearnsWhichOneIsNeeded() {
        assertThat(Start.tooOld("17", "/opt/jdk-17")).contains("Java 17 (/opt/jdk-17)", "Java 25 or newer");
    }
}
