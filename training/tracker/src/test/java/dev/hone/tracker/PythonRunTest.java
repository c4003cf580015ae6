package dev.hone.tracker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.RunSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small module behaves like Trackio; {@code testing/checks/tracker} uses the real one. */
@Tag("slow")
class PythonRunTest {
    @TempDir
    Path folder;

    private final List<String> messages = new ArrayList<>();
    private Path python;

    @BeforeEach
    void writePython() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")) && Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(each -> Files.isExecutable(Path.of(each, "python3"))), "no python3");
        python = Files.writeString(folder.resolve("python"), "#!/bin/sh\ncd \"${0%/*}\" && exec python3 -S \"$@\"\n");
        assumeTrue(python.toFile().setExecutable(true));
        Files.writeString(folder.resolve("trackio.py"), """
                import os, types
                def init(name, resume="never", **others):
                    global curve
                    while resume == "never" and os.path.exists(name + ".curve"):
                        name += "-other"
                    curve = open(name + ".curve", "a")
                    return types.SimpleNamespace(name=name)
                def log(metrics, step): curve.write(str(step))
                def finish(): curve.close()
                """);
    }

    private RunListener open(String module, String out, String... more) throws IOException {
        List<String> words = new ArrayList<>(
                List.of("--out", Files.createDirectories(folder.resolve(out)).toString(), "--resume"));
        words.addAll(List.of(more));
        RunListener listener = new PythonRun(module, "hone",
                ConfigReader.of(List.of(RunSettings.class)).parse(words).get(RunSettings.class), python.toString(),
                messages::add);
        MlflowTest.start(listener);
        return listener;
    }

    private void log(long step, String out, String... more) throws IOException {
        try (RunListener listener = open("trackio", out, more)) {
            listener.metrics(step, Map.of("loss", 1.0));
        }
    }

    @Test
    void runsWithTheSameNameKeepTheirOwnCurves() throws IOException {
        log(1, "a/run", "--run_name", "same");
        log(5, "b/run", "--run_name", "same");
        log(8, "c/run");
        Files.createDirectories(folder.resolve("b/run/checkpoint-5"));
        log(6, "b/run", "--run_name", "same");
        assertThat(folder.resolve("same.curve")).hasContent("1");
        assertThat(folder.resolve("same-other.curve")).hasContent("56");
        assertThat(folder).isDirectoryContaining("glob:**/run-??????.curve");
        assertThat(messages).isEmpty();
    }

    @Test
    void aMissingPackageIsReportedDuringTheRun() throws IOException {
        try (RunListener listener = open("wandb", "run")) {
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                listener.step(1, Map.of());
                return !messages.isEmpty();
            });
            assertThat(messages).singleElement().asString().contains("warning:", "pip install wandb");
        }
    }
}
