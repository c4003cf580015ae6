package dev.hone.config;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class SettingsTableTest {
    enum Schedule {
        CONSTANT, LINEAR, COSINE, COSINE_WITH_MIN_LR
    }

    record TrainingRun(
            @Setting(doc = "Folder of the model.", required = true)
            Path model,
            @Setting(value = "2e-5", doc = "Peak learning rate.", above = 0, aliases = "lr")
            double learningRate,
            @Setting(value = "0.9", doc = "Decay of the first moment.", min = 0, below = 1)
            double adamBeta1,
            @Setting(value = "linear", doc = "Shape of the learning rate over the run.")
            Schedule lrSchedulerType,
            @Setting(value = "", doc = "Files to learn from, or | globs.")
            List<Path> data,
            @Setting(doc = "Name of the run")
            Optional<String> runName) {}

    @Test
    void theTableHasOneRowForEachKey() {
        String table = SettingsTable.of(TrainingRun.class);
        assertThat(table.lines()).hasSize(8).allSatisfy(
                line -> assertThat(line.replace("\\|", "").chars().filter(c -> c == '|').count()).isEqualTo(5));
        assertThat(table).startsWith("| key | value | default | meaning |\n|---|---|---|---|\n")
                .contains("| `model` | path | required | Folder of the model. |\n")
                .contains("| `learning_rate` | number > 0 | `2e-5` | Peak learning rate. |\n")
                .contains("| 0 ≤ number < 1 | `0.9` |")
                .contains("| `run_name` | text | unset | Name of the run. |\n").contains("or \\| globs.")
                .contains(
                        "| `lr_scheduler_type` | constant, linear, cosine, cosine_with_min_lr | `linear` | Shape of the learning rate over the run. |");
    }
}
