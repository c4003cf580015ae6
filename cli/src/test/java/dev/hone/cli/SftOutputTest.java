package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.HoneProcess;
import dev.hone.tensor.WithReferenceKernels;
import dev.hone.train.checkpoint.Checkpoint;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Output that cannot be written, before a run and in the middle of it. None of it relies on permissions, which root
 * does not have.
 */
@ExtendWith(WithReferenceKernels.class)
@Tag("slow")
class SftOutputTest {
    @TempDir
    Path folder;

    private static void refused(Cli cli, String... words) {
        assertThat(cli.err()).contains(words).doesNotContain("    at ", "internal error");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.out()).isEmpty();
    }

    @Test
    void aFolderBelowAFileIsRefusedBeforeAnythingIsRead() throws Exception {
        Path file = Files.writeString(folder.resolve("file"), "");
        Runs runs = new Runs(folder.resolve("no such data.jsonl"));
        refused(Cli.run(runs.words(file.resolve("run"), 2).toArray(String[]::new)), file.toString(),
                "cannot be written", "give another one with --out");
    }

    @Test
    void aFileThatCannotBeReplacedIsToldAndTheCheckpointsStay() throws Exception {
        Runs runs = Runs.in(folder);
        Path out = folder.resolve("run");
        runs.run(out, 2);
        Files.delete(out.resolve("manifest.json"));
        Files.createDirectories(out.resolve("manifest.json/in the way"));
        refused(Cli.run(runs.words(out, 4, "--resume").toArray(String[]::new)), "manifest.json", "cannot be written");
        Checkpoint.open(out.resolve("checkpoint-2")).close();
    }

    /** Runs words where results go to a place without room. */
    private static final List<String> FULL = List.of("/bin/sh", "-c", "exec \"$@\" > /dev/full", "full");

    @Test
    void resultsThatFindNoRoomAreAFailureAndAReaderWhoLeftIsNone() throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/full")), "no Linux");
        List<String> words = List.of("config", "template", "sft");
        try (HoneProcess hone = HoneProcess.start(FULL, folder.resolve("log"), words)) {
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(2);
            assertThat(hone.log()).contains("cannot be written to standard output", "Free some disk space")
                    .doesNotContain("    at ");
        }
        List<String> left = List.of("/bin/bash", "-c", "set -o pipefail; \"$@\" | true", "left");
        try (HoneProcess hone = HoneProcess.start(left, folder.resolve("log"), words)) {
            assertThat(hone.exitCode()).as(hone.log()).isZero();
        }
    }

    /** A disk of its own, as small as wanted; only root may make one. */
    private Path disk(String size) throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        int mounted = new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", disk.toString())
                .redirectErrorStream(true).redirectOutput(folder.resolve("mount.log").toFile()).start().waitFor();
        assumeTrue(mounted == 0, "needs the right to mount a small tmpfs");
        return disk;
    }

    private static void unmount(Path disk) throws Exception {
        assertThat(new ProcessBuilder("umount", disk.toString()).start().waitFor()).isZero();
    }

    @Test
    void aDiskThatIsTooSmallIsToldBeforeTheFirstStep() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/mount")), "needs mount");
        Path disk = disk("500k");
        try {
            refused(Cli.run(Runs.in(folder).words(disk.resolve("run"), 20).toArray(String[]::new)), "0.5 MB free",
                    "1 checkpoints of 0.4 MB and a model of 0.1 MB", "give another --out");
            assertThat(disk.resolve("run/metrics.jsonl")).doesNotExist();
        } finally {
            unmount(disk);
        }
    }

    @Test
    void whereTheDiskFillsWhileARunLastsItsModelIsStillSaved() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/mount")), "needs mount");
        Path disk = disk("2m");
        Runs runs = Runs.in(folder);
        Path out = disk.resolve("run");
        List<String> words = runs.words(out, 120);
        try (HoneProcess hone = HoneProcess.start(List.of(), folder.resolve("log"), words)) {
            hone.await(() -> Files.exists(out.resolve("metrics.jsonl")));
            long filled = Files.getFileStore(disk).getUsableSpace() - 400_000;
            Files.write(disk.resolve("somebody's"), new byte[(int) filled]);
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(2);
            assertThat(hone.log()).contains("The checkpoint of step 120 was not saved",
                    "The model after step 120 is saved in " + out.resolve("model")).doesNotContain("    at ");
            runs.run(folder.resolve("whole"), 120);
            assertThat(Runs.weights(out.resolve("model"))).isEqualTo(Runs.weights(folder.resolve("whole/model")));
        } finally {
            unmount(disk);
        }
    }

    @Test
    void aRunWaitsForRoomIfNeitherCheckpointNorModelFits() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/mount")), "needs mount");
        Path disk = disk("2m");
        Path out = disk.resolve("run");
        try (HoneProcess hone = HoneProcess.start(List.of(), folder.resolve("log"), Runs.in(folder).words(out, 120))) {
            hone.await(() -> Files.exists(out.resolve("metrics.jsonl")));
            Path filler = Files.write(disk.resolve("filler"),
                    new byte[(int) Files.getFileStore(disk).getUsableSpace() - 60_000]);
            Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> hone.log().contains("the run waits"));
            Files.delete(filler);
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(2); // the last checkpoint is still missing
            assertThat(hone.log()).contains("The model after step 120 is saved");
        } finally {
            unmount(disk);
        }
    }

    @Test
    void aRunTakesNoFurtherStepIfItsBestWeightsAreNotSaved() throws Exception {
        Path shell = Path.of("/bin/bash");
        assumeTrue(Files.isExecutable(shell), "needs a shell that limits the size of files");
        Runs runs = Runs.in(folder);
        Path out = folder.resolve("run");
        String[] flags = {"--eval_split", "0.25", "--eval_steps", "2", "--resume"};
        runs.run(out, 2, flags);
        List<String> limited = List.of(shell.toString(), "-c", "ulimit -f 100 && exec \"$@\"", "limited");
        try (HoneProcess hone = HoneProcess.start(limited, folder.resolve("log"), runs.words(out, 8, flags))) {
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(2);
            assertThat(hone.log())
                    .contains("the run ends after step 4 of 8, because the next step would lose its best");
        }
        runs.run(out, 8, flags);
        runs.run(folder.resolve("whole"), 8, flags);
        assertThat(Runs.weights(out.resolve("model"))).isEqualTo(Runs.weights(folder.resolve("whole/model")));
    }

    @Test
    void otherWeightsDoNotStandInForALostBestCheckpoint() throws IOException {
        Runs runs = Runs.in(folder);
        Path out = folder.resolve("run");
        String[] worst = {"--eval_split", "0.25", "--eval_steps", "1", "--metric_for_best_model", "eval_loss",
                "--greater_is_better", "true", "--resume"};
        runs.run(out, 3, worst);
        Files.writeString(out.resolve(Files.readString(out.resolve("best")).strip()).resolve("model.safetensors"), "x");
        List<String> words = runs.words(out, 4, worst);
        refused(Cli.run(words.toArray(String[]::new)), "no intact checkpoint of the best evaluation");
        words.addAll(List.of("--load_best_model_at_end", "false"));
        assertThat(Cli.run(words.toArray(String[]::new)).code()).isZero();
    }

    @Test
    void aCheckpointThatFindsNoRoomIsToldTheOlderOneOpensAndNothingIsLost() throws Exception {
        Path shell = Path.of("/bin/bash");
        assumeTrue(Files.isExecutable(shell), "needs a shell that limits the size of files");
        Runs runs = Runs.in(folder);
        Path out = folder.resolve("run");
        runs.run(out, 3);
        List<String> limited = List.of(shell.toString(), "-c", "ulimit -f 100 && exec \"$@\"", "limited");
        List<String> words = runs.words(out, 8, "--resume", "--save_steps", "1");
        try (HoneProcess hone = HoneProcess.start(limited, folder.resolve("log"), words)) {
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(2);
            assertThat(hone.log()).contains("resuming after step 3",
                    "warning: The checkpoint of step 4 was not saved", "Training continues.",
                    "hone: The model was not saved", "The checkpoint of step 6 was not saved", "safetensors",
                    "the run ends after step 6 of 8, because 3 checkpoints in a row were not saved",
                    "Older checkpoints are unchanged")
                    .doesNotContain("    at ");
        }
        try (Checkpoint older = Checkpoint.open(out.resolve("checkpoint-3"))) {
            assertThat(older.state().step()).isEqualTo(3);
        }
        assertThat(out).isDirectoryNotContaining("glob:**checkpoint-[4-8]*");
        runs.run(out, 8, "--resume");
        runs.run(folder.resolve("whole"), 8);
        assertThat(Runs.weights(out.resolve("model"))).isEqualTo(Runs.weights(folder.resolve("whole/model")));
    }
}
