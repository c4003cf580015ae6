package dev.hone.pipeline.rlhf;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubFolder;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.testkit.Golden;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.train.run.TrainingJob;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of {@code hone rlhf} and its stage {@code rate}, without any training. */
@Tag("slow")
class RatedRunTest {
    private static final int PAIRS = 30;
    private static final Path MODEL = Golden.path("runs/init");

    @TempDir
    Path out;
    private final List<String> prompts = new ArrayList<>(IntStream.range(0, 24).mapToObj(i -> "Ask " + i).toList());
    private Optional<String> unused = Optional.empty();

    private RatingFolder folder() { return new RatingFolder(out.resolve("ratings/rate")); }

    /** Divides the prompts, and returns whether the stage has finished. */
    private boolean start(Map<String, Object> flags) throws IOException {
        RlhfSettings settings = ConfigReader.record(RlhfSettings.class, Map.of("model", MODEL, "out", out, "rater",
                "people", "chat_template", "none", "prompts", List.of(Files.write(out.resolve("given.txt"), prompts))));
        StageRows rows = RlhfData.write(settings, List.of(RlhfSettings.Method.GRPO), out.resolve("new"), _ -> {})
                .rows();
        unused = new RatedRun(out).unusedRatings(settings, rows, () -> false);
        HubFolder.remove(out.resolve("data"));
        Path data = Files.move(rows.folder(), out.resolve("data"));
        Map<String, Object> values = Results.row("model", MODEL, "out", out.resolve("rate"), "rater", "people",
                "ratings", 2 * PAIRS, "data", List.of(data.resolve("prompts.jsonl")), "eval_data",
                List.of(data.resolve("prompts-held-out.jsonl")), "chat_template", "none", "max_completion_length", 3,
                "keep_truncated", true, "dtype", "fp32");
        values.putAll(flags);
        RatingStage stage = new RatingStage(Optional.empty());
        return stage.perform(stage.reader().bind(values, "test"),
                new TrainingJob.RunContext(List.of(), new PrintStream(OutputStream.nullOutputStream()), () -> false))
                .finished();
    }

    /** Prefers the first answer on the page, and returns prompt, winner and loser. */
    private List<String> rate(AnswerSet set, boolean allBad, String written) {
        Item item = set.item();
        try (SyncedLog log = SyncedLog.open(new AnnotationFolder(folder().path()).judgements(), _ -> {}, _ -> {})) {
            log.appendWithoutSync(new Judgement(item.id(), item.id(), "rule", Instant.EPOCH, Judgement.State.DONE,
                    List.of(List.of(0), List.of(1)), allBad, written, List.of(), 1).json("rank", "", List.of()));
        }
        return List.of(item.prompt().getLast().content(), item.answers().getFirst(), item.answers().getLast());
    }

    private List<List<String>> rows(String file, String... columns) {
        return Results.rows(out.resolve(file), 1000).stream().map(row -> Stream.of(columns)
                .map(column -> row.at("/" + column + "/0/content").asString().strip()).toList()).toList();
    }

    private List<List<String>> pairs(String file) { return rows("rate/" + file, "prompt", "chosen", "rejected"); }

    private void edit(Random random) {
        prompts.set(random.nextInt(prompts.size()), "Corrected " + random.nextInt(1_000_000));
        prompts.remove(random.nextInt(prompts.size()));
        random.ints(random.nextInt(20), 0, 1_000_000).forEach(number -> prompts.add("New " + number));
        Collections.shuffle(prompts, random);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void eachRatingWhosePromptRemainsIsTrainedOrStaysHeldOut(int seed) throws IOException {
        Random random = new Random(seed);
        Map<List<String>, Boolean> heldOut = new HashMap<>();
        Map<String, Object> flags = Map.of();
        start(flags);
        for (int change = 0; change < 4; change++) {
            List<List<String>> held = rows("data/prompts-held-out.jsonl", "prompt");
            folder().screens().stream().filter(_ -> random.nextInt(3) == 0).map(set -> rate(set, false, ""))
                    .forEach(pair -> heldOut.put(pair, held.contains(pair.subList(0, 1))));
            edit(random);
            int before = heldOut.size();
            heldOut.keySet().removeIf(pair -> !prompts.contains(pair.getFirst()));
            if (change == seed) { flags = Map.of("seed", seed); } // all further answers differ
            start(flags);

            assertThat(unused.orElse("leaves 0 of")).startsWith("leaves " + (before - heldOut.size()) + " of");
            assertThat(folder().open()).isEqualTo(PAIRS - heldOut.size());
        }
        folder().screens().forEach(set -> rate(set, false, ""));

        assertThat(start(flags)).isTrue();
        assertThat(heldOut).containsValues(true, false).allSatisfy((pair, held) -> {
            assertThat(pairs(held ? RatingStage.HELD_OUT : Stage.ROWS)).containsOnlyOnce(pair);
            assertThat(pairs(held ? Stage.ROWS : RatingStage.HELD_OUT)).doesNotContain(pair);
        });
    }

    @Test
    void anAutomaticRaterKeepsItsPairsWhenPromptsAreAdded() throws IOException {
        Map<String, Object> flags = Map.of("rater", "length(target=40,unit=characters)");
        start(flags);
        List<List<String>> before = pairs(Stage.ROWS);
        IntStream.range(0, 50).forEach(i -> prompts.addFirst("New " + i));
        start(flags);
        assertThat(pairs(Stage.ROWS)).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void aWrittenAnswerWinsItsPairsAndReplacesTheDemonstration() throws IOException {
        start(Map.of());
        List<AnswerSet> sets = folder().screens();
        List<String> corrected = rate(sets.get(0), false, "<b>=1</b>");
        List<String> bad = rate(sets.get(1), true, "Right.");
        sets.subList(2, 4).forEach(set -> rate(set, false, ""));
        assertThat(folder().tooFew()).get().asString().contains("4 and 0");
        rate(sets.get(4), false, "Held out.");
        folder().finish();

        assertThat(start(Map.of())).isTrue();
        assertThat(pairs(Stage.ROWS)).contains(corrected, List.of(corrected.get(0), "<b>=1</b>", corrected.get(1)),
                List.of(bad.get(0), "Right.", bad.get(2))).doesNotContain(bad);
        assertThat(rows("rate/preferred.jsonl", "completion")).hasSize(4)
                .contains(List.of("<b>=1</b>"), List.of("Right."));
    }

    private List<String> answers(Map<String, Object> flags, int side) throws IOException {
        Files.deleteIfExists(out.resolve("rate/samples.cache"));
        start(flags);
        return folder().asked().stream().map(set -> set.prompt() + set.answers().get(side).text()).toList();
    }

    @Test
    void pairsFollowTheModelsOwnSamplingUnlessItGivesOneAnswer(@TempDir Path model) throws IOException {
        try (Stream<Path> files = Files.list(MODEL)) {
            for (Path file : files.toList()) { Files.copy(file, model.resolve(file.getFileName())); }
        }
        List<String> usual = answers(Map.of(), 0);
        Results.replace(model.resolve("generation_config.json"),
                Map.of("do_sample", true, "top_k", 3, "temperature", 0.5));
        assertThat(answers(Map.of("model", model), 0)).isEqualTo(answers(Map.of("top_k", 3, "temperature", 0.5), 0))
                .isNotEqualTo(usual);
        assertThat(answers(Map.of("model", model, "top_k", 0, "temperature", 1), 0)).isEqualTo(usual);
        Results.replace(model.resolve("generation_config.json"), Map.of("do_sample", true, "top_k", 1));
        assertThat(answers(Map.of("model", model), 0)).isEqualTo(usual);
    }

    @Test
    void theDeliveredAnswerCanBeOneSideOfEachPair() throws IOException {
        Map<String, Object> flags = Map.of("delivered_answer", true, "ratings", 100);
        assertThat(Set.copyOf(answers(flags, 0))).hasSameSizeAs(prompts);
        assertThat(Set.copyOf(answers(flags, 1))).hasSize(50);
    }
}
