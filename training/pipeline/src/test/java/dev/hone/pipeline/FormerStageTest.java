package dev.hone.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FormerStageTest {
    @Test
    void theOrderMattersInListsAndTemplatesButNotInMaps() {
        assertThat(FormerStage.same("{completion=text, label=mood}", "{label=mood, completion=text}")).isTrue();
        assertThat(FormerStage.same("{completion=text, label=mood}", "{label=text, completion=mood}")).isFalse();
        assertThat(FormerStage.same("[a, b]", "[b, a]")).isFalse();
        assertThat(FormerStage.same("{{ f(x, a, b, y) }}", "{{ f(x, b, a, y) }}")).isFalse();
    }
}
