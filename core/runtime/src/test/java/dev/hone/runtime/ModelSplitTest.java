package dev.hone.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;

class ModelSplitTest {
    private static final ModelSplit<String> ONE = ModelSplit.of("old", ModelVersion.of("chat", "1"));

    private static ModelSplit<String> split(String version, double share) {
        return ONE.withCandidate("new", ModelVersion.of("chat", version), share);
    }

    private static Set<Integer> candidates(ModelSplit<String> split) {
        return IntStream.range(0, 5000).filter(key -> split.choose("user-" + key).model().equals("new")).boxed()
                .collect(Collectors.toSet());
    }

    @Test
    void aKeyKeepsItsSideAndAHigherShareOnlyAddsKeys() {
        Set<Integer> tenth = candidates(split("2", 0.1));
        assertThat(tenth).hasSizeBetween(430, 570).isEqualTo(candidates(split("2", 0.1).map(ModelSplit.Side::model)));
        assertThat(candidates(split("2", 0.5))).hasSizeBetween(2380, 2620).containsAll(tenth);
        assertThat(candidates(split("3", 0.1))).filteredOn(tenth::contains).hasSizeLessThan(100);
        assertThat(candidates(split("2", 0))).isEmpty();
        assertThat(candidates(split("2", 1))).hasSize(5000);
    }

    @Test
    void requestsWithoutAKeyAreDrawn() {
        ModelSplit<String> split = split("2", 0.25);
        assertThat(IntStream.range(0, 20_000).filter(i -> split.choose(i % 2 == 0 ? null : " ").model().equals("new"))
                .count()).isBetween(4500L, 5500L);
        assertThat(ONE.choose().model()).isEqualTo("old");
    }

    @Test
    void aCandidateNeedsAnotherVersionAndAShare() {
        assertThatThrownBy(() -> split("1", 0.5)).hasMessageContaining("another version than 1");
        assertThatThrownBy(() -> split("2", 10)).hasMessageContaining("from 0 to 1");
        assertThatThrownBy(() -> ONE.withCandidate("new", ModelVersion.of("other", "2"), 0.5))
                .hasMessageContaining("expected the name chat");
    }
}
