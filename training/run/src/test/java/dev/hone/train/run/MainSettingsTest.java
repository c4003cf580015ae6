package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.encode.LossMode;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;

class MainSettingsTest {
    private static List<String> lines(String method, Map<String, Object> given, Optional<LossMode> learned) {
        return settings(method, given).lines(learned, 1);
    }

    private static MainSettings settings(String method, Map<String, Object> given) {
        Map<String, Object> all = new LinkedHashMap<>(given);
        all.putAll(Map.of("model", "m", "data", "d", "out", "o"));
        JobSettings settings = Methods.settings(method, all);
        return new MainSettings(settings, all.keySet());
    }

    @Test
    void tellsWhatWasChosenAndWhatWasNot() {
        assertThat(lines("dpo", Map.of("beta", 0.2, "per_device_train_batch_size", 4), Optional.empty()))
                .containsExactly("settings: rows per step 4, beta 0.2",
                        "defaults: learning_rate 1e-6, num_train_epochs 3, loss_type sigmoid");
        assertThat(lines("grpo", Map.of("max_steps", 9), Optional.empty())).last().asString()
                .contains("max_completion_length 512").doesNotContain("num_train_epochs", "max_length");
    }

    @Test
    void tellsWhichPartOfADialogueIsLearned() {
        assertThat(lines("sft", Map.of(), Optional.of(LossMode.ASSISTANT_ONLY))).last().asString()
                .contains("assistant_only_loss false");
        assertThat(lines("sft", Map.of("assistant_only_loss", true), Optional.of(LossMode.ASSISTANT_ONLY)))
                .noneMatch(line -> line.contains("assistant_only_loss"));
    }
}
