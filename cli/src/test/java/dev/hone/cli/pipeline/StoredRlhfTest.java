package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.HubFolder;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.testkit.Clone;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A finished {@code hone rlhf} of a release stays finished, and an interrupted one continues. All their paths have changed. */
@Tag("slow")
class StoredRlhfTest {
    @TempDir
    Path out;
    private Path stored;
    private Path original;

    private void copy(String run) throws IOException {
        stored = Clone.releases();
        original = stored.resolve(run);
        TinyRlhf.copy(original, out);
    }

    private Cli resume() throws IOException {
        String heading = Files.readAllLines(original.resolve("pipeline.yaml")).getFirst();
        Cli cli = Cli.run(Stream.of((heading.replace("# hone ", "") + " --resume").split(" "))
                .map(word -> word.startsWith("/data/runs/") ? out.toString() : word.replace("/data/", stored + "/"))
                .toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    /** The stored stage has no checkpoints. So it runs once, and then gets back its manifest with verdict_baseline. */
    @Test
    void anInterruptedLastStageContinuesAndIsComparedWithTheFirstModel() throws IOException {
        copy("0714b485/rlhf-finished");
        Path stage = out.resolve("grpo");
        Path state = out.resolve(PipelineState.FILE);
        String begun = Files.readString(state).replaceFirst("(\"grpo\" : \\{\\s*\"state\" : )\"done\"", "$1\"begun\"");
        String manifest = Files.readString(stage.resolve("manifest.json"));
        Files.writeString(state, begun);
        resume();
        byte[] unbroken = Files.readAllBytes(stage.resolve("model/model.safetensors"));
        Files.writeString(state, begun);
        Files.writeString(stage.resolve("manifest.json"), manifest);
        Stream.of("checkpoint-4", "model").map(stage::resolve).forEach(HubFolder::remove);
        Files.delete(stage.resolve("verdict-baseline.json"));

        resume();

        assertThat(manifest).contains("verdict_baseline");
        assertThat(out.resolve("pipeline.log")).content().contains("grpo: continues");
        assertThat(stage.resolve("model/model.safetensors")).hasBinaryContent(unbroken);
        assertThat(stage.resolve("verdict-baseline.json")).content().contains("first model").doesNotContain("replaced");
    }

    @Test
    void aStoppedRunContinuesOnlyItsLastStage() throws IOException {
        copy("f3661ea5/rlhf-stopped");
        Cli cli = resume();
        assertThat(cli.err().lines()).filteredOn(line -> line.contains("already done")).hasSize(3);
        assertThat(out.resolve("pipeline.log")).content().contains("resuming after step 3");
        TinyRlhf.assertSameWeights(out.resolve("grpo/model/model.safetensors"),
                original.resolveSibling("rlhf-stopped-end.safetensors"), 1e-6f);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0714b485", "f3661ea5", "2d411023"})
    void theSameCommandFindsAllStagesDone(String release) throws IOException {
        copy(release + "/rlhf-finished");
        for (Cli cli : List.of(resume(), resume())) { // the first one adds today's digests
            assertThat(cli.err().lines()).filteredOn(line -> line.contains("already done"))
                    .hasSize(Files.exists(original.resolve("compare")) ? 5 : 4);
        }
        assertThat(out.resolve("model/model.safetensors"))
                .hasSameBinaryContentAs(original.resolve("model/model.safetensors"));
        assertThat(RunVerdict.read(out)).isPresent().isEqualTo(RunVerdict.read(original));
    }
}
