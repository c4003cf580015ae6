package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.Device;
import org.junit.jupiter.api.Test;

class EngineLimitsTest {
    @Test
    void aGpuTakesMoreAtOnceTheMoreMemoryItHas() {
        EngineLimits processor = EngineLimits.of(Device.CPU, 100L << 30);
        assertThat(List.of(processor.slots(), processor.readTokens())).containsExactly(64, 4096);
        EngineLimits small = EngineLimits.of(Device.cuda(0), 6L << 30);
        assertThat(List.of(small.slots(), small.readTokens())).containsExactly(64, 4096);
        EngineLimits middle = EngineLimits.of(Device.cuda(0), 24L << 30);
        assertThat(List.of(middle.slots(), middle.readTokens())).containsExactly(192, 6144);
        EngineLimits large = EngineLimits.of(Device.cuda(0), 140L << 30);
        assertThat(List.of(large.slots(), large.readTokens())).containsExactly(512, 32_768);
        assertThat(large.cacheBytes()).isEqualTo(35L << 30);
    }
}
