package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class EngineTest {
    @Test
    void moreThreadsThanProcessorsAreNotStarted() {
        int before = Engine.threads();
        try {
            Engine.threads(100_000);
            assertThat(Engine.threads()).isBetween(1, Math.max(2, Machine.here().processors()));
        } finally {
            Engine.threads(before);
        }
    }

    @Test
    void noThreadsAreRefused() {
        assertThatThrownBy(() -> Engine.threads(0)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 1");
    }
}
