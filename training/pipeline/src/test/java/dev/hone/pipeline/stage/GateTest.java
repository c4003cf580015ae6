package dev.hone.pipeline.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.Notice;
import dev.hone.model.ModelException;
import dev.hone.train.offline.RewardQuality;
import org.junit.jupiter.api.Test;

class GateTest {
    private static final Map<String, Object> WITH_RATER = Map.of("fail_if_doubtful", false);

    private static Notice decide(int right, int pairs, Map<String, Object> settings) {
        return Gate.decide(
                new Gate().reader().bind(Section.of(settings, "test"),
                        Section.of(Map.of("reward_model", "scorer", "data", "pairs.jsonl"), "test")),
                RewardQuality.of(IntStream.range(0, pairs)
                        .mapToObj(i -> new RewardQuality.Pair(i < right ? 1 : -1, 0, 5, 5, Optional.empty()))
                        .toList()));
    }

    @Test
    void withARaterADoubtIsAWarning() {
        assertThat(decide(21, 38, WITH_RATER).line()).contains("warning", "55.3 %", "the comparison decides",
                "More ratings");
        assertThat(decide(30, 38, WITH_RATER).line()).startsWith("passed");
    }

    @Test
    void aClearFailureAGivenLimitAndARunWithoutARaterStop() {
        assertThatThrownBy(() -> decide(100, 200, WITH_RATER)).isInstanceOf(ModelException.class);
        assertThatThrownBy(() -> decide(21, 38, Map.of("fail_if_doubtful", false, "gate_accuracy", 0.6)))
                .isInstanceOf(ModelException.class);
        assertThatThrownBy(() -> decide(21, 38, Map.of())).hasMessageContaining("set gate_accuracy lower");
    }
}
