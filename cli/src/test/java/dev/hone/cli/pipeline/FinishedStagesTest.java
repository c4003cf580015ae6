package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.runtime.Recorder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finished stages in the second run of a pipeline. */
@Tag("slow")
class FinishedStagesTest {
    @TempDir
    Path folder;

    private Cli run(String stages) throws IOException {
        String file = "out: DIR/out\nmodel: " + Cli.MODEL + """

                data: DIR/rows.jsonl
                dtype: fp32
                chat_template: none
                samples: 0
                verdict: false
                tensorboard: false
                max_steps: 1
                per_device_train_batch_size: 2
                stages:
                """ + stages;
        write("rows.jsonl", "{'prompt': 'Say #', 'completion': ' It is.'}");
        Cli cli = Cli.run("pipeline",
                Files.writeString(folder.resolve("pipeline.yaml"), file.replace("DIR", folder.toString())).toString());
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    private void write(String name, String row) throws IOException {
        Files.write(folder.resolve(name),
                IntStream.range(0, 4).mapToObj(i -> row.replace('\'', '"').replace("#", "" + i)).toList());
    }

    @Test
    void anotherBudgetForTheVerdictTrainsNoStageAgain() throws IOException {
        String stages = "- {command: sft, name: first, verdict: true, verdict_time: %s}\n- {command: sft, name: last}";
        Path first = folder.resolve("out/first");
        run(stages.formatted("1e-9"));
        assertThat(first.resolve("verdict.json")).content().contains("higher --verdict_time");
        byte[] weights = Files.readAllBytes(first.resolve("model/model.safetensors"));
        String curves = Files.readString(first.resolve("metrics.jsonl"));

        assertThat(run(stages.formatted("20")).err()).contains("is checked again, because verdict_time changed",
                "last (sft): already done");
        assertThat(first.resolve("verdict.json")).content().doesNotContain("higher --verdict_time");
        assertThat(first.resolve("model/model.safetensors")).hasBinaryContent(weights);
        assertThat(first.resolve("metrics.jsonl")).hasContent(curves);
        assertThat(run(stages.formatted("20")).out()).doesNotContain(" ran ");
        assertThat(run(stages.formatted("20, learning_rate: 0.01")).err()).contains("first (sft): runs again",
                "last (sft): runs again");
    }

    @Test
    void aStageRunsAgainIfThePartOfARecorderHasANewCorrection() throws IOException {
        String stages = "- {command: sft, chat_template: chatml, data: 'DIR/feedback#replies'}";
        try (Recorder recorder = Recorder.open(folder.resolve("feedback"))) {
            String id = recorder.record("m", "Who?", "Nobody.");
            recorder.correct(id, "Ada.");
            run(stages);
            assertThat(run(stages).out()).doesNotContain(" ran ");
            recorder.correct(id, "Grace.");
        }
        assertThat(run(stages).err()).contains("sft: runs again, because data changed");
    }

    @Test
    void aFailedCheckThatDoesNotCountIsStillMarkedAsFailed() throws IOException {
        String stages = "- {command: sft, name: first}\n- {command: sft, name: last}";
        run(stages);
        String verdict = """
                {"verdict": "%s", "headline": "Planted: a gain", "findings": [], "answers": [], "advice": "",
                 "checks": [%s]}""";
        Files.writeString(folder.resolve("out/first/verdict.json"), verdict.formatted("mixed", """
                {"name": "gaming", "failed": true, "text": "planted", "change":
                 {"metric": "reward", "rows": 40, "before": 0, "after": 0, "low": -1, "high": 1, "p": 1}}"""));
        Files.writeString(folder.resolve("out/last/verdict.json"), verdict.formatted("better", ""));

        assertThat(run(stages).out()).contains("verdict: better");
        assertThat(Files.readAllLines(folder.resolve("out/pipeline.html")))
                .filteredOn(line -> line.contains("in first, planted")).singleElement().asString()
                .contains("<li class=\"failed\">", "does not count");
    }
}
