package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.cli.command.DoctorReport.Part;
import dev.hone.cli.main.Main;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class DoctorReportTest {
    private static final Path MODEL = Golden.path("runs", "init");

    /** The notebook's commands, without those that need the internet. */
    private static String script() {
        StringBuilder script = new StringBuilder();
        for (JsonNode cell : JsonMapper.shared().readTree(Clone.path("bench/gpu/colab.ipynb")).get("cells")) {
            for (JsonNode source : cell.get("source")) {
                String line = source.asString().strip();
                assertThat(line).matches("(#|!|%env ).*");
                if (!line.endsWith("# needs the internet")) {
                    script.append(line.replaceFirst("^!", "").replaceFirst("^%env", "export")).append('\n');
                }
            }
        }
        return script.toString();
    }

    /** In place of the clone, the folder has a launcher that adds a tiny model. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theNotebookPrintsAReportAlthoughOnePartIsKilled(@TempDir Path folder) throws Exception {
        String java = ClassArchive
                .addTo(ChildJvm.command(Main.class, "-Dhone.threads=1")).stream()
                .map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        Path launcher = Files.writeString(Files.createDirectory(folder.resolve("hone")).resolve("hone"),
                "#!/bin/sh\nexec " + java + " \"$@\" --model '" + MODEL + "'\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        Path output = folder.resolve("output");
        Process notebook = new ProcessBuilder("sh", "-c", script()).directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(output.toFile()).start();
        await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(50))
                .until(() -> Files.readString(output).contains("report: QLoRA\n") && notebook.descendants()
                        .filter(process -> process.children().findAny().isEmpty())
                        .filter(process -> isPart(process, "QLORA")).anyMatch(ProcessHandle::destroyForcibly));
        assertThat(notebook.waitFor()).isZero();

        assertThat(output).content().contains("**QLoRA failed.**", "/issues/new?template=report.yml");
        assertThat(folder.resolve("hone-report.md")).content()
                .contains("| processor |", "## Self-check on cpu", "| LoRA | agrees |", "| QLoRA | **failed** |",
                        "| GRPO | ran |", "| generation | agrees |", "exit code 137")
                .containsPattern("forward pass \\| \\d\\.\\de-0\\d")
                .doesNotContain(MODEL.toString(), folder.toString(), System.getProperty("java.home"));
        assertThat(Clone.path(".github/ISSUE_TEMPLATE/report.yml")).content().contains("doctor --report");
    }

    /** Java shows only the beginning of a long command line. */
    private static boolean isPart(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline")).contains("\0" + name + "\0");
        } catch (IOException ended) {
            return false;
        }
    }

    private static ReportPage page(String dtype, double... losses) {
        return page(new Part<>(Optional.of(new DoctorReport.Expected(Map.of(ReportTrial.LORA, List.of(3.0, 1.0)))), ""),
                dtype, losses);
    }

    private static ReportPage page(Part<DoctorReport.Expected> expected, String dtype, double... losses) {
        ReportTrial.Result found = new ReportTrial.Result("cuda:0", dtype, DoubleStream.of(losses).boxed().toList(),
                900,
                2e9, 1.9e9);
        return new ReportPage(new DoctorReport("a model",
                new Part<>(Optional.of(new DoctorReport.MachinePart(List.of(), 1)), ""),
                new Part<>(Optional.of(new DoctorReport.SelfCheckPart("cuda:0", List.of())), ""),
                Map.of(ReportTrial.LORA, new Part<>(Optional.of(found), "")),
                expected));
    }

    @Test
    void showsWhyTheExpectedValuesAreMissing() {
        ReportPage page = page(Part.failed("exit code 137"), "bf16", 3, 1);
        assertThat(page.passes()).isFalse();
        assertThat(page.text()).contains("**not compared**", "## Failed: values on the CPU", "exit code 137");
    }

    @Test
    void lossesMayDifferOnlyByRounding() {
        assertThat(page("bf16", 3.05, 0.95).text()).contains("All parts ran",
                "| LoRA | agrees | cuda:0, bf16 | loss 3.050, 0.950 | 3.000, 1.000 | 900 | 2.00 | 1.90 |");
        assertThat(List.of(page("fp32", 3.05, 0.95), page("bf16", 3, 2), page("bf16", 3), page("fp16", 3, Double.NaN)))
                .allSatisfy(page -> {
                    assertThat(page.passes()).isFalse();
                    assertThat(page.text()).contains("**LoRA differs.**");
                });
    }

    @Test
    void pathsNamesAndKeysAreRemoved() {
        PrivateText text = new PrivateText(List.of("C:\\Users\\First Last", "/"),
                List.of("user7", "host-7", "hf_0123456"));
        assertThat(
                text.removeFrom("user7@host-7 cannot read /opt/my/model.bin, C:\\Users\\First Last\\x.json, D:\\data or"
                        + " ~/.cache (https://name:word@proxy.example/a); token hf_0123456; 80 GFLOP/s in Scope.java:12"))
                .isEqualTo(
                        "PRIVATE@PRIVATE cannot read PATH, PATH, PATH or PATH (ADDRESS); token PRIVATE; 80 GFLOP/s in"
                                + " Scope.java:12");
    }
}
