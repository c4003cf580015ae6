package dev.hone.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ExitCodeTest {
    @Test
    void anIgnoredFailureFailsTheTest() {
        new ExitCode(2, "no such adapter");
        assertThatThrownBy(ExitCode::failIfIgnored).hasStackTraceContaining("exit code 2: no such adapter");
    }

    @Test
    void aSuccessAndAnExpectedFailurePass() {
        new ExitCode(0, "");
        assertThat(new ExitCode(2, "no such adapter").value()).isEqualTo(2);
        assertThatCode(ExitCode::failIfIgnored).doesNotThrowAnyException();
    }
}
