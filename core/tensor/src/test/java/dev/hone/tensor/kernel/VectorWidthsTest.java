package dev.hone.tensor.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.KernelSets;
import dev.hone.tensor.Machine;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.testkit.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Repeats the tests of kernels in JVMs with the other vector widths, and without the Vector API. A processor without
 * AVX-512 BF16 emulates it, so every machine covers it. Variants of one width differ only in their products, which
 * {@code PackedMatrixTest} runs with each variant.
 */
@Tag("slow")
class VectorWidthsTest {
    private static final String VECTORS = "--add-modules=jdk.incubator.vector ";
    private static final List<String> TESTS = List.of("kernel.LinesTest", "kernel.VectorsTest",
            "kernel.NativeKernelsTest", "natives.KernelReferenceTest", "kernel.NativeAttentionTest",
            "kernel.AttentionTest", "kernel.LogitRowsTest", "recurrent.RecurrenceTest", "quantised.PackedMatrixTest");

    @TempDir
    Path folder;

    static Stream<String> options() {
        boolean wide = NativeKernels.lanes() == 16;
        Stream<String> variants = Stream.of(wide ? "avx2" : "avx512").filter(KernelSets.all()::containsKey)
                .map(name -> VECTORS + "-XX:UseAVX=" + (wide ? 2 : 3) + " -Dhone.kernels=" + name);
        Stream<String> emulated = Stream.of(VECTORS + "-Dhone.kernels=" + KernelSets.EMULATED)
                .filter(_ -> !KernelSets.all().containsKey("avx512bf16"));
        return Stream.of(variants, emulated,
                Stream.of("-Dhone.kernels=native", VECTORS + "-XX:MaxVectorSize=16 -Dhone.kernels=java"))
                .flatMap(options -> options);
    }

    @ParameterizedTest
    @MethodSource("options")
    void theKernelsPassTheirTests(String options) throws Exception {
        String[] all = (options + " -Dhone.threads=1 -Dhone.shapes=6").split(" ");
        boolean vectors = options.startsWith(VECTORS);
        List<String> command = vectors ? ChildJvm.optimised(Child.class, all) : ChildJvm.command(Child.class, all);
        StringJoiner path = new StringJoiner(File.pathSeparator).add(System.getProperty("java.class.path"));
        path.add(Path.of(LauncherFactory.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
        if (KernelSets.emulates()) { path.add(KernelSets.emulatedFolder().toString()); }
        command.set(command.indexOf("-cp") + 1, path.toString());
        Path log = folder.resolve("log");
        Process child = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            int code = child.waitFor();
            assertThat(code).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
        boolean built = options.endsWith(KernelSets.EMULATED) ? KernelSets.emulates() : NativeKernels.isLoaded();
        assertThat(Files.readString(log)).contains("C kernels: " + (built && !options.endsWith("java")),
                "vectors: " + vectors);
    }

    /** Runs the tests and prints their failures. */
    static final class Child {
        public static void main(String[] arguments) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
            TESTS.forEach(name -> request.selectors(DiscoverySelectors.selectClass("dev.hone.tensor." + name)));
            LauncherFactory.create().execute(request.build(), listener);
            listener.getSummary().printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8), 4);
            System.out.println("C kernels: " + NativeKernels.isLoaded() + ", vectors: " + Machine.vectors());
            System.exit(listener.getSummary().getTotalFailureCount() == 0
                    && listener.getSummary().getTestsSucceededCount() > 0 ? 0 : 1);
        }
    }
}
