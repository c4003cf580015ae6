package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.HubFolder;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.testkit.Clone;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A finished {@code hone rlhf} of a release stays finished, and an interrupted one continues. All their paths have changed. */
@Tag("slow")
class StoredRlhfTest {
    @TempDir
    Path out;
    private Path original;

    private void copy(String run) throws IOException {
        original = Clone.releases().resolve(run);
        TinyRlhf.copy(original, out);
    }

    /** Repeats the command of a released folder in its copy. */
    static Cli resume(Path original, Path copy, String... flags) throws IOException {
        String heading = Files.readAllLines(original.resolve("pipeline.yaml")).getFirst();
        return Cli.run(Stream.concat(Stream.of((heading.replace("# hone ", "") + " --resume").split(" "))
                .map(word -> word.startsWith("/data/runs/")
                        ? copy.toString()
                        : word.replace("/data/", Clone.releases() + "/")),
                Stream.of(flags)).toArray(String[]::new));
    }

    private Cli resume() throws IOException {
        Cli cli = resume(original, out);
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

    /** Each file is replaced in a single step, so a killed conversion has done some of these steps and begun one more. */
    @ParameterizedTest
    @ValueSource(strings = {"f3661ea5", "457f1745"})
    void aConversionThatWasKilledAtAnyStepIsRepeated(String release, @TempDir Path killed) throws IOException {
        copy(release + "/rlhf-finished");
        resume();
        List<String> steps = List.of("pipeline.yaml", "rlhf.json", "chosen.json", "inputs.json", PipelineState.FILE);
        for (int done = 0; done < steps.size(); done++) {
            Path copy = TinyRlhf.copy(original, killed.resolve("after-" + done));
            for (String name : steps.subList(0, done)) {
                Files.deleteIfExists(copy.resolve(name));
                if (Files.exists(out.resolve(name))) { Files.copy(out.resolve(name), copy.resolve(name)); }
            }
            if (Files.exists(out.resolve(steps.get(done)))) {
                Files.writeString(copy.resolve(steps.get(done) + ".tmp"), "{");
            }

            Cli cli = resume(original, copy);

            assertThat(cli.code()).as(cli.err()).isZero();
            assertThat(cli.err()).contains("sft: already done", "reward: already done", "grpo: already done");
            assertThat(copy.resolve("rlhf.json")).content()
                    .isEqualTo(Files.readString(out.resolve("rlhf.json")).replace(out.toString(), copy.toString()));
            assertThat(copy.resolve("rlhf.json")).content().contains("\"learning_rate\" : 6.5E-4");
            assertThat(copy.resolve(PipelineState.FILE)).content().contains("contents");
            assertThat(Stream.of("chosen.json", "inputs.json").map(copy::resolve)).noneMatch(Files::exists);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rlhf.json     | {"format": 2}              | newer Hone
            rlhf.json     | {"format": 1, "chosen": 1} | damaged
            rlhf.json     | {"format": 1, "sett        | damaged
            chosen.json   | {"stages": 3}              | damaged
            inputs.json   | []                         | damaged
            pipeline.json | {"format": 2}              | newer Hone
            pipeline.json | {"stages": {"sft": {}}}    | damaged""")
    void aNewerOrDamagedFolderIsRefusedAndStaysUnchanged(String name, String content, String cause) throws IOException {
        copy("457f1745/rlhf-finished");
        Files.writeString(out.resolve(name), content);
        List<FileDigest> before = TinyRlhf.files(out).stream().map(FileDigest::of).toList();

        assertThat(resume(original, out, "--overwrite").refusal()).contains(cause, out.resolve(name).toString());
        if (!name.equals("inputs.json")) {
            assertThat(Cli.run("pipeline", out.resolve("pipeline.yaml").toString(), "--model",
                    Clone.releases().resolve("model").toString()).refusal())
                    .contains(cause, out.resolve(name).toString());
        }
        assertThat(TinyRlhf.files(out)).map(FileDigest::of).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0714b485", "f3661ea5", "2d411023", "457f1745"})
    void theSameCommandFindsAllStagesDone(String release) throws IOException {
        copy(release + "/rlhf-finished");
        for (Cli cli : List.of(resume(), resume())) { // the first one adds today's digests
            assertThat(cli.err().lines()).filteredOn(line -> line.contains("already done"))
                    .hasSize(Files.exists(original.resolve("compare")) ? 5 : 4);
        }
        assertThat(out.resolve("model/model.safetensors"))
                .hasSameBinaryContentAs(original.resolve("model/model.safetensors"));
        RunVerdict stored = RunVerdict.read(original).orElseThrow();
        assertThat(RunVerdict.read(out).orElseThrow()).returns(stored.reason(), RunVerdict::reason)
                .usingRecursiveComparison().ignoringFields("headline").isEqualTo(stored);
    }
}
