package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GpuTest {
    private static final OptionalInt NEW = OptionalInt.of(13010);

    private static String problem(boolean natives, List<String> missing, OptionalInt driver, int found) {
        return new Gpu(natives, natives, missing, driver, found, 0, List.of()).problem().map(Gpu.Problem::toString)
                .orElse("");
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
        assertThat(problem(true, List.of(), NEW, 1)).contains("1 NVIDIA GPU ").contains("nvidia-smi")
                .doesNotContain("Failed to load");
    }

    @Test
    void theCauseIsNamedWithTheCpuBuildToo() {
        assertThat(problem(false, List.of(), OptionalInt.of(12080), 1)).contains("CUDA 12.8").doesNotContain("-Pcuda");
        assertThat(problem(false, List.of(), NEW, 0)).contains("CUDA_VISIBLE_DEVICES");
        assertThat(problem(false, List.of(), OptionalInt.empty(), 1)).contains("1 NVIDIA GPU", "no NVIDIA driver");
        assertThat(problem(true, List.of(), OptionalInt.empty(), 0)).doesNotContain("CUDA libraries are installed");
        assertThat(Gpu.addition(Optional.of("/opt/hone/lib"))).contains("/opt/hone/lib", ":jar:linux-x86_64-gpu")
                .doesNotContain("\n");
    }

    @Test
    void gpusOnTheBusAreCountedWithoutADriver(@TempDir Path bus) throws IOException {
        for (String device : List.of("0x10de 0x030200", "0x10de 0x040300", "0x8086 0x030000")) {
            Path folder = Files.createTempDirectory(bus, "device");
            Files.writeString(folder.resolve("vendor"), device.split(" ")[0]);
            Files.writeString(folder.resolve("class"), device.split(" ")[1]);
        }
        assertThat(Gpu.onBus(bus)).isEqualTo(1);
    }

    private static Path file(Path root, String name) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.createFile(root.resolve(name));
    }

    @Test
    void librariesAreSearchedInTheSettingThenInEnvironmentsThenInTheToolkit(@TempDir Path root) throws IOException {
        Path curand = file(root, "own/libcurand.so.10");
        file(root, "venv/lib/python3.12/site-packages/nvidia/cu13/lib/libcurand.so.10");
        Path cudnn = file(root, "venv/lib/python3.12/site-packages/nvidia/cudnn/lib/libcudnn.so.9");
        Path nccl = file(root, "conda/lib/libnccl.so.2");
        file(root, "toolkit/lib64/libnccl.so.2");
        Path cupti = file(root, "toolkit/extras/CUPTI/lib64/libcupti.so.13");
        assertThat(CudaLibraries.search(CudaLibraries.roots(Map.of("HONE_CUDA_LIBS", root + "/none:" + root + "/own",
                "VIRTUAL_ENV", root + "/venv", "CONDA_PREFIX", root + "/conda", "CUDA_HOME", root + "/toolkit")))
                .found()).containsValues(curand, cudnn, nccl, cupti);
    }

    @Test
    void aFolderOfCuda12IsSkippedAndNamed(@TempDir Path venv) throws IOException {
        file(venv, "lib/python3.11/site-packages/nvidia/cuda_runtime/lib/libcudart.so.12");
        file(venv, "lib/python3.11/site-packages/nvidia/cudnn/lib/libcudnn.so.9");
        CudaLibraries libraries = CudaLibraries.search(List.of(venv));
        assertThat(libraries.found()).isEmpty();
        assertThat(new Gpu(true, false, List.of("libcupti.so.13", "libcufile.so.0", "libnvJitLink.so.13"), NEW, 1, 0,
                libraries.older()).problem().orElseThrow().toString()).contains(venv + " are for CUDA 12",
                        "pip install nvidia-cuda-cupti nvidia-nvjitlink nvidia-cufile in a new");
    }

    private static String refusal(Device device, Gpu gpu) {
        return String.valueOf(catchThrowableOfType(ConfigException.class, () -> device.among(gpu)).getMessage());
    }

    @Test
    void aDeviceThatIsNotThereIsRefusedWithTheCause() {
        assertThat(Device.cuda(1).among(new Gpu(true, true, List.of(), NEW, 2, 2, List.of())))
                .isEqualTo(Device.cuda(1));
        assertThat(refusal(Device.cuda(9), new Gpu(true, true, List.of(), NEW, 2, 2, List.of()))).contains("cuda:9",
                "cuda:0 to cuda:1", "CUDA_VISIBLE_DEVICES");
        assertThat(refusal(Device.cuda(1), new Gpu(true, true, List.of(), NEW, 1, 1, List.of())))
                .contains("cuda:0, the only GPU");
        assertThat(refusal(Device.cuda(0), new Gpu(true, false, List.of(), OptionalInt.of(12080), 1, 0, List.of())))
                .contains("auto or cpu, because the NVIDIA driver is for CUDA 12.8").contains("Install the driver 580");
        assertThat(refusal(Device.cuda(0), new Gpu(false, false, List.of(), OptionalInt.empty(), 0, 0, List.of())))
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
        assertThat(new Gpu(true, true, List.of(), NEW, 1, 1, List.of()).problem()).isEmpty();
        assertThat(Gpu.here().devices()).isEqualTo(Engine.cudaDevices());
    }

    @Test
    void aGpuWithoutKernelsIsNamed() {
        assertThat(Gpu.tooOld("Tesla V100", new CudaDriver.Version(7, 0)).orElseThrow().cause())
                .contains("Tesla V100 has compute capability 7.0", "7.5 or newer");
        assertThat(Gpu.tooOld("Tesla T4", new CudaDriver.Version(7, 5))).isEmpty();
        assertThat(Gpu.tooOld("RTX 5090", new CudaDriver.Version(12, 0))).isEmpty();
    }
}
