package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.model.HubFolder;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineStage;
import dev.hone.pipeline.PipelineState;
import dev.hone.testkit.Shared;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A finished {@code hone rlhf} of commit 0714b485 stays finished, and an interrupted one continues. */
@Tag("slow")
class StoredRlhfTest {
    @TempDir
    Path out;
    private Path stored;
    private Path original;

    @BeforeEach
    void copy() throws IOException {
        stored = Shared.path("stored").orElseGet(() -> Assumptions.abort("the stored runs are missing"));
        original = stored.resolve("0714b485/rlhf-finished");
        copy(original);
        updateDigests(PipelineState.read(original));
    }

    private Cli resume() throws IOException {
        String heading = Files.readAllLines(out.resolve("pipeline.yaml")).getFirst();
        Cli cli = Cli.run((heading.replace("# hone ", "") + " --resume").split(" "));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    /** The stored stage has no checkpoints. So it runs once, and then gets back its manifest with verdict_baseline. */
    @Test
    void anInterruptedLastStageContinuesAndIsComparedWithTheFirstModel() throws IOException {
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

        Cli cli = resume();

        assertThat(manifest).contains("verdict_baseline");
        assertThat(cli.err()).contains("grpo: continues");
        assertThat(stage.resolve("model/model.safetensors")).hasBinaryContent(unbroken);
        assertThat(stage.resolve("verdict-baseline.json")).content().contains("first model").doesNotContain("replaced");
    }

    @Test
    void theSameCommandFindsAllStagesDone() throws IOException {
        Cli cli = resume();

        assertThat(cli.lines()).filteredOn(line -> line.contains("already done")).hasSize(4);
        assertThat(out.resolve("model/model.safetensors"))
                .hasSameBinaryContentAs(original.resolve("model/model.safetensors"));
        assertThat(RunVerdict.read(out)).isPresent().isEqualTo(RunVerdict.read(original));
    }

    /** The files of the pipeline name its first place, which is replaced. */
    private void copy(Path original) throws IOException {
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = out.resolve(original.relativize(file));
                Files.createDirectories(target.getParent());
                Files.write(target, Files.readAllBytes(file));
            }
        }
        for (Path file : List.of(out.resolve("pipeline.yaml"), out.resolve(PipelineState.FILE),
                out.resolve("grpo/manifest.json"))) {
            Files.writeString(file, Pattern.compile("(?<!\\w)/data(/runs/0714b485/rlhf)?")
                    .matcher(Files.readString(file))
                    .replaceAll(place -> Matcher.quoteReplacement((place.group(1) == null ? stored : out).toString())));
        }
    }

    /** Digests include the paths. With the stored paths, today's code must give the stored digests. */
    private void updateDigests(PipelineState original) throws IOException {
        PipelineState moved = PipelineState.read(out);
        Map<String, String> former = new HashMap<>();
        Map<String, String> now = new HashMap<>();
        Path file = out.resolve(PipelineState.FILE);
        for (PipelineStage stage : new PipelinePlan(out.resolve("pipeline.yaml"), Main.COMMANDS.stages()).stages()) {
            PipelineState.Entry entry = original.find(stage).orElseThrow();
            assertThat(stage.digest(entry.settings(), entry.inputs(), former)).isEqualTo(entry.digest());
            former.put(stage.name(), entry.digest());
            now.put(stage.name(), stage.digest(moved.find(stage).orElseThrow().settings(), entry.inputs(), now));
            Files.writeString(file, Files.readString(file).replace(entry.digest(), now.get(stage.name())));
        }
    }
}
