package dev.hone.train.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.reward.registry.RewardRules;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

class RewardSettingsTest {
    private static RewardSettings rewards(List<Double> weights) {
        return ConfigReader.record(RewardSettings.class, Map.of("reward_model", "m", "reward",
                List.of("think_format:2", "length(target=9)"), "reward_weights", weights));
    }

    @Test
    void weightsBelongToTheModelAndTheRewardsInTheirOrder() {
        assertThat(rewards(List.of(0.5, 3.0, 0.1)).chosen())
                .extracting(RewardRules.Chosen::name, RewardRules.Chosen::weight)
                .containsExactly(Tuple.tuple("model", 0.5), Tuple.tuple("think_format", 6.0),
                        Tuple.tuple("length", 0.1));
        assertThat(rewards(List.of()).chosen()).extracting(RewardRules.Chosen::weight).containsExactly(1.0, 2.0, 1.0);
    }

    @Test
    void thereIsAWeightForEach() {
        assertThatThrownBy(() -> rewards(List.of(1.0, 2.0)).chosen()).isInstanceOf(ConfigException.class)
                .hasMessageContaining("reward_weights: found [1, 2], expected one number for each of the 3 rewards");
    }
}
