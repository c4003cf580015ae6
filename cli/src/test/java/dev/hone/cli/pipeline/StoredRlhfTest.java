package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineStage;
import dev.hone.pipeline.PipelineState;
import dev.hone.testkit.Shared;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A finished {@code hone rlhf} of commit 0714b485 stays finished. */
@Tag("slow")
class StoredRlhfTest {
    @TempDir
    Path out;
    private Path stored;

    @Test
    void theSameCommandFindsAllStagesDone() throws IOException {
        stored = Shared.path("stored").orElseGet(() -> Assumptions.abort("the stored runs are missing"));
        Path original = stored.resolve("0714b485/rlhf-finished");
        copy(original);
        updateDigests(PipelineState.read(original));
        String heading = Files.readAllLines(out.resolve("pipeline.yaml")).getFirst();

        Cli cli = Cli.run((heading.replace("# hone ", "") + " --resume").split(" "));

        assertThat(cli.code()).as(cli.err()).isZero();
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
        for (Path file : List.of(out.resolve("pipeline.yaml"), out.resolve(PipelineState.FILE))) {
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
