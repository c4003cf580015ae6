package dev.hone.pipeline.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PipelineStageTest {
    @Test
    void theOrderMattersInListsAndTemplatesButNotInMaps() {
        assertThat(PipelineStage.same("{completion=text, label=mood}", "{label=mood, completion=text}")).isTrue();
        assertThat(PipelineStage.same("{completion=text, label=mood}", "{label=text, completion=mood}")).isFalse();
        assertThat(PipelineStage.same("[a, b]", "[b, a]")).isFalse();
        assertThat(PipelineStage.same("{{ f(x, a, b, y) }}", "{{ f(x, b, a, y) }}")).isFalse();
    }
}
