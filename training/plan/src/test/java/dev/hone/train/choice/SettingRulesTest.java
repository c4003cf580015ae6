package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.train.choice.SettingRules.ModelProfile;
import dev.hone.train.choice.SettingRules.Stacks;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SettingRulesTest {
    private static final ModelProfile SMALL = model(135e6, 576, 16, OptionalDouble.of(0.19));

    private static ModelProfile model(double parameters, int width, long gigabytes) {
        return model(parameters, width, gigabytes, OptionalDouble.of(0.02));
    }

    static ModelProfile model(double parameters, int width, long gigabytes, OptionalDouble scale) {
        return new ModelProfile((long) parameters, width, Stacks.DECODER, 2 * parameters,
                (double) (gigabytes << 30), 1, 1,
                false, true, 1, List.of(), scale);
    }

    private static Map<String, Object> choose(ModelProfile model, int rows, AnswerForm answers,
            Map<String, Object> given) {
        return SettingRules.choose(task(Supervision.DEMONSTRATIONS, rows, answers), model, given, true).settings();
    }

    static Task task(Supervision supervision, int rows, AnswerForm answers) {
        return new Task(supervision, Optional.empty(), answers, Optional.empty(), answers == AnswerForm.SHORT, rows,
                rows, List.of(), Optional.empty());
    }

    @Test
    void factsAreRepeatedAndNeverHeldOut() {
        assertThat(choose(SMALL, 400, AnswerForm.SHORT, Map.of())).containsEntry("num_train_epochs", 12)
                .containsEntry("rehearsal_rows", 1).doesNotContainKeys("eval_split", "update_share");
        assertThat(choose(SMALL, 400, AnswerForm.LONG, Map.of())).containsEntry("num_train_epochs", 2)
                .containsEntry("eval_split", 80);
    }

    @Test
    void aRewardModelOnADecoderTrainsItsUpperThird() {
        assertThat(forRewardModel(Stacks.DECODER, Map.of())).containsEntry("rows_per_prompt", 4)
                .containsEntry("lora_layers_to_transform", List.of(8, 9, 10, 11));
        for (Map<String, Object> given : List.<Map<String, Object>>of(Map.of("train_mode", "full"),
                Map.of("lora_target_modules", List.of("all-linear")))) {
            assertThat(forRewardModel(Stacks.DECODER, given)).doesNotContainKey("lora_layers_to_transform");
        }
        assertThat(forRewardModel(Stacks.ENCODER_DECODER, Map.of())).doesNotContainKeys("rows_per_prompt",
                "lora_layers_to_transform");
    }

    private static Map<String, Object> forRewardModel(Stacks stacks, Map<String, Object> given) {
        ModelProfile model = new ModelProfile((long) 1e8, 512, stacks, 4e8, 16e9, 0, 1, false, true, 12,
                List.of(),
                OptionalDouble.empty());
        return SettingRules.choose(Objectives.find("reward").orElseThrow(),
                task(Supervision.PAIRS, 500, AnswerForm.LONG), model, given, true, Optional.empty()).settings();
    }

    @Test
    void dataWithRefusalsRehearsesEverydayRequests() {
        List<Sample> rows = Stream.of("I cannot help with that.", "Like this.")
                .map(answer -> new Sample(Passage.user("How?"), List.of(Passage.assistant(answer)), Map.of())).toList();
        Task task = new Task(Supervision.DEMONSTRATIONS, Optional.empty(), AnswerForm.LONG, Optional.empty(), false,
                400, 400, rows, Optional.empty());

        assertThat(SettingRules.choose(task, SMALL, Map.of(), true).settings()).containsEntry("rehearsal_rows", 4)
                .containsEntry("rehearsal_coef", 1.0).containsEntry("rehearsal_requests", true);
        assertThat(SettingRules.choose(task, SMALL, Map.of("rehearsal_rows", 0), true).settings())
                .doesNotContainKeys("rehearsal_coef", "rehearsal_requests");
    }

    @Test
    void aSpecialistAndAToyModelRehearseNothing() {
        assertThat(choose(SMALL, 200, AnswerForm.STRUCTURED, Map.of())).doesNotContainKey("rehearsal_rows");
        assertThat(choose(model(1e6, 64, 16), 200, AnswerForm.LONG, Map.of())).doesNotContainKey("rehearsal_rows");
    }

    @Test
    void aSmallModelSeesCallsMoreOften() {
        assertThat(choose(SMALL, 200, AnswerForm.STRUCTURED, Map.of())).containsEntry("num_train_epochs", 8);
        assertThat(choose(SMALL, 574, AnswerForm.STRUCTURED, Map.of())).containsEntry("num_train_epochs", 3)
                .containsEntry("eval_split", 100).containsEntry("eval_steps", 0.5);
        assertThat(choose(model(1.7e9, 2048, 24), 125, AnswerForm.STRUCTURED, Map.of()))
                .containsEntry("num_train_epochs", 2);
    }

    @Test
    void theMemoryDecidesWhichWeightsTrain() {
        assertThat(choose(model(7e9, 4096, 200), 60_000, AnswerForm.LONG, Map.of())).doesNotContainKey("train_mode");
        assertThat(choose(model(7e9, 4096, 24), 60_000, AnswerForm.LONG, Map.of())).containsEntry("train_mode", "lora");
        assertThat(choose(model(7e9, 4096, 12), 60, AnswerForm.SHORT, Map.of())).containsEntry("train_mode", "qlora")
                .containsEntry("merge_adapter", true).containsEntry("learning_rate", 2e-4);
    }

    @Test
    void theUsersSettingsKeepTheirMeaning() {
        assertThat(
                choose(SMALL, 200, AnswerForm.LONG, Map.of("learning_rate", 1e-5, "max_steps", 50, "eval_data", "a")))
                .containsEntry("train_mode", "lora")
                .doesNotContainKeys("learning_rate", "num_train_epochs", "eval_split");
        assertThat(choose(SMALL, 200, AnswerForm.LONG, Map.of("train_mode", "lora")))
                .doesNotContainKey("merge_adapter");
        assertThat(choose(SMALL, 200, AnswerForm.LONG, Map.of("optim", "sgd"))).doesNotContainKey("learning_rate");
    }

    @Test
    void aStepHasWholeGroupsAndALearnedRewardHasAPenalty() {
        assertThat(SettingRules.choose(task(Supervision.REWARD, 500, AnswerForm.LONG), SMALL,
                Map.of("num_generations", 6, "reward_model", "judge"), true).settings())
                .containsEntry("per_device_train_batch_size", 36)
                .containsKey("beta");
    }

    @Test
    void onlyALearnedRewardGetsAnOutlierPenalty() {
        Task task = task(Supervision.REWARD, 500, AnswerForm.LONG);

        assertThat(SettingRules.choose(task, SMALL, Map.of("reward", "numeric_match"), true).settings())
                .containsEntry("stop_on_collapse", true)
                .doesNotContainKey("outlier_penalty");
        assertThat(SettingRules.choose(task, SMALL, Map.of("reward_model", "judge"), true).settings())
                .containsEntry("stop_on_collapse", true)
                .containsKeys("rehearsal_rows", "outlier_penalty");
    }

    @Test
    void pairsTeachAPolicyToImitateAndHardenARewardModel() {
        Task task = task(Supervision.PAIRS, 1000, AnswerForm.SHORT);

        assertThat(SettingRules.choose(task, SMALL, Map.of(), true).settings()).containsEntry("imitation_share", "auto")
                .doesNotContainKey("spoiled_pairs");
        assertThat(SettingRules
                .choose(Objectives.find("reward").orElseThrow(), task, SMALL, Map.of(), true, Optional.empty())
                .settings())
                .containsEntry("spoiled_pairs", 0.5).doesNotContainKey("similar_prompt_pairs")
                .containsEntry("learning_rate", 7.5e-4)
                .doesNotContainKey("imitation_share");
    }

    @ParameterizedTest
    @CsvSource({"DEMONSTRATIONS, SHORT, 1.5e-3", "DEMONSTRATIONS, STRUCTURED, 1.5e-3", "DEMONSTRATIONS, LONG, 3e-4",
            "PAIRS, LONG, 3e-4", "REWARD, LONG, 5.3e-4", "TEACHER, LONG, 3.8e-4"})
    void theRateOfLoraFollowsTheWeightsAndNotTheirNumber(Supervision supervision, AnswerForm answers, double measured) {
        Task task = task(supervision, 100, answers);
        SettingRules.Chosen small = SettingRules.choose(task, SMALL, Map.of(), true);
        assertThat(small.settings()).containsEntry("learning_rate", measured);
        assertThat(small.notices()).isEmpty();
        for (ModelProfile other : List.of(model(350e6, 1024, 24, OptionalDouble.of(0.019)),
                model(6e8, 1024, 24, OptionalDouble.of(0.019)))) {
            assertThat((Double) SettingRules.choose(task, other, Map.of(), true).settings().get("learning_rate"))
                    .isCloseTo(measured / 6.3, withinPercentage(3));
        }
    }

    @Test
    void aLargeModelGetsThePublishedRateForAllWeights() {
        assertThat(choose(model(8e9, 4096, 400), 60, AnswerForm.SHORT, Map.of("train_mode", "full")))
                .containsEntry("learning_rate", 5e-6);
    }

    @ParameterizedTest
    @EnumSource(names = {"DEMONSTRATIONS", "PAIRS", "REWARD"})
    void aRunSaysIfItsChosenRateIsExtrapolated(Supervision supervision) {
        Task task = task(supervision, 100, AnswerForm.LONG);
        ModelProfile large = model(8e9, 4096, 24);
        assertThat(SettingRules.choose(task, large, Map.of(), true).notices()).singleElement().asString()
                .contains("learning_rate is extrapolated");
        assertThat(SettingRules.choose(task, large, Map.of("learning_rate", 1e-4), true).notices()).isEmpty();
    }

    @Test
    void aPlanWithoutWeightsSaysThatItAssumesTheirSize() {
        assertThat(SettingRules.choose(task(Supervision.PAIRS, 100, AnswerForm.LONG),
                model(8e9, 4096, 24, OptionalDouble.empty()), Map.of(), true).notices()).singleElement().asString()
                .contains("assumes weights of the usual size");
    }

    @ParameterizedTest
    @EnumSource(Supervision.class)
    void examplesOfEveryKindAreHeldOutAndNotRepeatedLikeFacts(Supervision supervision) {
        Task task = new Task(supervision, Optional.empty(), AnswerForm.SHORT, Optional.empty(), false, 200, 200,
                List.of(), Optional.empty());
        Map<String, Object> chosen = SettingRules.choose(task, SMALL, Map.of(), true).settings();
        assertThat(chosen).containsEntry("eval_split", 40);
        assertThat(SettingRules.choose(task, SMALL, Map.of(), false).settings()).containsEntry("eval_split", 10);
        assertThat((int) chosen.getOrDefault("num_train_epochs", 1))
                .isLessThanOrEqualTo(supervision == Supervision.CLASSES ? 6 : 3);
        assertThat(chosen.containsKey("uld_use_hybrid_loss")).isEqualTo(supervision == Supervision.FOREIGN_TEACHER);
    }

    @Test
    void mergingEightBillionParametersFitsAHostWith16Gigabytes() {
        ParameterCount count = ParameterCount.of(HubConfig.parse("""
                {"model_type": "llama", "vocab_size": 128256, "hidden_size": 4096, "intermediate_size": 14336,
                 "num_hidden_layers": 32, "num_attention_heads": 32, "num_key_value_heads": 8}"""));
        assertThat(count.parameters()).isGreaterThan((long) 8e9);
        assertThat(SettingChoice.mergingBytes(count)).isBetween(4e9, 12e9);
    }

    @Test
    void weightsAreNotRoundedOnlyBecauseTheHostCannotMergeThem() {
        SettingRules.Chosen chosen = SettingRules.choose(task(Supervision.DEMONSTRATIONS, 200, AnswerForm.LONG),
                new ModelProfile((long) 8e9, 4096, Stacks.DECODER, 16e9, 80e9, 1, 1, false, false, 1, List.of(),
                        OptionalDouble.of(0.02)),
                Map.of(),
                true);
        assertThat(chosen.settings()).containsEntry("train_mode", "lora").doesNotContainKey("merge_adapter");
        assertThat(chosen.notices().getFirst().text()).contains("hone merge");
    }

    @Test
    void severalGpusShareTheWeightsAndEqualPartsOfAStep() {
        ModelProfile three = new ModelProfile((long) 14e9, 5120, Stacks.DECODER, 28e9, 24e9, 3, 3, false, true, 1,
                List.of(),
                OptionalDouble.of(0.02));
        assertThat(choose(three, 200, AnswerForm.LONG, Map.of())).containsEntry("train_mode", "lora")
                .containsEntry("sharding", "zero3").containsEntry("per_device_train_batch_size", 9)
                .containsEntry("rehearsal_rows", 3);
    }

    @ParameterizedTest
    @CsvSource({"385, 77, '', only", "1500, 150, '', only", "1540, 77, '', only", "1540, 20, '', first",
            "1540, 20, target_accuracy, only", "385, 77, max_steps, first"})
    void anEncoderStaysFrozenOnFewRows(int rows, int classes, String given, String headFit) {
        ClassColumns columns = new ClassColumns("", "text", "label", false);
        List<Sample> samples = IntStream.range(0, rows)
                .mapToObj(row -> new Sample(new Passage.Plain(""), List.of(new Passage.Plain("t" + row)), Map.of(),
                        Map.of("label", "c" + row % classes), Origin.NOWHERE))
                .toList();
        Task task = new Task(Supervision.CLASSES, Optional.of(columns), AnswerForm.LABELS, Optional.empty(), false,
                rows, rows, List.of(),
                Optional.of(new ClassNames(columns, samples, List.of(), false)));
        Map<String, Object> chosen = SettingRules
                .choose(task,
                        new ModelProfile((long) 22e6, 384, Stacks.ENCODER, 9e7, 8e9, 0, 1, false, true, 1,
                                List.of(),
                                OptionalDouble.of(0.02)),
                        given.isEmpty() ? Map.of() : Map.of(given, 1), true)
                .settings();
        assertThat(chosen).containsEntry("head_fit", headFit);
        assertThat(chosen.containsKey("eval_split")).isEqualTo(headFit.equals("first"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http(url=http://localhost/score, learned=true) | true
            http(url=http://localhost/score)               | false
            implicit(path=tuned, reference=base)           | true
            model(scorer):0.5, numeric_match               | true
            regex(pattern="model(s)")                      | false
            """)
    void everyLearnedRewardGetsTheProtectionsOfARewardModel(String reward, boolean learned) {
        Task task = task(Supervision.REWARD, 500, AnswerForm.LONG);
        assertThat(SettingRules.choose(task, SMALL, Map.of("reward", List.of(reward)), true)).isEqualTo(SettingRules
                .choose(task, SMALL, learned ? Map.of("reward_model", "scorer") : Map.of(), true));
    }
}
