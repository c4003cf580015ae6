package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import module java.base;
import dev.hone.tensor.system.NativeCalls;
import dev.hone.testkit.Clone;

/** The CUDA kernels, compiled for the CPU. Tests that use them are skipped without g++. */
public final class HostKernels {
    private static SymbolLookup library;

    private HostKernels() {}

    public static synchronized CudaModule.Launcher launcher() {
        if (library == null) { library = compile(); }
        return (kernel, blocks, arguments) -> assertThat(
                NativeCalls.call(library, "hone_host_launch", Arena.ofAuto().allocateFrom(kernel), blocks, arguments,
                        0L))
                .as(kernel).isZero();
    }

    private static SymbolLookup compile() {
        try {
            Path file = Files.createTempFile("hone-host", ".so");
            file.toFile().deleteOnExit();
            Process build = new ProcessBuilder("g++", "-std=c++17", "-O1", "-shared", "-fPIC", "-o", file.toString(),
                    Clone.path("core/tensor/src/test/c/host.cpp").toString()).redirectErrorStream(true).start();
            String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(build.onExit().join().exitValue()).as(output).isZero();
            return SymbolLookup.libraryLookup(file, Arena.global());
        } catch (IOException e) {
            return abort("g++ could not be started: " + e.getMessage());
        }
    }
}
