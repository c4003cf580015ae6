package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.train.settings.RunSettings;
import org.junit.jupiter.api.Test;

class RunLoopTest {
    @Test
    void aRunSavesEveryQuarterOfAnHourUnlessItsCheckpointsAreOffOrDecideItsResult() {
        RunSettings usual = ConfigReader.record(RunSettings.class, Map.of("out", "run"));
        assertThat(RunLoop.saveInterval(usual, false)).contains(Duration.ofMinutes(15));
        assertThat(RunLoop.saveInterval(usual, true)).isEmpty();
        assertThat(RunLoop.saveInterval(Config.with(usual, Map.of("save_steps", 0)), false)).isEmpty();
        assertThat(RunLoop.saveInterval(Config.with(usual, Map.of("save_time", "2h")), true))
                .contains(Duration.ofHours(2));
    }
}
