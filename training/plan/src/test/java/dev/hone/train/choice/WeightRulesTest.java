package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.objective.registry.Objectives;
import dev.hone.train.choice.SettingRules.ModelProfile;
import dev.hone.train.choice.SettingRules.Stacks;
import dev.hone.train.task.AnswerForm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WeightRulesTest {
    private static ModelProfile model(double billions, int gigabytes, int gpus) {
        return new ModelProfile((long) (billions * 1e9), 4096, Stacks.DECODER, billions * 2e9, gigabytes * 1e9, gpus,
                Math.max(1, gpus), false, true, 30, List.of(), OptionalDouble.of(0.02));
    }

    private static Map<String, Object> choose(String method, ModelProfile model, int rows, Map<String, Object> given) {
        RlhfStage stage = switch (method) {
            case "sft" -> new RlhfStage.Sft(rows);
            case "reward" -> new RlhfStage.RewardModel();
            default -> new RlhfStage.Policy(100, OptionalInt.empty(), false);
        };
        return SettingRules.choose(Objectives.find(method).orElseThrow(),
                SettingRulesTest.task(stage.supervision(), rows, AnswerForm.LONG), model, given, true,
                Optional.of(stage))
                .settings();
    }

    @ParameterizedTest
    @CsvSource({"0.35, 24, 1, lora, true", "8, 24, 1, lora, false", "7, 40, 2, lora, false", "14, 24, 1, qlora, false",
            "14, 24, 4, qlora, false"})
    void onlyTheStagesOfASmallPolicyMerge(double billions, int gigabytes, int gpus, String mode, boolean merges) {
        ModelProfile model = model(billions, gigabytes, gpus);
        for (String method : List.of("sft", "grpo")) {
            assertThat(choose(method, model, 2000, Map.of())).containsEntry("train_mode", mode)
                    .containsEntry("merge_adapter", merges).doesNotContainKey("sharding");
        }
        assertThat(choose("reward", model, 2000, Map.of())).containsEntry("train_mode", mode)
                .doesNotContainKeys("merge_adapter", "sharding");
    }

    @ParameterizedTest
    @CsvSource({"train_mode, qlora", "quantisation, nf4"})
    void aQuantisedStageOfAnySizeHandsOnItsAdapter(String key, String value) {
        assertThat(choose("sft", model(0.135, 16, 0), 2000, Map.of(key, value))).containsEntry("merge_adapter", false)
                .containsEntry("lora_r", 32);
    }

    @Test
    void enoughGpusTrainAllWeights() {
        assertThat(choose("sft", model(7, 40, 2), 112_000, Map.of())).containsEntry("train_mode", "lora");
        assertThat(choose("sft", model(7, 40, 16), 112_000, Map.of())).containsEntry("sharding", "zero3")
                .doesNotContainKeys("train_mode", "merge_adapter");
    }

    @Test
    void aLargeRewardModelTrainsAllLayersOnAGpu() {
        assertThat(choose("reward", model(1.7, 24, 1), 2000, Map.of())).doesNotContainKey(PairRules.TRAINED_LAYERS);
        assertThat(choose("reward", model(1.7, 24, 0), 2000, Map.of())).containsKey(PairRules.TRAINED_LAYERS);
        assertThat(choose("reward", model(0.35, 24, 1), 2000, Map.of())).containsKey(PairRules.TRAINED_LAYERS);
    }
}
