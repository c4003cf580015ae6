package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ParameterCount;
import dev.hone.train.memory.SamplerDivision.Split;
import dev.hone.train.settings.ForecastSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SamplerDivisionTest {
    private static final HubConfig SEVEN_BILLION = HubConfig.parse("""
            {"model_type": "llama", "vocab_size": 32000, "hidden_size": 4096, "intermediate_size": 11008,
             "num_hidden_layers": 32, "num_attention_heads": 32, "num_key_value_heads": 32,
             "max_position_embeddings": 4096, "rms_norm_eps": 1e-6}""");

    private static SamplerDivision division(Map<String, Object> changes) {
        Map<String, Object> values = new HashMap<>(Map.of("model", "unread", "objective", "grpo", "device", "a100-80",
                "devices", 8, "rows", 256, "max_length", 1024, "max_completion_length", 512, "gradient_checkpointing",
                true));
        values.putAll(changes);
        ForecastSettings settings = ConfigReader.record(ForecastSettings.class, values);
        ForecastSpeed speed = ForecastSpeed.of(settings);
        return new SamplerDivision(settings, speed, ParameterCount.of(SEVEN_BILLION), settings.device().memory(),
                Forecast.of(settings, speed, path -> SEVEN_BILLION)::on);
    }

    private static int trainer(SamplerDivision division) {
        return Integer.parseInt(division.table().getLast().get("trainer devices"));
    }

    @Test
    void everyDivisionUsesAllDevicesAndFits() {
        List<Split> splits = division(Map.of()).splits();
        assertThat(splits).isNotEmpty().allMatch(split -> split.samplers() * split.each() + split.trainer() == 8)
                .allMatch(split -> split.memory() <= 80e9);
        assertThat(splits).as("one device cannot train all weights").noneMatch(split -> split.trainer() == 1);
    }

    /** 6.74e9 weights and 1024 × 2 × 32 × 4096 cached numbers per sequence, of 2 bytes each, read at 2 TB/s. */
    @Test
    void generationReadsWeightsAndCacheForEachToken() {
        Split one = division(Map.of("rows", 64)).splits().getLast();
        assertThat(one.samplers() * one.each()).isEqualTo(1);
        assertThat(one.generation()).isCloseTo(13.48 / 2 + 512 * (13.48e9 + 64 * 536.9e6) / 2e12, withinPercentage(1));
    }

    @Test
    void longerCompletionsNeedMoreSamplers() {
        assertThat(trainer(division(Map.of("train_mode", "lora", "num_generations", 2, "max_completion_length", 1000))))
                .isLessThan(trainer(
                        division(Map.of("train_mode", "lora", "num_generations", 2, "max_completion_length", 16))));
    }

    @Test
    void theTableHasTheFastestDivisions() {
        SamplerDivision division = division(Map.of());
        assertThat(division.table()).extracting(row -> row.get("max_staleness")).containsExactly("0", "1");
        Split proposed = division.splits().stream().filter(split -> split.trainer() == trainer(division)).findFirst()
                .orElseThrow();
        assertThat(division.splits()).allMatch(split -> split.step(true) >= proposed.step(true));
    }

    @Test
    void smallDevicesShareASamplerOrDoNotFit() {
        assertThat(division(Map.of("device", "rtx4090", "devices", 2)).table()).isEmpty();
        assertThat(division(Map.of("device", "rtx4090", "train_mode", "qlora", "dtype", "fp32", "max_length", 128,
                "max_completion_length", 16, "num_generations", 2))
                .splits()).isNotEmpty().allMatch(split -> split.each() >= 2);
    }

    @Test
    void itNeedsRewardsAndSeveralDevices() {
        assertThat(division(Map.of()).applies()).isTrue();
        assertThat(division(Map.of("devices", 1)).applies()).isFalse();
        assertThat(division(Map.of("objective", "dpo")).applies()).isFalse();
    }
}
