package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.system.Platform;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineExceptionTest {
    private static final String GENERAL = "no jnitorch in java.library.path";

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "true | 1000 | /lib/libm.so.6: version `GLIBC_2.35' not found | GLIBC_2.35 was",
            "true | 1000 | libtorch.so: failed to map segment from shared object | may not be executed",
            "true | 12 | No space left on device | has 12 MB free", "false | 1000 | anything | dev.hone:hone-natives",
            "true | 1000 | anything | Delete /cache"})
    void namesTheCauseAndTheWayOut(boolean shipped, long megabytes, String reason, String expected) {
        Throwable failure = new UnsatisfiedLinkError(GENERAL).initCause(new UnsatisfiedLinkError(reason));
        assertThat(EngineException.of(failure, Platform.of("Linux", "amd64", "6.1"), shipped,
                Path.of("/cache"), megabytes << 20))
                .hasMessageStartingWith("libtorch did not load. ").hasMessageContaining(expected)
                .hasMessageEndingWith("(" + GENERAL + "; " + reason + ")").hasCause(failure);
    }

    @ParameterizedTest
    @CsvSource({"Linux, aarch64, 6.1, --type onnx", "Mac OS X, x86_64, 15.1, use a JDK for arm64",
            "Mac OS X, aarch64, 14.7, macOS 15", "Windows 11, aarch64, 10.0, JDK for x64", "AIX, ppc64, 7, aix-ppc64"})
    void anUnsupportedPlatformIsNotToldToAddADependency(String name, String arch, String version, String expected) {
        assertThat(EngineException.of(new UnsatisfiedLinkError(GENERAL), Platform.of(name, arch, version), false,
                Path.of("/cache"), 0)).hasMessageContaining(expected).hasMessageNotContaining("hone-natives");
    }
}
