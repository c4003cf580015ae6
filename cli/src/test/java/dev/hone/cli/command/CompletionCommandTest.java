package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Main;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CompletionCommandTest {
    private static String script(String shell) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        assertThat(Main.run(List.of("completion", shell), InputStream.nullInputStream(), printed, printed)).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void everyShellKnowsCommandsAndSettings(String shell) {
        assertThat(script(shell)).contains("quickstart", "learning_rate", "max_new_tokens").doesNotContain("{commands}",
                "{cases}", "{described}");
    }

    @ParameterizedTest
    @CsvSource({"hone quicks, quickstart", "hone sft --learning_r, --learning_rate", "hone help gr, grpo"})
    void bashCompletes(String typed, String expected) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "no bash");
        List<String> words = List.of(typed.split(" ", -1));
        String asked = script("bash") + "COMP_WORDS=(" + typed + "); COMP_CWORD=" + (words.size() - 1)
                + "; _hone; printf '%s\\n' \"${COMPREPLY[@]}\"\n";
        Process bash = new ProcessBuilder("/bin/bash", "-s").redirectErrorStream(true).start();
        try (OutputStream in = bash.getOutputStream()) {
            in.write(asked.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines()).contains(expected);
        assertThat(bash.waitFor()).isZero();
    }

    @Test
    void anotherShellIsRefused() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(err, true, StandardCharsets.UTF_8);
        assertThat(Main.run(List.of("completion", "tcsh"), InputStream.nullInputStream(), printed, printed))
                .isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("tcsh", "bash", "zsh", "fish");
    }
}
