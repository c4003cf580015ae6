package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.cli.command.ShortReport;
import dev.hone.nullgpu.NullDevice.Ran;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page of {@code hone doctor --report} on the computing device. {@code DoctorReportTest} starts the command's
 * processes, and {@link ComputedTrainingTest} trains with QLoRA and GRPO.
 */
@Tag(ComputingDevice.TAG)
@ExtendWith(NullDevice.class)
class ComputedReportTest {
    /** The device has another identifier, so that the other tests do not read the result of its self-check. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aWrongKernelIsShownAndTheRunsAvoidIt(@TempDir Path folder) throws Exception {
        Path page = folder.resolve("report.md");
        Ran ran = NullDevice.child(ShortReport.class, words("%s %s", NullDevice.MODEL, folder),
                Map.of("NULL_FAULT", "aten::_fused_rms_norm_backward 1.5", "CUDA_VISIBLE_DEVICES", "5"), true);
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(page).content()
                .contains("null device, compute capability 9.0", "fused norms: off",
                        "self-check (fp32, fast paths) differs",
                        "| LoRA | agrees | cuda:0, bf16 |", "| generation | agrees |")
                .containsPattern("gradient for the norms \\| [^*|]+\\| [^*|]+\\| \\*\\*")
                .doesNotContain("plain ops) differs");
    }
}
