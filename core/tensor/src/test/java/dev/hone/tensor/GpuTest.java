package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;

class GpuTest {
    private static final OptionalInt NEW = OptionalInt.of(13010);

    private static String problem(boolean natives, List<String> missing, OptionalInt driver, int found) {
        return new Gpu(natives, natives, missing, driver, found, 0).problem().map(Gpu.Problem::toString).orElse("");
    }

    @Test
    void eachCauseHasAMessageOfItsOwn() {
        assertThat(problem(false, List.of(), NEW, 2)).contains("2 NVIDIA GPUs").contains("-Pcuda");
        assertThat(problem(true, List.of(), OptionalInt.empty(), 0)).contains("no NVIDIA driver").contains("580");
        assertThat(problem(true, List.of(), OptionalInt.of(12080), 1)).contains("CUDA 12.8, expected 13.0")
                .contains("580");
        assertThat(problem(true, List.of(), NEW, 0)).contains("sees no GPU").contains("CUDA_VISIBLE_DEVICES");
        assertThat(problem(true, List.of("libcudnn.so.9"), NEW, 1)).contains("libcudnn.so.9")
                .contains("hone-natives-cuda");
        assertThat(problem(true, List.of(), NEW, 1)).contains("1 NVIDIA GPU ").contains("Failed to load");
    }

    private static String refusal(Device device, Gpu gpu) {
        return String.valueOf(catchThrowableOfType(ConfigException.class, () -> device.among(gpu)).getMessage());
    }

    @Test
    void aDeviceThatIsNotThereIsRefusedWithTheCause() {
        assertThat(Device.cuda(1).among(new Gpu(true, true, List.of(), NEW, 2, 2))).isEqualTo(Device.cuda(1));
        assertThat(refusal(Device.cuda(9), new Gpu(true, true, List.of(), NEW, 2, 2))).contains("cuda:9",
                "cuda:0 to cuda:1", "CUDA_VISIBLE_DEVICES");
        assertThat(refusal(Device.cuda(1), new Gpu(true, true, List.of(), NEW, 1, 1))).contains("cuda:0, the only GPU");
        assertThat(refusal(Device.cuda(0), new Gpu(true, false, List.of(), OptionalInt.of(12080), 1, 0)))
                .contains("auto or cpu, because the NVIDIA driver is for CUDA 12.8").contains("Install the driver 580");
        assertThat(refusal(Device.cuda(0), new Gpu(false, false, List.of(), OptionalInt.empty(), 0, 0)))
                .contains("no NVIDIA GPU", "hone doctor");
    }

    @Test
    void aGpuThatAnotherProcessFillsIsRefused() {
        Device.cuda(0).requireMemory(2L << 30, 80L << 30);
        assertThatThrownBy(() -> Device.cuda(0).requireMemory(300L << 20, 80L << 30))
                .isInstanceOf(ConfigException.class).hasMessageContaining("0.3 of 80.0 GiB")
                .hasMessageContaining("nvidia-smi");
    }

    @Test
    void noProblemWithoutAGpuOrWithOneInUse() {
        assertThat(problem(false, List.of(), OptionalInt.empty(), 0)).isEmpty();
        assertThat(new Gpu(true, true, List.of(), NEW, 1, 1).problem()).isEmpty();
        assertThat(Gpu.here().devices()).isEqualTo(Engine.cudaDevices());
    }
}
