package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.FOLDER;
import static dev.hone.nullgpu.NullDevice.MODEL;
import static dev.hone.nullgpu.NullDevice.child;
import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.Failure;
import dev.hone.nullgpu.NullDevice.Counter;
import dev.hone.nullgpu.NullDevice.Ran;
import dev.hone.tensor.DType;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Machines and runs that cannot work get one message, and the JVM does not abort. */
@ExtendWith(NullDevice.class)
class BadInputTest {
    private static final Path ROWS = Clone.path("examples/capitals.jsonl");

    @TempDir
    Path folder;

    private static Ran generate(String device, Map<String, String> environment, boolean compares) throws Exception {
        return child(words("generate --model %s --device %s --max_new_tokens 4 --prompt Hello", MODEL, device),
                environment, compares);
    }

    private static void refused(Ran ran, String... words) {
        assertThat(ran.code()).as(ran.text()).isEqualTo(2);
        assertThat(ran.text()).contains(words).containsOnlyOnce("hone: ").doesNotContain("internal error");
    }

    /** The variables for a machine that has all libraries but these, or other files in their place. */
    private Map<String, String> without(String... libraries) throws IOException {
        try (Stream<Path> files = Stream.concat(Files.list(FOLDER.resolve("wheels/nvidia/cu13/lib")),
                Files.list(FOLDER.resolve("wheels/nvidia/cudnn/lib")))) {
            for (Path file : files.filter(each -> Stream.of(libraries).noneMatch(each::endsWith)
                    && !each.endsWith("libcudart.so.13"))
                    .toList()) {
                Files.createSymbolicLink(folder.resolve(file.getFileName()), file);
            }
        }
        return Map.of("HONE_CUDA_LIBS", folder + ":" + FOLDER.resolve("lib"), "VIRTUAL_ENV", "", "CONDA_PREFIX", "");
    }

    @Test
    void anOldDriver() throws Exception {
        refused(generate("cuda", Map.of("NULL_CUDA", "12080"), false), "CUDA 12.8", "Install the driver 580");
    }

    @Test
    void oneMissingLibraryLeavesTheCpuAndIsNamed() throws Exception {
        Ran ran = generate("auto", without("libcurand.so.10"), false);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).containsOnlyOnce("computing on the CPU").contains("libcurand.so.10",
                "pip install nvidia-curand in");
    }

    @Test
    void aLibraryOfAnotherVersion() throws Exception {
        Map<String, String> environment = new HashMap<>(without("libcusparse.so.12"));
        environment.put("LD_LIBRARY_PATH", FOLDER.resolve("lib") + ":" + folder);
        Path source = Files.writeString(folder.resolve("empty.c"), "int nothing;");
        Path versions = Files.writeString(folder.resolve("versions"), "other { global: *; };");
        assertThat(new ProcessBuilder("gcc", "-shared", "-Wl,-soname,libother.so", "-Wl,--version-script," + versions,
                "-o", folder + "/libcusparse.so.12", source.toString()).start().waitFor()).isZero();
        refused(generate("cuda", environment, false), "a CUDA library is too old", "HONE_CUDA_LIBS");
    }

    @Test
    void librariesOfCuda12() throws Exception {
        Files.createFile(Files.createDirectories(folder.resolve("lib/python3.12/site-packages/nvidia/cuda_runtime/lib"))
                .resolve("libcudart.so.12"));
        Ran ran = child(words("doctor"), Map.of("HONE_CUDA_LIBS", "", "VIRTUAL_ENV", folder.toString()), false);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).contains("CPU build", folder + " are for CUDA 12", "libcupti.so.13", "libcufile.so.0",
                "libnvJitLink.so.13", "pip install");
    }

    @Test
    void aGpuThatAnotherProcessFills() throws Exception {
        refused(generate("auto", Map.of("NULL_TAKEN_GIB", "80"), false), "0.0 of 80.0 GiB", "nvidia-smi");
    }

    @Test
    void aGpuWithWrongNumbers() throws Exception {
        refused(generate("auto", Map.of(), true), "self-check of cuda:0 failed", "differs from the CPU's");
    }

    /** The machine also lacks cuSOLVER, which only decompositions and NCCL need. */
    @Test
    void plainOpsRunWithoutNvrtcAndGraphs() throws Exception {
        Map<String, String> environment = new HashMap<>(without("libnvrtc.so.13", "libcusolver.so.12"));
        environment.put("NULL_NO_GRAPHS", "1");
        Ran ran = generate("cuda", environment, false);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).containsOnlyOnce("CUDA graph").contains("computing without CUDA graphs on cuda:0")
                .containsOnlyOnce("libnvrtc.so.13 is missing");
    }

    @Test
    void kernelsThatTheDriverRefusesAreSwitchedOff() throws Exception {
        Ran ran = generate("cuda", Map.of("NULL_NO_MODULES", "1"), false);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(ran.text()).containsOnlyOnce("computing without").contains("the driver refuses Hone");
    }

    @Test
    void theCpuOfAMachineWithAGpuIsExplained() throws Exception {
        assertThat(generate("cpu", Map.of(), false).text()).contains("computing on the CPU, because device is cpu");
    }

    /** Runs a command in this JVM while only some gigabytes of the GPU are free. */
    private static Ran withFree(double gigabytes, List<String> command) {
        try (Scope scope = Scope.open()) {
            Tensors.empty(DType.UINT8, NullDevice.GPU,
                    Machine.memoryAvailable(NullDevice.GPU) - (long) (gigabytes * 1e9));
            return NullDevice.run(command, "");
        }
    }

    @Test
    void runsLargerThanTheGpuAreRefusedBeforeWeightsAreRead() throws IOException {
        Path model = SparseModel.LLAMA_7B.write(folder.resolve("7b"), false);
        Path small = SparseModel.QWEN2_1_5B.write(folder.resolve("1.5b"), false);
        String sft = "sft --model %s --data %s --out %s";
        long uploads = Counter.UPLOADS.value();
        Ran large = NullDevice.run(words(sft, model, ROWS, folder.resolve("run")), "");
        refused(large, "needs at least", "train_mode lora", "zero3");
        assertThat(large.text()).doesNotContain("nvidia-smi");
        refused(withFree(25.7, words(sft, small, ROWS, folder.resolve("run"))), "nvidia-smi", "optim adamw_8bit");
        refused(withFree(8, words("generate --model %s --prompt Hello", model)), "the weights in", "8.0 of");
        assertThat(Counter.UPLOADS.value()).isEqualTo(uploads);
    }

    @Test
    void offloadingIsRefusedAndNotAdvisedIfMainMemoryIsTooSmall() throws IOException {
        assumeTrue(Machine.memoryAvailable() < 80e9, "the state of this model would fit");
        Object[] places = {SparseModel.LLAMA_7B.write(folder.resolve("7b"), false), ROWS, folder.resolve("run")};
        String sft = "sft --model %s --data %s --out %s";
        refused(NullDevice.run(words(sft + " --optim_offload true", places), ""), "GB of main memory",
                "train_mode lora");
        Ran resident = NullDevice.run(words(sft, places), "");
        refused(resident, "needs at least");
        assertThat(resident.text()).doesNotContain("optim_offload");
    }

    @Test
    void tooLittleMemoryForPinningOrCublasGetsARemedy() {
        try (Scope scope = Scope.open()) {
            assertThat(reported(catchThrowable(() -> Tensors.pinned(DType.UINT8, 1L << 40)))).hasLineCount(1)
                    .contains("hone: out of memory", "page-locked", "activation_offloading");
        }
        assertThat(reported(
                new RuntimeException("CUDA error: CUBLAS_STATUS_ALLOC_FAILED when calling `cublasCreate(handle)`")))
                .hasLineCount(1).contains("hone: out of memory", "microbatch_tokens");
    }

    private static String reported(Throwable failure) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Failure(failure).report(new PrintStream(text, true, StandardCharsets.UTF_8), Map.of());
        return text.toString(StandardCharsets.UTF_8);
    }

    @Test
    void runningOutOfMemoryTakesOneLine() {
        try (Scope scope = Scope.open()) {
            assertThat(reported(catchThrowable(() -> Tensors.empty(DType.UINT8, NullDevice.GPU, 100L << 30))))
                    .hasLineCount(1).hasSizeLessThan(500)
                    .contains("CUDA out of memory", "train_mode lora", "adamw_8bit", "optim_offload");
        }
    }
}
