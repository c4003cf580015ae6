package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.bytedeco.javacpp.Loader;
import org.bytedeco.pytorch.global.torch;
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

    /** JavaCPP makes this call at the first use of each class. It returns the file that it has looked at. */
    @Test
    void aStartedEngineLeavesTheCacheOfLibrariesAlone() {
        Engine.start();
        assertThat(Loader.load(torch.class)).isNull();
    }

    @Test
    void noThreadsAreRefused() {
        assertThatThrownBy(() -> Engine.threads(0)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 1");
    }
}
