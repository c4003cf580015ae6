package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.run.DataProfile.Answers;
import dev.hone.train.run.SettingRules.ModelProfile;
import org.junit.jupiter.api.Test;

class SettingRulesTest {
    private static final ModelProfile SMALL = model(135e6, 576, 16);

    private static ModelProfile model(double parameters, int width, long gigabytes) {
        return new ModelProfile((long) parameters, width, false, 2 * parameters, gigabytes << 30, false, true);
    }

    private static Map<String, String> choose(ModelProfile model, int rows, Answers answers,
            Map<String, Object> given) {
        return SettingRules.choose(Supervision.DEMONSTRATIONS, model, new DataProfile(rows, answers, true), given);
    }

    @Test
    void factsAreRepeatedAndNeverHeldOut() {
        assertThat(choose(SMALL, 400, Answers.SHORT, Map.of())).containsEntry("num_train_epochs", "12")
                .containsEntry("update_share", "auto").doesNotContainKey("eval_split");
        assertThat(choose(SMALL, 400, Answers.LONG, Map.of())).containsEntry("num_train_epochs", "2")
                .containsEntry("eval_split", "20");
    }

    @Test
    void aSpecialistKeepsItsWholeUpdate() {
        assertThat(choose(SMALL, 200, Answers.STRUCTURED, Map.of())).doesNotContainKey("update_share");
    }

    @Test
    void aSmallModelSeesCallsMoreOften() {
        assertThat(choose(SMALL, 200, Answers.STRUCTURED, Map.of())).containsEntry("num_train_epochs", "6");
        assertThat(choose(model(1.7e9, 2048, 24), 100, Answers.STRUCTURED, Map.of()))
                .containsEntry("num_train_epochs", "2");
    }

    @Test
    void theMemoryDecidesWhichWeightsTrain() {
        assertThat(choose(model(7e9, 4096, 200), 60_000, Answers.LONG, Map.of())).doesNotContainKey("train_mode");
        assertThat(choose(model(7e9, 4096, 24), 60_000, Answers.LONG, Map.of())).containsEntry("train_mode", "lora");
        assertThat(choose(model(7e9, 4096, 12), 60, Answers.SHORT, Map.of())).containsEntry("train_mode", "qlora")
                .containsEntry("merge_adapter", "true").containsEntry("learning_rate", "3.8e-4");
    }

    @Test
    void theUsersSettingsKeepTheirMeaning() {
        assertThat(choose(SMALL, 200, Answers.LONG, Map.of("learning_rate", 1e-5, "max_steps", 50, "eval_data", "a")))
                .doesNotContainKeys("train_mode", "learning_rate", "num_train_epochs", "eval_split");
        assertThat(choose(SMALL, 200, Answers.LONG, Map.of("train_mode", "lora"))).doesNotContainKey("merge_adapter");
        assertThat(choose(SMALL, 200, Answers.LONG, Map.of("optim", "sgd"))).doesNotContainKey("learning_rate");
    }

    @Test
    void aStepHasWholeGroupsAndALearnedRewardHasAPenalty() {
        assertThat(SettingRules.choose(Supervision.REWARD, SMALL, new DataProfile(500, Answers.LONG, true),
                Map.of("num_generations", 6, "reward_model", "judge")))
                .containsEntry("per_device_train_batch_size", "36")
                .containsKey("beta");
    }
}
