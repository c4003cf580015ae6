package dev.hone.reward;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReferencesTest {
    @ParameterizedTest
    @ValueSource(strings = {"exact_match", "numeric_match", "words(fact=answer)", "field_match"})
    void aBlankCellIsNoReference(String rule) {
        for (String blank : List.of("", " ")) {
            assertThat(Rule.of(rule).score(RewardInput.text("Which shelf?", "", Map.of("answer", blank))))
                    .isEqualTo(References.missing("answer"));
        }
    }
}
