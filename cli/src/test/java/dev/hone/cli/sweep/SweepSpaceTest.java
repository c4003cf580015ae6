package dev.hone.cli.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigReader;
import org.junit.jupiter.api.Test;

class SweepSpaceTest {
    private static final ConfigReader SFT = Main.COMMANDS.require("sft").reader();

    private static SweepSpace space(String... words) {
        return SweepSpace.of(SFT.given(List.of(words), List.of("config")), SFT);
    }

    private static List<Double> numbers(List<Map<String, String>> trials, String key) {
        return trials.stream().map(trial -> Double.valueOf(trial.get(key))).toList();
    }

    @Test
    void listsGiveEveryCombinationAndSettingsThatTakeSeveralValuesAreNotSwept() {
        SweepSpace space = space("--lora_r", "8,16", "--lr_scheduler_type", "linear,cosine", "--data",
                "a.jsonl,b.jsonl",
                "--dataset_text_field", "one,two", "--max_steps", "5");
        assertThat(space.keys()).containsExactly("lora_r", "lr_scheduler_type");
        assertThat(space.trials(0, 1)).containsExactly(Map.of("lora_r", "8", "lr_scheduler_type", "linear"),
                Map.of("lora_r", "8", "lr_scheduler_type", "cosine"),
                Map.of("lora_r", "16", "lr_scheduler_type", "linear"),
                Map.of("lora_r", "16", "lr_scheduler_type", "cosine"));
        assertThat(space.trials(3, 1)).hasSize(3).doesNotHaveDuplicates().isEqualTo(space.trials(3, 1));
    }

    @Test
    void aRangeIsFilledEvenlyInItsLogarithmWhereAsked() {
        List<Double> rates = numbers(space("--learning_rate", "1e-5..1e-1:log").trials(8, 7), "learning_rate");
        assertThat(rates).hasSize(8).allMatch(rate -> rate >= 1e-5 && rate <= 1e-1);
        for (double decade = 1e-5; decade < 0.09; decade *= 10) {
            double from = decade;
            assertThat(rates.stream().filter(rate -> rate >= from * 0.999 && rate <= from * 10)).hasSizeBetween(1, 3);
        }
        List<Double> shares = numbers(space("--weight_decay", "0..0.2").trials(8, 7), "weight_decay");
        assertThat(shares.stream().filter(share -> share > 0.1)).hasSizeBetween(3, 5);
    }

    @Test
    void theSameSeedGivesTheSameTrialsAndMoreOfThemBeginAlike() {
        SweepSpace space = space("--learning_rate", "1e-5..1e-3:log", "--lora_r", "4..64", "--optim", "adamw,muon");
        List<Map<String, String>> trials = space.trials(0, 3);
        assertThat(trials).hasSize(10).isEqualTo(space.trials(0, 3)).isNotEqualTo(space.trials(0, 4));
        assertThat(space.trials(20, 3).subList(0, 10)).isEqualTo(trials);
        assertThat(trials).allMatch(trial -> trial.get("lora_r").matches("\\d+"));
        assertThat(trials.stream().map(trial -> trial.get("optim")).distinct()).hasSize(2);
    }

    @Test
    void whatIsNoRangeIsTold() {
        assertThatThrownBy(() -> space("--learning_rate", "0..1:log")).hasMessageContaining("LOW above 0");
        assertThatThrownBy(() -> space("--learning_rate", "1e-3..1e-5")).hasMessageContaining("LOW..HIGH");
        assertThatThrownBy(() -> space("--learning_rate", "1e-3")).hasMessageContaining("--lora_r 8,16,32");
    }
}
