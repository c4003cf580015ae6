package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.run.SettingRules.ModelProfile;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;
import org.junit.jupiter.api.Test;

class SettingRulesTest {
    private static final ModelProfile SMALL = model(135e6, 576, 16);

    private static ModelProfile model(double parameters, int width, long gigabytes) {
        return new ModelProfile((long) parameters, width, false, 2 * parameters, gigabytes << 30, false, true);
    }

    private static Map<String, String> choose(ModelProfile model, int rows, AnswerForm answers,
            Map<String, Object> given) {
        return SettingRules.choose(task(Supervision.DEMONSTRATIONS, rows, answers), model, given, true);
    }

    private static Task task(Supervision supervision, int rows, AnswerForm answers) {
        return new Task(supervision, Optional.empty(), answers, Optional.empty(), answers == AnswerForm.SHORT, rows,
                rows, List.of());
    }

    @Test
    void factsAreRepeatedAndNeverHeldOut() {
        assertThat(choose(SMALL, 400, AnswerForm.SHORT, Map.of())).containsEntry("num_train_epochs", "12")
                .containsEntry("update_share", "auto").doesNotContainKey("eval_split");
        assertThat(choose(SMALL, 400, AnswerForm.LONG, Map.of())).containsEntry("num_train_epochs", "2")
                .containsEntry("eval_split", "80");
    }

    @Test
    void aSpecialistKeepsItsWholeUpdate() {
        assertThat(choose(SMALL, 200, AnswerForm.STRUCTURED, Map.of())).doesNotContainKey("update_share");
    }

    @Test
    void aSmallModelSeesCallsMoreOften() {
        assertThat(choose(SMALL, 200, AnswerForm.STRUCTURED, Map.of())).containsEntry("num_train_epochs", "8");
        assertThat(choose(SMALL, 574, AnswerForm.STRUCTURED, Map.of())).containsEntry("num_train_epochs", "3")
                .containsEntry("eval_split", "100").containsEntry("eval_steps", "0.5");
        assertThat(choose(model(1.7e9, 2048, 24), 125, AnswerForm.STRUCTURED, Map.of()))
                .containsEntry("num_train_epochs", "2");
    }

    @Test
    void theMemoryDecidesWhichWeightsTrain() {
        assertThat(choose(model(7e9, 4096, 200), 60_000, AnswerForm.LONG, Map.of())).doesNotContainKey("train_mode");
        assertThat(choose(model(7e9, 4096, 24), 60_000, AnswerForm.LONG, Map.of())).containsEntry("train_mode", "lora");
        assertThat(choose(model(7e9, 4096, 12), 60, AnswerForm.SHORT, Map.of())).containsEntry("train_mode", "qlora")
                .containsEntry("merge_adapter", "true").containsEntry("learning_rate", "3.8e-4");
    }

    @Test
    void theUsersSettingsKeepTheirMeaning() {
        assertThat(
                choose(SMALL, 200, AnswerForm.LONG, Map.of("learning_rate", 1e-5, "max_steps", 50, "eval_data", "a")))
                .doesNotContainKeys("train_mode", "learning_rate", "num_train_epochs", "eval_split");
        assertThat(choose(SMALL, 200, AnswerForm.LONG, Map.of("train_mode", "lora")))
                .doesNotContainKey("merge_adapter");
        assertThat(choose(SMALL, 200, AnswerForm.LONG, Map.of("optim", "sgd"))).doesNotContainKey("learning_rate");
    }

    @Test
    void aStepHasWholeGroupsAndALearnedRewardHasAPenalty() {
        assertThat(SettingRules.choose(task(Supervision.REWARD, 500, AnswerForm.LONG), SMALL,
                Map.of("num_generations", 6, "reward_model", "judge"), true))
                .containsEntry("per_device_train_batch_size", "36")
                .containsKey("beta");
    }
}
