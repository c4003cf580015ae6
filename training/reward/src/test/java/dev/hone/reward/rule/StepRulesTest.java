package dev.hone.reward.rule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.Test;

class StepRulesTest {
    @Test
    void tagsCountOnceEach() {
        assertThat(Rule.score("tag_count", "<think>\na\n</think>\n<answer>\nb\n</answer>")).isEqualTo(1);
        assertThat(Rule.score("tag_count", "<think>\na\n</think>\nb")).isEqualTo(0.5);
        assertThat(Rule.score("tag_count", "<think>\n<think>\na\n</think>\n<answer>\nb\n</answer>")).isEqualTo(0.75);
        assertThat(Rule.score("tag_count", "<think>a</think><answer>b</answer>")).isZero();
    }

    @Test
    void stepsCountUpToTheWantedNumber() {
        assertThat(Rule.score("reasoning_steps", "First, add. Next, halve.")).isEqualTo(2 / 3.0);
        assertThat(Rule.score("reasoning_steps", "1. a\n- b\n* c\nStep 4: d")).isEqualTo(1);
        assertThat(Rule.score("reasoning_steps(steps=4)", "Finally, 2.")).isEqualTo(0.25);
    }
}
