package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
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
        assertThat(EngineException.of(failure, shipped, Path.of("/cache"), megabytes << 20))
                .hasMessageStartingWith("libtorch did not load. ").hasMessageContaining(expected)
                .hasMessageEndingWith("(" + GENERAL + "; " + reason + ")").hasCause(failure);
    }
}
