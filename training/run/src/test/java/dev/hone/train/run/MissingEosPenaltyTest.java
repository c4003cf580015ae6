package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.rollout.StopReason;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class MissingEosPenaltyTest {
    @TempDir
    Path folder;

    @Test
    void everyOnlineMethodHasTheSettingAndNoneUsesItByDefault() {
        for (Objectives.Entry method : Objectives.online()) {
            Map<String, Object> values = new HashMap<>(Map.of("model", "m", "data", List.of("d"), "out", "o"));
            assertThat(OnlinePlan.penalty(Methods.settings(method.name(), values)).score(1, false)).isEqualTo(1);
            values.put("missing_eos_penalty", 3);
            assertThat(OnlinePlan.penalty(Methods.settings(method.name(), values)).score(1, false)).as(method.name())
                    .isEqualTo(-2);
        }
    }

    private Map<String, List<Float>> weights(String line, String out, RewardFunction reward, String... more) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        String method = words.removeFirst();
        words.addAll(List.of("--max_steps", "2", "--learning_rate", "1e-2", "--verdict", "false", "--stop_strings",
                "e"));
        words.addAll(List.of(more));
        runs.run(method, () -> false, reward, runs.words(out, runs.prompts(), words.toArray(String[]::new)));
        return SftJobTest.weights(folder.resolve(out));
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo --num_generations 4", "raft --num_generations 4 --acceptance_ratio 0.25",
            "a2po --num_value_samples 8", "sdpo --num_generations 4"})
    void thePenaltyEqualsAnOtherwiseLowerReward(String line) {
        RewardFunction length = input -> Score.of(input.completionIds().length);
        RewardFunction lowered = input -> Score
                .of(input.completionIds().length - (input.stop() == StopReason.LENGTH ? 5.5 : 0));
        assertThat(weights(line, "penalty", length, "--missing_eos_penalty", "5.5"))
                .isEqualTo(weights(line, "lowered", lowered)).isNotEqualTo(weights(line, "plain", length));
    }
}
