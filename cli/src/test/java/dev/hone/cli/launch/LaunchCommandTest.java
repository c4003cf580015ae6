package dev.hone.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.HoneProcess;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranks as processes: what they learn, and that none is left behind. */
@Tag("slow")
class LaunchCommandTest {
    @TempDir
    Path folder;

    private Path data;

    @BeforeEach
    void rows() throws IOException {
        data = Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, 24)
                .mapToObj(i -> "{\"prompt\": \"Say %d: \", \"completion\": \"It is %d.\"}".formatted(i, i)).toList());
    }

    private List<String> training(String out, String... more) {
        List<String> words = new ArrayList<>(List.of("sft", "--model", Cli.MODEL.toString(), "--dtype", "fp32",
                "--data",
                data.toString(), "--out", folder.resolve(out).toString(), "--chat_template", "none", "--samples", "0",
                "--per_device_train_batch_size", "4", "--tensorboard", "false", "--logging_steps", "1"));
        words.addAll(List.of(more));
        return words;
    }

    private HoneProcess launch(List<String> training, String... flags) throws IOException {
        List<String> words = new ArrayList<>(List.of("launch", "--devices", "2"));
        words.addAll(List.of(flags));
        words.addAll(training);
        return HoneProcess.withoutVectors(List.of(), folder.resolve("log"), words);
    }

    /** {@code PipelineCommandTest} and {@code DocCommandsTest} run ranks to their end. */
    @Test
    void twoProcessesLearnWhatOneDoesAndEndWithTheirLauncher() throws Exception {
        try (HoneProcess hone = launch(
                training("two", "--max_steps", "100000", "--save_steps", "6", "--save_total_limit", "1000"))) {
            hone.await(() -> Files.exists(folder.resolve("two", "checkpoint-6")));
            assertThat(hone.log()).containsOnlyOnce("starting\n");
            List<ProcessHandle> ranks = hone.descendants();
            hone.kill();
            for (ProcessHandle rank : ranks) { rank.onExit().get(); }
        }
        Cli alone = Cli.run(training("one", "--max_steps", "100000", "--stop_at", "6").toArray(String[]::new));
        assertThat(alone.code()).as(alone.err()).isZero();
        assertThat(Arrays.copyOf(losses("two"), 6)).containsExactly(losses("one"), within(1e-4));
    }

    private double[] losses(String out) {
        return RunHistory.read(folder.resolve(out, "metrics.jsonl")).curve("loss").ys();
    }

    @Test
    void aRankThatIsKilledEndsAllAndTheyGoOnFromTheirCheckpoint() throws Exception {
        try (HoneProcess hone = launch(training("run", "--max_steps", "100000", "--save_steps", "2"), "--max_restarts",
                "1")) {
            hone.await(() -> Files.exists(folder.resolve("run", "checkpoint-2")));
            List<ProcessHandle> first = hone.descendants();
            assertThat(first).hasSize(2);
            first.getLast().destroyForcibly();
            hone.await(() -> first.stream().noneMatch(ProcessHandle::isAlive) && hone.descendants().size() == 2);
            hone.await(() -> log(hone).contains("resuming after step"));
            assertThat(hone.log()).containsPattern("hone: rank [01] of 2 was killed by signal 9, so all other");
            List<ProcessHandle> second = hone.descendants();
            hone.signal("TERM"); // as a scheduler does: they end after their step, and nobody starts them again
            assertThat(hone.exitCode()).as(hone.log()).isEqualTo(143);
            assertThat(second).noneMatch(ProcessHandle::isAlive);
            assertThat(hone.log()).contains("run the same command with --resume");
        }
    }

    private static String log(HoneProcess hone) {
        try {
            return hone.log();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void mistakesAreToldOnce() {
        Cli none = Cli.run("launch", "--devices", "2");
        assertThat(none.refusal()).contains("launch: found no method, expected a command that trains");
        assertThat(Cli.run("launch", "--devices", "2", "doctor").refusal()).contains("found doctor");
        Cli wrong = Cli.run("launch", "--devices", "2", "sft", "--learning_rat", "1");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err()).containsOnlyOnce("learning_rat: found an unknown");
    }

    @Test
    void whatStartsAgainGoesOn() {
        assertThat(RankProcesses.resumed(List.of("sft", "--overwrite", "--out", "a", "--resume-from-checkpoint=true",
                "--resume", "false", "--packing", "true"))).containsExactly("sft", "--out", "a", "--packing", "true",
                        "--overwrite=false", "--resume=true");
    }
}
