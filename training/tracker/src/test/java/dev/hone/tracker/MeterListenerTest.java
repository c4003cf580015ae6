package dev.hone.tracker;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class MeterListenerTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    private double gauge(String name, String run) { return registry.get(name).tag("run", run).gauge().value(); }

    @Test
    void gaugesHaveTheLatestValues() {
        MeterListener listener = new MeterListener(registry, Tags.of("run", "a"));
        MeterListener other = new MeterListener(registry, Tags.of("run", "b"));
        listener.step(1, Map.of("loss", 2.5, "rewards/margins", 0.1));
        listener.metrics(2, Map.of("loss", Double.NaN, "eval_loss", 1.5));
        other.step(7, Map.of("loss", 9.0));
        assertThat(gauge("hone.loss", "a")).isNaN();
        assertThat(gauge("hone.loss", "b")).isEqualTo(9);
        assertThat(gauge("hone.rewards.margins", "a")).isEqualTo(0.1);
        assertThat(gauge("hone.eval_loss", "a")).isEqualTo(1.5);
        assertThat(gauge("hone.step", "a")).isEqualTo(2);
        listener.close();
        assertThat(registry.find("hone.loss").gauges()).hasSize(1);
    }

    /** A registry keeps the first gauge of a name, so an old one would hide the values of the next run. */
    @Test
    void theNextRunHasItsOwnGauges() {
        for (int run = 1; run <= 2; run++) {
            try (MeterListener listener = new MeterListener(registry)) {
                listener.step(1, Map.of("loss", (double) run));
                assertThat(registry.get("hone.loss").gauge().value()).isEqualTo(run);
                listener.message("warning: the loss rises");
                listener.message("starting");
            }
        }
        assertThat(registry.get("hone.warnings").counter().count()).isEqualTo(2);
        assertThat(registry.find("hone.loss").gauge()).isNull();
    }
}
