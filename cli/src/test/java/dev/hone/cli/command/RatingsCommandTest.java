package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.serve.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatingsCommandTest {
    @Test
    void printsEachVersionAndWarnsIfTheyServedInTurn(@TempDir Path folder) {
        try (Recorder recorder = Recorder.open(folder)) {
            assertThat(Cli.run("ratings", folder.toString()).out()).contains("no replies yet");
            for (int i = 0; i < 24; i++) {
                ModelVersion version = ModelVersion.of("chat", i < 12 ? "v1" : "v2").withLocation("org/model" + i / 12);
                recorder.rate(recorder.record(version, "Hi", "Hello"), i >= 12);
            }
            Cli run = Cli.run("ratings", folder.toString());
            assertThat(run.code()).isZero();
            assertThat(run.out())
                    .contains("model chat", "v2 is org/model1", "Better: v2 has 100.0 % good ratings of 12")
                    .containsPattern("v1 +12 +0 +0 +12 +0.0 % +0.0 to 37.1 %");
            assertThat(run.err()).contains("v2 and v1 did not serve at the same time");
        }
        assertThat(Json.MAPPER.readTree(Cli.run("ratings", folder.toString(), "--json", "true").out())
                .at("/models/0/comparisons/0/outcome").asString()).isEqualTo("BETTER");
        assertThat(Cli.run("ratings", folder + "#classes").refusal()).contains("without #classes");
    }
}
