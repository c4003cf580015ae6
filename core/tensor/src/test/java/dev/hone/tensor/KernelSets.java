package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.natives.MatrixKernels;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.testkit.Clone;

/** All variants of the C kernels that this machine can run. */
public final class KernelSets {
    /** The variant with 16 lanes and bfloat16 products that needs only AVX2. The tests compile it. */
    public static final String EMULATED = "emulated";
    private static Path folder;
    private static Map<String, MatrixKernels> all;

    private KernelSets() {}

    /** Whether this process has C kernels, and its processor can run the emulated variant. */
    public static boolean emulates() { return NativeKernels.isLoaded() && Machine.instructions().contains("avx2"); }

    /** The folder of classes that holds the emulated variant. */
    public static synchronized Path emulatedFolder() {
        if (folder != null) { return folder; }
        Path target = Clone.path("core/tensor").resolve("target/emulated");
        try {
            Process build = new ProcessBuilder("sh", Clone.path("core/tensor/src/main/c/build.sh").toString(),
                    target.toString(), EMULATED).redirectErrorStream(true).start();
            String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(output).doesNotContain("could not compile");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        folder = target;
        return folder;
    }

    /** The variants by name; none if this process has no C kernels. */
    public static synchronized Map<String, MatrixKernels> all() {
        if (all != null) { return all; }
        if (!emulates()) {
            return NativeKernels.matrices().map(only -> Map.of(NativeKernels.choice().text(), only)).orElse(Map.of());
        }
        Map<String, MatrixKernels> found = new TreeMap<>();
        try (URLClassLoader resources = new URLClassLoader(new URL[]{emulatedFolder().toUri().toURL()},
                KernelSets.class.getClassLoader())) {
            for (String name : Stream
                    .concat(NativeKernels.variants(Machine.instructions()).stream(), Stream.of(EMULATED)).toList()) {
                NativeKernels.open(name, resources).library()
                        .ifPresent(library -> found.put(name, new MatrixKernels(library)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(found).containsKeys("avx2", EMULATED);
        all = found;
        return all;
    }

    /** Runs a check with the products in Java and with each variant. It receives the name. */
    public static void each(Consumer<String> check) {
        ScopedValue.where(NativeKernels.TRIED, Optional.empty()).run(() -> check.accept("java"));
        all().forEach((name, kernels) -> ScopedValue.where(NativeKernels.TRIED, Optional.of(kernels))
                .run(() -> check.accept(name)));
    }
}
