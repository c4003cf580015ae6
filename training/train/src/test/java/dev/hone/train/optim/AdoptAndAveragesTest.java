package dev.hone.train.optim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import org.junit.jupiter.api.Test;

/** Six steps on three weights. testing/fixtures/averages.py prints the expected values. */
class AdoptAndAveragesTest {
    private static final int STEPS = 6;

    /** The averaged weights if the settings have an average, otherwise the last ones. */
    private static double[] trained(Map<String, Object> settings) {
        try (Scope scope = Scope.open();
                Parameter weight = new Parameter("weight", Tensors.of(new double[]{0.5, -1, 2}, 1, 3));
                Optimizer optimizer = ConfigReader.record(LearningSettings.class, settings)
                        .optimizer(ParameterGroups.of(List.of(weight)))) {
            for (int step = 1; step <= STEPS; step++) {
                weight.accumulate(Tensors.of(new double[]{0, Math.sin(step), Math.sin(2.0 * step)}, 1, 3));
                optimizer.step(0.1, 1);
                optimizer.average(step);
                weight.clearGradient();
            }
            return (optimizer.averages() ? optimizer.averaged(weight, STEPS) : weight.value()).toDoubles();
        }
    }

    @Test
    void adoptAtan2IsThatOfItsPackage() {
        assertThat(trained(Map.of("optim", "adopt_atan2", "adam_beta2", 0.99, "weight_decay", 0.2))).containsExactly(
                new double[]{0.4429211904319999, -0.8846735986783953, 1.8106076837540808}, within(1e-12));
    }

    @Test
    void emaIsThatOfTorch() {
        assertThat(trained(Map.of("optim", "sgd", "weight_averaging", "ema", "ema_decay", 0.8)))
                .containsExactly(new double[]{0.5, -1.054512505749962, 1.9823205160782231}, within(1e-12));
    }

    @Test
    void bemaIsThatOfTrl() {
        assertThat(trained(Map.of("optim", "sgd", "weight_averaging", "bema")))
                .containsExactly(new double[]{0.5, -1.0533734588246, 1.9933869075536774}, within(1e-12));
        assertThat(trained(Map.of("optim", "sgd", "weight_averaging", "bema", "ema_update_freq", 2, "ema_update_after",
                2,
                "ema_power", 0.7, "bias_power", 0.4, "bema_lag", 3, "bema_multiplier", 2, "min_ema_multiplier", 0.16)))
                .containsExactly(new double[]{0.5, -1.0730001589161742, 1.9920967778057883}, within(1e-12));
    }

    @Test
    void settingsWithoutEffectAreRefusedTogether() {
        LearningSettings settings = ConfigReader.record(LearningSettings.class,
                Map.of("weight_averaging", "ema", "bias_power", 0.3, "ema_update_freq", 400));
        assertThatThrownBy(() -> settings.requireAveraging(100)).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("bias_power", "weight_averaging bema", "100 steps", "follows step 400");
    }
}
