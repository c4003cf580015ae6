package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ParameterCount;
import dev.hone.testkit.Golden;
import dev.hone.train.memory.Forecast.Part;
import dev.hone.train.settings.ForecastSettings;
import org.junit.jupiter.api.Test;

/** Generations in the background have copies of the trained weights and work during the whole step. */
class BackgroundForecastTest {
    private static final Path MODEL = Golden.path("runs", "init");
    private static final String COPIES = "copies of the policy";
    private static final String CACHE = "KV cache of 8 completions";

    private static ParameterCount census() { return ParameterCount.of(HubConfig.read(MODEL)); }

    private static Forecast forecast(String... settings) {
        List<String> words = new ArrayList<>(List.of("--model", MODEL.toString(), "--dtype", "bf16", "--rows", "8",
                "--num_generations", "4"));
        if (!List.of(settings).contains("--objective")) { words.addAll(List.of("--objective", "grpo")); }
        words.addAll(List.of(settings));
        return Forecast.of(ConfigReader.of(List.of(ForecastSettings.class)).parse(words).get(ForecastSettings.class),
                new ForecastSpeed(1e11, 0.5, 1e9, "given"));
    }

    private static double bytes(Forecast.Moment moment, String name) {
        return moment.parts().stream().filter(part -> part.name().startsWith(name)).mapToDouble(Part::bytes).sum();
    }

    @Test
    void eachGenerationHasACopyAndACache() {
        Forecast.Moment one = forecast("--max_staleness", "1").moments().getFirst();
        Forecast.Moment three = forecast("--max_staleness", "3").moments().getFirst();
        assertThat(bytes(three, COPIES)).isEqualTo(3.0 * 2 * census().parameters());
        assertThat(bytes(three, CACHE)).isCloseTo(3 * bytes(one, CACHE), within(1e-6)).isPositive();
        Forecast.Moment none = forecast().moments().getFirst();
        assertThat(bytes(none, COPIES) + bytes(none, CACHE)).isZero();
    }

    @Test
    void adaptersShareTheBase() {
        Forecast.Moment lora = forecast("--max_staleness", "2", "--train_mode", "lora").moments().getFirst();
        assertThat(bytes(lora, COPIES)).isEqualTo(2.0 * 2 * census().adapter(16));
    }

    @Test
    void eachOfSeveralDevicesHasWholeCopies() {
        Forecast.Moment two = forecast("--max_staleness", "1", "--devices", "2", "--sharding", "zero3").moments()
                .getFirst();
        assertThat(bytes(two, COPIES)).isEqualTo(2.0 * census().parameters());
        assertThatThrownBy(() -> forecast("--max_staleness", "1", "--devices", "2", "--tensor_parallel_size", "2"))
                .hasMessageContaining("tensor_parallel_size: found 2, expected at most 1");
    }

    @Test
    void onlyMethodsWithRewardsCanGenerateInTheBackground() {
        assertThatThrownBy(() -> forecast("--max_staleness", "1", "--objective", "dpo"))
                .hasMessageContaining("max_staleness: found 1, expected 0");
    }
}
