package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.task.AnswerForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OnlineRulesTest {
    private static final Optional<RlhfStage> STAGE = Optional.of(new RlhfStage.Policy(40, OptionalInt.empty(), false));

    private static Map<String, Object> choose(int prompts, int gpus, Optional<RlhfStage> stage, Map<String, ?> flags) {
        Map<String, Object> given = new HashMap<>(flags);
        given.put("eval_data", "held-out");
        SettingRules.ModelProfile model = new SettingRules.ModelProfile((long) 494e6, 896, SettingRules.Stacks.DECODER,
                1e9, 24e9, gpus, Math.max(1, gpus), false, true, 24, List.of(), OptionalDouble.of(0.02));
        return SettingRules.choose(Objectives.find("grpo").orElseThrow(),
                SettingRulesTest.task(Supervision.REWARD, prompts, AnswerForm.LONG), model, given, true, stage)
                .settings();
    }

    @ParameterizedTest
    @CsvSource({"60000, 0, 72, 128, 3750", "60000, 1, 500, 128, 3750", "60000, 8, 500, 960, 500",
            "400, 1, 100, 32, 100",
            "40, 0, 72, 32, 24"})
    void theLengthFollowsDataDevicesAndBudget(int prompts, int gpus, int steps, int completions, int withBudget) {
        assertThat(choose(prompts, gpus, STAGE, Map.of())).containsEntry("max_steps", steps)
                .containsEntry("per_device_train_batch_size", completions);
        assertThat(choose(prompts, gpus, STAGE, Map.of("time_budget", "1d"))).containsEntry("max_steps", withBudget);
    }

    @Test
    void onlyALongStageEndsOnAPlateauAndReturnsToItsBestState() {
        assertThat(choose(300, 0, STAGE, Map.of()))
                .containsAllEntriesOf(
                        Map.of("validation_prompts", 64, "eval_steps", 72, "load_best_model_at_end", false))
                .doesNotContainKeys("kl_discount", "early_stopping_patience");
        assertThat(choose(300, 0, STAGE, Map.of("early_stopping_patience", 2))).containsEntry("eval_steps", 12);
        assertThat(choose(300, 0, STAGE, Map.of("load_best_model_at_end", true))).containsEntry("eval_steps", 12);
        assertThat(choose(60000, 1, STAGE, Map.of())).containsAllEntriesOf(Map.of("eval_steps", 25, "kl_discount", 0.15,
                "early_stopping_patience", 3, "load_best_model_at_end", true));
        assertThat(choose(60000, 1, STAGE, Map.of("validation_prompts", 20)))
                .doesNotContainKey("early_stopping_patience");
    }

    @ParameterizedTest
    @CsvSource({"max_steps, 100", "num_train_epochs, 2", "cost_model, costs"})
    void aGivenLengthOrALimitOnCostsKeepsTheLastState(String key, String value) {
        assertThat(choose(300, 0, STAGE, Map.of(key, value))).containsEntry("load_best_model_at_end", false)
                .doesNotContainKeys("validation_prompts", "early_stopping_patience");
    }

    @Test
    void aStageStaysNearerAndTrainsOnTheBestAndWorstSamples() {
        assertThat(choose(300, 0, Optional.empty(), Map.of("reward_model", "judge"))).containsEntry("beta", 0.05)
                .doesNotContainKey("trained_generations");
        assertThat(choose(300, 0, STAGE, Map.of())).containsEntry("beta", 0.6).containsEntry("beta_entropy", 0.325)
                .containsEntry("trained_generations", 4);
        assertThat(choose(300, 1, STAGE, Map.of())).doesNotContainKey("trained_generations");
        assertThat(choose(300, 0, STAGE, Map.of("num_generations", 4))).doesNotContainKey("trained_generations");
        assertThat(choose(300, 0, STAGE, Map.of("beta", 0.2))).doesNotContainKey("beta_entropy");
    }

    @Test
    void aSingleRunOnACpuIsShort() {
        assertThat(choose(500, 0, Optional.empty(), Map.of("reward", "numeric_match"))).containsEntry("max_steps", 48);
        assertThat(choose(500, 0, Optional.empty(), Map.of("reward_model", "judge"))).containsEntry("max_steps", 36);
    }

    @Test
    void aRaterGetsNoMoreCompletionsThanAllowedAndCountsAsLearned() {
        assertThat(choose(5000, 1, Optional.of(new RlhfStage.Policy(40, OptionalInt.of(600), true)),
                Map.of("time_budget", "1d", "per_device_train_batch_size", 16))).containsEntry("max_steps", 37)
                .containsKeys("beta", "rehearsal_rows");
    }
}
