package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.cli.main.Cli;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.RatingTeam;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.testkit.Clone;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.annotation.SyncedLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** People's ratings in {@code hone rlhf}: over changes, rounds and versions. A rule stands in for the people. */
@Tag("slow")
class RatingTeamTest {
    private static final String SHORT = " --chat_template chatml --dtype fp32 --threads 1 --verdict false --max_steps 1"
            + " --per_device_train_batch_size 8 --num_generations 4 --max_completion_length 4 --keep_truncated true"
            + " --answer_temperature 1 --learning_rate 0.01 --gate_accuracy 1e-9 --rater people --ratings 40";

    @TempDir
    Path folder;

    private Path out() { return folder.resolve("run"); }

    private Path prompts(int first, int end) throws IOException {
        return Files.write(folder.resolve("prompts.txt"),
                IntStream.range(first, end).mapToObj(i -> "Ask " + i).toList());
    }

    private Cli rlhf(String flags) {
        return Cli.run(("rlhf --model " + Cli.MODEL + " --out " + out() + " --prompts " + folder.resolve("prompts.txt")
                + SHORT + flags).split(" "));
    }

    private static String printed(Cli cli, int code) {
        assertThat(cli.code()).as(cli.err()).isEqualTo(code);
        return cli.err() + cli.out();
    }

    /** Ranks the answers of the first open screens from Z to A, as in the stored runs, and returns their number. */
    static int rate(Path run, int most, String written) {
        RatingFolder round = RatingFolder.waiting(run).orElseThrow();
        List<Item> items = round.rankings().stream().filter(each -> each.state() == Ranking.State.OPEN).limit(most)
                .map(each -> each.set().item()).toList();
        try (SyncedLog log = SyncedLog.open(new AnnotationFolder(round.path()).judgements(), _ -> {}, _ -> {})) {
            items.forEach(item -> log.append(new Judgement(item.id(), item.id(), "rule", Instant.EPOCH,
                    Judgement.State.DONE,
                    item.answers().stream().sorted(Comparator.reverseOrder())
                            .map(text -> List.of(item.answers().indexOf(text))).toList(),
                    false, written, List.of(), 1).json("rank", "", List.of())));
        }
        return items.size();
    }

    private static List<String> texts(Path run, String file, String column) {
        return Results.rows(run.resolve(file + ".jsonl"), 1000).stream()
                .map(row -> row.at("/" + column + "/0/content").asString()).toList();
    }

    @Test
    void aTeamWritesAnAnswerStopsEarlyAndStartsTheNextRound() throws IOException {
        prompts(0, 30);
        Path guidelines = Files.writeString(folder.resolve("guidelines.txt"), "Be <b>fair</b>.");
        assertThat(printed(rlhf(" --annotators_per_record 2 --guidelines " + guidelines), PipelineOutput.WAITING))
                .contains("people rate up to 60 screens", "people now rate 40 screens", "the later stages take")
                .containsOnlyOnce("http://127.0.0.1").doesNotContain("stopped");
        rate(out(), 1, "Written.");
        assertThat(rlhf(" --resume --enough_ratings").refusal()).contains("so far: 1 and 0");
        rate(out(), 14, "");
        Path file = out().resolve("pipeline.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("beta: .*", "beta: 0.125"));

        printed(rlhf(" --resume --enough_ratings"), PipelineOutput.WAITING);
        assertThat(file).content().contains("beta: 0.125", "stage rate/preferred.jsonl", "model: stage imitate");
        assertThat(texts(out(), "rate/preferred", "completion")).hasSize(12).contains("Written.");
        assertThat(out().resolve("imitate/model")).isDirectory();
        rate(out(), 6, "");
        String command = printed(rlhf(" --resume --enough_ratings"), 0).lines()
                .filter(line -> line.startsWith("next round:")).findFirst().orElseThrow();

        prompts(0, 60);
        printed(Cli.run((command.replaceFirst(".*? hone ", "") + " --write_only").split(" ")), 0);
        Path next = folder.resolve("run-round-2");
        List<String> held = texts(next, "data/prompts-held-out", "prompt");
        assertThat(held).containsAll(texts(out(), "data/prompts-held-out", "prompt"))
                .doesNotContainAnyElementsOf(texts(out(), "data/prompts", "prompt"));
        assertThat(texts(next, "data/earlier-pairs", "chosen"))
                .containsExactlyInAnyOrderElementsOf(texts(out(), "rate/rows", "chosen"));
        assertThat(texts(next, "data/earlier-pairs-held-out", "prompt")).hasSizeGreaterThan(6).isSubsetOf(held);
        assertThat(next.resolve("pipeline.yaml")).content().contains("model: " + out().resolve("model"),
                "data/earlier-pairs.jsonl", "earlier_ratings: 40");
        assertThat(RatingRules.read(next.resolve("ratings"))).isEqualTo(new RatingRules(2, "Be <b>fair</b>."));

        prompts(100, 130);
        assertThat(rlhf(" --resume").refusal()).contains("15 of the 15 ratings of the stage rate unused",
                "6 of the 6 ratings of the stage compare");
        assertThat(printed(rlhf(" --overwrite --write_only"), 0)).contains("warning: this change leaves 6 of the 6");
    }

    @Test
    void aTakenPortAndTooFewRowsAreNamedBeforeAnyStage() throws IOException {
        Path prompts = prompts(0, 12);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(rlhf(" --port " + taken.getLocalPort()).refusal()).contains("" + taken.getLocalPort());
        }
        assertThat(out().resolve("pipeline.yaml")).doesNotExist();
        assertThat(printed(rlhf(" --write_only --port 8123"), 0)).contains("4 held-out prompts, so it cannot decide",
                "20 pairs are too few");
        printed(rlhf(" --write_only --allowed_hosts team.example --public_url https://team.example/rate"), 0);
        assertThat(RatingTeam.address(out())).isEqualTo(Map.of("port", 8123, "allowed_hosts", List.of("team.example"),
                "public_url", "https://team.example/rate"));
        assertThat(Cli.run(("rlhf --model " + Cli.MODEL + " --out " + out() + " --prompts " + prompts
                + " --rater exact_match --port 8123 --previous " + folder).split(" ")).refusal())
                .contains("2 mistakes", "Add --rater people");
    }

    private String resumeStored(String run, int code, String... flags) throws IOException {
        Path original = Clone.releases().resolve(run);
        if (!Files.exists(out())) { TinyRlhf.copy(original, Files.createDirectory(out())); }
        return printed(StoredRlhfTest.resume(original, out(), flags), code);
    }

    private void assertSameScreens(String name, String stage, int count) {
        RatingFolder stored = new RatingFolder(Clone.releases().resolve(name, "ratings", stage));
        assertThat(RatingFolder.waiting(out()).orElseThrow().screens()).hasSize(count)
                .containsExactlyInAnyOrderElementsOf(stored.screens());
    }

    @Test
    void aReleasedRoundAsksOnlyForItsOpenPairs() throws IOException {
        resumeStored("2d411023/rlhf-rating", PipelineOutput.WAITING);
        assertSameScreens("2d411023/rlhf-rating", "rate", 20);
        rate(out(), 20, "");
        resumeStored("2d411023/rlhf-rating", PipelineOutput.WAITING);
        assertThat(texts(out(), "rate/rows", "chosen")).containsExactlyInAnyOrderElementsOf(
                texts(Clone.releases().resolve("2d411023/rlhf-comparing"), "rate/rows", "chosen"));
        assertThat(out().resolve("grpo/model")).isDirectory();
    }

    @Test
    void aReleasedComparisonTrainsNothingAndAsksOnlyForItsOpenPrompts() throws IOException {
        assertThat(resumeStored("2d411023/rlhf-comparing", PipelineOutput.WAITING).lines())
                .filteredOn(line -> line.contains("already done")).hasSize(4);
        assertSameScreens("2d411023/rlhf-comparing", "compare", 9);
        rate(out(), 9, "");
        assertThat(resumeStored("2d411023/rlhf-comparing", 0)).contains("by people");
        assertThat(out().resolve("compare/verdict.json")).content().contains("people have rated samples");
    }

    @Test
    void aReleasedRoundKeepsItsWrittenAnswersAndItsEdits() throws IOException {
        String run = "457f1745/rlhf-rating";
        TinyRlhf.copy(Clone.releases().resolve(run), out());
        Files.delete(out().resolve("ratings/.address.json")); // with a port, the run would serve its page and wait
        resumeStored(run, PipelineOutput.WAITING);
        assertSameScreens(run, "rate", 20);
        Path file = out().resolve("pipeline.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst("beta: .*", "beta: 0.125"));

        resumeStored(run, PipelineOutput.WAITING, "--enough_ratings");

        assertThat(texts(out(), "rate/rows", "chosen").size() + texts(out(), "rate/held-out", "chosen").size())
                .isGreaterThanOrEqualTo(40);
        List<String> written = Results.rows(Clone.releases().resolve(run, "ratings/rate/demonstrations.jsonl"), 9)
                .stream()
                .map(row -> row.findValues("content").getLast().asString()).toList();
        assertThat(written).hasSize(5);
        assertThat(texts(out(), "rate/preferred", "completion")).containsAnyElementsOf(written);
        assertThat(file).content().contains("beta: 0.125", "model: stage imitate", "- stage imitate");
        assertThat(out().resolve("grpo/model")).isDirectory();
    }

    @Test
    void aNextRoundReadsAReleasedOneWithoutChangingIt() throws IOException {
        Path last = TinyRlhf.copy(Clone.releases().resolve("2d411023/rlhf-comparing"), folder.resolve("last"));
        List<FileDigest> before = TinyRlhf.files(last).stream().map(FileDigest::of).toList();
        Files.copy(Clone.releases().resolve("sum-prompts.txt"), folder.resolve("prompts.txt"));
        assertThat(last.toFile().setReadOnly()).isTrue();
        try {
            printed(rlhf(" --write_only --previous " + last), 0);
        } finally {
            assertThat(last.toFile().setWritable(true)).isTrue();
        }
        assertThat(texts(out(), "data/earlier-pairs", "chosen"))
                .containsExactlyInAnyOrderElementsOf(texts(last, "rate/rows", "chosen"));
        assertThat(out().resolve("pipeline.yaml")).content().contains("earlier_ratings: 120");
        assertThat(TinyRlhf.files(last)).map(FileDigest::of).isEqualTo(before);
    }
}
