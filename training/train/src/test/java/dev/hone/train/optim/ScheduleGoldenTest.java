package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Every schedule of the fixtures at every step, to 1e-12. */
@Tag("golden")
class ScheduleGoldenTest {
    private static final JsonNode ALL = Golden.json(Golden.path("optim", "schedules.json"));

    static List<String> names() { return List.copyOf(ALL.get("schedules").propertyNames()); }

    @ParameterizedTest
    @MethodSource("names")
    void equalsTransformers(String name) {
        JsonNode golden = ALL.get("schedules").get(name);
        Map<String, String> options = new HashMap<>();
        golden.get("options").properties()
                .forEach(option -> options.put(option.getKey(), option.getValue().asString()));
        double peak = ALL.get("base_lr").doubleValue();
        Schedule schedule = ConfigReader.record(LearningSettings.class, Map.of("lr_scheduler_type", name,
                "learning_rate", peak, "warmup_steps", ALL.get("warmup_steps").doubleValue(), "lr_scheduler_kwargs",
                options)).schedule(ALL.get("total_steps").longValue());
        double[] rates = Stream.iterate(0, i -> i < golden.get("lr_at_step").size(), i -> i + 1)
                .mapToDouble(i -> golden.get("lr_at_step").get(i).doubleValue()).toArray();
        assertThat(rates).isNotEmpty();
        for (int step = 0; step < rates.length; step++) {
            assertThat(peak * schedule.factor(step)).as("%s at step %d", name, step)
                    .isCloseTo(rates[step], within(1e-12 * rates[step] + 1e-15 * peak));
        }
    }
}
