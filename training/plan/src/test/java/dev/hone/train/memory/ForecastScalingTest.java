package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ParameterCount;
import dev.hone.testkit.Golden;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ForecastScalingTest {
    private static final ForecastSpeed SPEED = new ForecastSpeed(1e11, 0.5, 1e9, "given");
    private static final ParameterCount MODEL = ParameterCount.of(HubConfig.read(Golden.path("runs", "init")));

    private static ForecastScaling scaling(double room, String devices, String last) {
        return scaling(room, devices, last, 1e3);
    }

    private static ForecastScaling scaling(double room, String devices, String last, double bandwidth) {
        ForecastSettings settings = ConfigReader.record(ForecastSettings.class, Map.of("model",
                Golden.path("runs", "init").toString(), "objective", "ppo", "rows", 64, "device", "a100_80", "devices",
                Integer.valueOf(devices), "max_devices", Integer.valueOf(last), "bus_bandwidth", bandwidth));
        return ForecastScaling.of(settings, SPEED, room, forecast(settings)::on);
    }

    private static Forecast forecast(ForecastSettings settings) {
        return Forecast.of(settings, SPEED, path -> HubConfig.read(Golden.path("runs", "init")));
    }

    /** Each of two devices then learns with one model, and half as much is exchanged. */
    @Test
    void modelsAreApartWhereTheWayBetweenDevicesIsSlow() {
        assertThat(scaling(1e12, "8", "8").sizes().getFirst().placed()).isEmpty();
        ForecastScaling slow = scaling(1e12, "8", "8", 1e-3);
        ForecastScaling.Size apart = slow.sizes().getFirst();
        assertThat(apart.placed()).isNotEmpty();
        assertThat(slow.table(1e12).getFirst().get("model_placement")).startsWith("policy").contains(",critic");
        Forecast together = forecast(slow.settings().on(8, apart.sharding(), 1, List.of()));
        assertThat(apart.seconds().get("exchange")).isLessThan(together.seconds().get("exchange"));
        assertThat(apart.seconds().get("optimisation")).isCloseTo(together.seconds().get("optimisation"),
                within(0.3 * together.seconds().get("optimisation")));
    }

    @Test
    void devicesDoubleUpToTheLast() {
        assertThat(scaling(1e12, "2", "12").sizes()).extracting(ForecastScaling.Size::devices)
                .containsExactly(2, 4, 8, 12);
    }

    @Test
    void workIsSharedAndTheExchangeIsNot() {
        List<ForecastScaling.Size> sizes = scaling(1e12, "2", "8").sizes();
        ForecastScaling.Size two = sizes.getFirst();
        ForecastScaling.Size eight = sizes.getLast();
        assertThat(eight.seconds().get("optimisation")).isCloseTo(two.seconds().get("optimisation") / 4, within(1e-9));
        // 2 (n - 1) / n times the gradients of policy and critic in bfloat16, at 1 TB/s
        double gradients = 2.0 * (MODEL.parameters() + MODEL.scoring().parameters());
        assertThat(two.seconds().get("exchange")).isCloseTo(gradients / 1e12, within(1e-12));
        assertThat(eight.seconds().get("exchange")).isCloseTo(2 * 7 / 8.0 * gradients / 1e12, within(1e-12));
    }

    @Test
    void asLittleIsSpreadAsFits() {
        ForecastScaling.Size whole = scaling(1e12, "8", "8").sizes().getFirst();
        assertThat(whole.sharding()).isEqualTo(Sharding.NONE);
        ForecastScaling.Size spread = scaling(whole.memory() - 1, "8", "8").sizes().getFirst();
        assertThat(spread.sharding()).isEqualTo(Sharding.ZERO1);
        assertThat(spread.memory()).isLessThan(whole.memory());
        assertThat(spread.parallel()).isOne();
        ForecastScaling none = scaling(1, "8", "8");
        assertThat(none.sizes().getFirst().sharding()).isEqualTo(Sharding.ZERO3);
        assertThat(none.table(1).getFirst().get("GB each")).endsWith("(too much)");
    }

    /** OPT-66B takes 130 GB in bfloat16, so that no such device could write with all of it. */
    @Test
    void devicesWriteTogetherWhereOneCannot() {
        HubConfig large = HubConfig
                .parse("""
                        {"model_type": "opt", "hidden_size": 9216, "word_embed_proj_dim": 9216, "num_hidden_layers": 64,
                         "num_attention_heads": 72, "ffn_dim": 36864, "vocab_size": 50272, "max_position_embeddings": 2048}""");
        ForecastSettings settings = ConfigReader.record(ForecastSettings.class,
                Map.of("model", "opt-66b", "reward_model", "opt-66b", "objective",
                        "ppo", "rows", 1024, "gradient_checkpointing", true, "device", "a100_80", "devices", 64,
                        "max_devices",
                        256));
        ForecastScaling scaling = ForecastScaling.of(settings, SPEED, 80e9,
                Forecast.of(settings, SPEED, path -> large)::on);
        assertThat(scaling.sizes()).allMatch(size -> size.memory() <= 80e9 && size.parallel() > 1);
        assertThat(scaling.table(80e9).getFirst()).containsKey("tensor_parallel_size");
        assertThat(scaling.assumptions().get("tensor_parallel_size")).contains("40 µs");
    }

    @Test
    void thePageHasChartsAndSources(@TempDir Path folder) throws IOException {
        ForecastScaling scaling = scaling(1e12, "2", "8");
        scaling.page(1e12).write(folder.resolve("plan.html"));
        assertThat(Files.readString(folder.resolve("plan.html"))).contains("Seconds per step", "data-chart",
                "between devices", "1000 GB/s in all-reduces (given)");
    }
}
