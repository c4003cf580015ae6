package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ScheduleTest {
    private static LearningSettings of(Schedule.Kind kind, double rate, Map<String, ?> options) {
        return ConfigReader.record(LearningSettings.class, Map.of("lr_scheduler_type",
                kind.name().toLowerCase(Locale.ROOT), "learning_rate", rate, "lr_scheduler_kwargs", options));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "7, 0, 7", "7, 0.5, 7", "0.1, 0, 11", "0, 0.1, 11", "0.05, 0.5, 6", "0, 1, 101"})
    void warmupIsStepsOrAShareRoundedUp(double steps, double ratio, long expected) {
        Schedule schedule = ConfigReader.record(LearningSettings.class, Map.of("lr_scheduler_type",
                "constant_with_warmup", "warmup_steps", steps, "warmup_ratio", ratio)).schedule(101);
        assertThat(LongStream.range(0, 200).filter(step -> schedule.factor(step) == 1).findFirst())
                .hasValue(expected);
        assertThat(schedule.factor(expected / 2)).isEqualTo(expected == 0 ? 1 : (double) (expected / 2) / expected);
    }

    @ParameterizedTest
    @EnumSource(Schedule.Kind.class)
    void staysBetweenZeroAndOneWhateverTheLengths(Schedule.Kind kind) {
        Map<String, Object> options = switch (kind) {
            case COSINE_WITH_MIN_LR -> Map.of("min_lr", 1e-5);
            case WARMUP_STABLE_DECAY -> Map.of("num_decay_steps", 0);
            default -> Map.of();
        };
        for (long total : new long[]{0, 1, 2, 13}) {
            Schedule schedule = of(kind, 1e-3, options).schedule(total);
            for (long step = 0; step <= total + 3; step++) {
                assertThat(schedule.factor(step)).as("%s, step %d of %d", kind, step, total).isBetween(0.0, 1.0);
            }
        }
    }

    @Test
    void aDecayBelowOneIsAShareOfTheRun() {
        LearningSettings settings = ConfigReader.record(LearningSettings.class, Map.of("lr_scheduler_type",
                "warmup_stable_decay", "lr_scheduler_kwargs",
                Map.of("num_decay_steps", 0.375, "decay_type", "linear")));
        assertThat(settings.schedule(32).factor(26)).isEqualTo(0.5);
        assertThat(settings.schedule(1).factor(0)).isEqualTo(1);
    }

    @Test
    void leastRateIsAbsoluteOrAShare() {
        Schedule absolute = of(Schedule.Kind.COSINE_WITH_MIN_LR, 1e-3, Map.of("min_lr", 2e-4)).schedule(10);
        Schedule share = of(Schedule.Kind.COSINE_WITH_MIN_LR, 1e-3, Map.of("min_lr_rate", 0.2)).schedule(10);
        for (int step = 0; step <= 10; step++) {
            assertThat(absolute.factor(step)).isCloseTo(share.factor(step), within(1e-15));
        }
        assertThat(share.factor(10)).isCloseTo(0.2, within(1e-15));
        assertThatThrownBy(() -> of(Schedule.Kind.COSINE_WITH_MIN_LR, 1e-3, Map.of()).schedule(10))
                .hasMessageContaining("one of min_lr and min_lr_rate");
    }

    @Test
    void inverseSqrtWithoutWarmupUsesTransformersTimescale() {
        Schedule schedule = of(Schedule.Kind.INVERSE_SQRT, 1e-3, Map.of()).schedule(100);
        assertThat(schedule.factor(0)).isEqualTo(1);
        assertThat(schedule.factor(30_000)).isCloseTo(0.5, within(1e-15));
    }

    @Test
    void stableDecayShapes() {
        Schedule schedule = ConfigReader.record(LearningSettings.class, Map.of("lr_scheduler_type",
                "warmup_stable_decay", "warmup_steps", 4, "lr_scheduler_kwargs", Map.of("num_decay_steps", 4,
                        "num_stable_steps", 2, "warmup_type", "1-sqrt", "decay_type", "linear")))
                .schedule(1000);
        assertThat(schedule.factor(1)).isCloseTo(1 - Math.sqrt(0.75), within(1e-15));
        assertThat(schedule.factor(5)).isEqualTo(1);
        assertThat(schedule.factor(7)).isCloseTo(0.75, within(1e-15));
        assertThat(schedule.factor(99)).isZero();
    }

    @Test
    void refusesWhatItWouldOtherwiseIgnore() {
        refused(Schedule.Kind.LINEAR, Map.of("num_cycles", 2), "num_cycles", "expected none with linear");
        refused(Schedule.Kind.COSINE, Map.of("cycles", 2), "expected only num_cycles");
        refused(Schedule.Kind.POLYNOMIAL, Map.of("power", "two"), "lr_scheduler_kwargs.power: found two");
        refused(Schedule.Kind.WARMUP_STABLE_DECAY, Map.of(), "num_decay_steps");
        refused(Schedule.Kind.WARMUP_STABLE_DECAY, Map.of("num_decay_steps", 11), "num_stable_steps: found -1");
        refused(Schedule.Kind.WARMUP_STABLE_DECAY, Map.of("num_decay_steps", 1, "decay_type", "steep"), "1-sqrt");
        assertThatThrownBy(() -> ConfigReader.record(LearningSettings.class, Map.of("warmup_steps", 1.5)))
                .hasMessageContaining("warmup_steps: found 1.5");
    }

    private static void refused(Schedule.Kind kind, Map<String, ?> options, String... told) {
        assertThatThrownBy(() -> of(kind, 1, options).schedule(10)).hasMessageContainingAll(told);
    }
}
