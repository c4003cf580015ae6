package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.HostKernels;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.Kernels;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kernels of a GPU run on the CPU here, which has all their ops except flash attention and graphs. */
@Tag("slow")
class GpuCheckTest {
    private static final Map<FastPath, String> UNTRIED = FastPath.compiled().stream()
            .collect(Collectors.toMap(path -> path, _ -> "no compiler"));
    private static final List<DType> WIDE = List.of(DType.FLOAT32);

    private static Kernels kernels(Set<FastPath> paths) {
        return Kernels.with(Device.CPU,
                paths.stream().filter(path -> path != FastPath.DECODE_GRAPHS).collect(Collectors.toSet()));
    }

    /** Kernels that change the arguments of one op before they compute it. */
    private static Kernels broken(Kernels right, String op, Consumer<Object[]> change) {
        return (Kernels) Proxy.newProxyInstance(Kernels.class.getClassLoader(), new Class<?>[]{Kernels.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals(op)) { change.accept(arguments); }
                    return method.invoke(right, arguments);
                });
    }

    private static Map<FastPath, String> check(FastPath path, String op, Consumer<Object[]> change) {
        Map<FastPath, String> off = new GpuCheck(Device.CPU, WIDE,
                paths -> paths.contains(path) ? broken(kernels(paths), op, change) : kernels(paths))
                .run(UNTRIED, Optional.empty());
        off.keySet().removeAll(UNTRIED.keySet());
        assertThat(off.get(path)).contains("differs from the CPU's");
        return off;
    }

    @Test
    void rightPathsStayOnAndPathsThatCannotRunAreSwitchedOff() {
        Map<FastPath, String> off = new GpuCheck(Device.CPU, List.of(DType.FLOAT32, DType.BFLOAT16),
                GpuCheckTest::kernels).run(UNTRIED, Optional.empty());
        off.keySet().removeAll(UNTRIED.keySet());
        assertThat(off).containsOnlyKeys(FastPath.FLASH_ATTENTION, FastPath.FLASH_DECODING);
        assertThat(off.get(FastPath.FLASH_ATTENTION)).contains("ended with an error").doesNotContain("\n");
    }

    @Test
    void roundingUsesAtMostAThirdOfTheTolerance() {
        GpuTrial expected = GpuTrial.run(Device.CPU, DType.FLOAT32);
        ScopedValue.where(Kernels.TRIED, kernels(Set.of(FastPath.FUSED_NORMS, FastPath.FUSED_ADAM)))
                .call(() -> GpuTrial.run(Device.CPU, DType.BFLOAT16)).results()
                .forEach((name, found) -> assertThat(GpuTrial.error(found, expected.results().get(name))).as(name)
                        .isBetween(0.0, GpuTrial.NARROW_TOLERANCE / 3));
    }

    @Test
    void aNormWithWrongNumbersIsSwitchedOff() {
        Map<FastPath, String> off = check(FastPath.FUSED_NORMS, "rmsNorm",
                arguments -> arguments[1] = ((Tensor) arguments[1]).mul(1.01));
        assertThat(off).containsOnlyKeys(FastPath.FUSED_NORMS);
        assertThat(off.get(FastPath.FUSED_NORMS)).contains("forward pass", "fp32");
    }

    @Test
    void anOptimizerThatIgnoresClippingIsSwitchedOff() {
        assertThat(check(FastPath.FUSED_ADAM, "adamW", arguments -> arguments[2] = 1.0))
                .containsOnlyKeys(FastPath.FUSED_ADAM);
    }

    @Test
    void decodingWithoutRotationIsSwitchedOff() {
        assertThat(check(FastPath.FLASH_DECODING, "decodeAttention", arguments -> arguments[3] = Optional.empty()))
                .containsOnlyKeys(FastPath.FLASH_DECODING);
    }

    private static GpuTrial trial(CudaModule.Launcher launcher, DType dtype) {
        return ScopedValue.where(CudaModule.TRIED, launcher)
                .where(Kernels.TRIED, kernels(EnumSet.range(FastPath.GROUPED_PRODUCTS, FastPath.ADAM_8BIT)))
                .call(() -> GpuTrial.run(Device.CPU, dtype));
    }

    @Test
    void everyKernelPassesItsTrialAndFailsItWithAFault() {
        GpuTrial expected = GpuTrial.run(Device.CPU, DType.FLOAT32);
        CudaModule.Launcher host = HostKernels.launcher();
        Set<String> launched = new ConcurrentSkipListSet<>();
        for (DType dtype : List.of(DType.FLOAT32, DType.BFLOAT16, DType.FLOAT16)) {
            trial((kernel, blocks, arguments) -> {
                launched.add(kernel);
                host.launch(kernel, blocks, arguments);
            }, dtype).results()
                    .forEach((name, found) -> assertThat(GpuTrial.error(found, expected.results().get(name)))
                            .as(name + " in " + dtype)
                            .isBetween(0.0, dtype == DType.FLOAT32 ? 1e-4 : GpuTrial.NARROW_TOLERANCE / 3));
        }
        assertThat(launched).hasSize(10);
        for (String faulty : launched) {
            assertThat(trial((kernel, blocks, arguments) -> host.launch(kernel,
                    kernel.equals(faulty) ? blocks / 2 : blocks, arguments), DType.FLOAT32)
                    .difference(expected)).as(faulty).isPresent();
        }
    }

    @Test
    void aCrashSwitchesOffOnlyItsPath(@TempDir Path folder) {
        Path file = folder.resolve("key");
        Supplier<Map<FastPath, String>> process = () -> {
            AtomicBoolean crashed = new AtomicBoolean();
            return new GpuCheck(Device.CPU, WIDE, paths -> {
                if (paths.contains(FastPath.FLASH_DECODING)) { crashed.set(true); }
                if (crashed.get()) { throw new IllegalStateException("CUDA error: an illegal memory access"); }
                return kernels(paths);
            }).run(UNTRIED, Optional.of(file));
        };
        assertThatThrownBy(process::get).hasMessageContainingAll("a fast path crashed", "Run the same command again");
        assertThatThrownBy(process::get).hasMessageContaining("flash attention for decoding crashed");
        assertThat(GpuCheck.read(file)).isEmpty();
        Map<FastPath, String> off = process.get();
        assertThat(off).hasSize(UNTRIED.size() + 1).containsKey(FastPath.FLASH_DECODING);
        assertThat(GpuCheck.read(file)).contains(off);
        assertThat(GpuCheck.lines(Device.CPU, off)).hasSize(2);
    }

    @Test
    void pathsAreSwitchedOffByName() {
        assertThat(GpuCheck.named("swiglu, NF4")).containsExactly(FastPath.SWIGLU, FastPath.NF4);
        assertThatThrownBy(() -> GpuCheck.named("swish")).hasMessageContainingAll("swish", "swiglu");
    }

    @Test
    void wrongPlainOpsRefuseTheDevice() {
        GpuCheck check = new GpuCheck(Device.CPU, WIDE, paths -> broken(kernels(paths), "swiglu",
                arguments -> arguments[0] = ((Tensor) arguments[0]).mul(Double.NaN)));
        assertThatThrownBy(() -> check.run(Map.of(), Optional.empty())).isInstanceOf(ModelException.class)
                .hasMessageContaining("without any fast path")
                .hasMessageContaining("differs").hasMessageContaining("set device to cpu");
    }

    @Test
    void theResultIsStoredAndADamagedFileIsIgnored(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("checks/key");
        assertThat(GpuCheck.read(file)).isEmpty();
        for (Map<FastPath, String> off : List.of(Map.<FastPath, String>of(),
                Map.of(FastPath.DECODE_GRAPHS, "step 3 differs by 9 %"))) {
            GpuCheck.write(file, off);
            assertThat(GpuCheck.read(file)).contains(off);
        }
        Files.writeString(file, "DECODE_GRAPHS step");
        assertThat(GpuCheck.read(file)).isEmpty();
    }
}
