package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.command.DoctorCommand.Finding;
import dev.hone.cli.main.Cli;
import dev.hone.tensor.Capability;
import dev.hone.tensor.Device;
import dev.hone.tensor.SelfTest;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class DoctorCommandTest {
    /** The command measures speeds for a second, so the tests share one run. */
    private static Cli doctor;

    @BeforeAll
    static void runOnce() {
        doctor = Cli.run("doctor");
        assertThat(doctor.code()).isZero();
    }

    @Test
    void everythingThatMattersIsFoundAndJudged() {
        assertThat(doctor.err()).isEmpty();
        assertThat(doctor.out()).contains("JDK", "processor", "memory", "Java heap", "natives", "libtorch", "cache",
                "BLAS", "kernels", "threads", "GPU", "fp32", "bf16", "GFLOP/s");
        assertThat(doctor.lines()).allSatisfy(line -> assertThat(line).matches("(ok|warning|failed) .*|\\s+→ .*"));
    }

    @Test
    void theTypeToComputeInIsToldAndDoubtedOnlyWhereTheOtherIsFaster() {
        Capability plain = new Capability("a chip", false, "this processor has no bf16 instructions");
        Finding fitting = DoctorCommand.dtype(plain, new SelfTest.Rates(70, 1));
        assertThat(fitting).isEqualTo(Finding.ok("dtype", "fp32: this processor has no bf16 instructions"));
        assertThat(DoctorCommand.dtype(plain, new SelfTest.Rates(70, 200)).advice())
                .contains("bf16 was measured faster");
        Capability newer = new Capability("a chip", true, "this processor has bf16 instructions");
        assertThat(DoctorCommand.dtype(newer, new SelfTest.Rates(200, 800)).verdict()).isEqualTo("ok");
        assertThat(DoctorCommand.dtype(newer, new SelfTest.Rates(200, 100)).advice())
                .contains("fp32 was measured faster");
        assertThat(doctor.out())
                .contains("dtype      " + (Capability.of(Device.best()).bf16() ? "bf16: " : "fp32: "));
    }

    @Test
    void missingNativeKernelsAreNamedWithTheirCause() {
        Finding finding = DoctorCommand.kernels(new NativeKernels.Choice(Optional.empty(), "the file is missing"));
        assertThat(finding.value()).isEqualTo("Java, because the file is missing");
        assertThat(finding.failed()).isFalse();
    }

    @Test
    void jsonHoldsTheSameAsNumbers() {
        JsonNode json = JsonMapper.shared().readTree(Cli.run("doctor", "--json").out());
        assertThat(json.at("/gemm_gflops/fp32").doubleValue()).isPositive();
        assertThat(json.at("/gemm_gflops/bf16").doubleValue()).isPositive();
        List<String> verdicts = StreamSupport.stream(json.get("findings").spliterator(), false)
                .map(finding -> finding.get("verdict").stringValue()).toList();
        assertThat(verdicts).hasSizeGreaterThan(8).allMatch(List.of("ok", "warning")::contains);
    }
}
