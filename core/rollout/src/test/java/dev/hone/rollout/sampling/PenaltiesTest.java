package dev.hone.rollout.sampling;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class PenaltiesTest {
    @Test
    void countsOnlyTheCompletion() {
        LogitsProcessor processor = new Penalties(0.5, 2, Map.of(3, 4.0)).with(LogitsProcessor.NONE);
        var written = new LogitsProcessor.Written(0, 0, new int[]{0}, new int[]{1, 2, 2}, Optional.empty());
        assertThat(processor.biased(new float[]{1, 1, 1, 1}, written)).containsExactly(1, -1.5f, -2, 5);
        assertThat(Penalties.NONE.with(LogitsProcessor.NONE)).isSameAs(LogitsProcessor.NONE);
    }
}
