package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.eval.GateException;
import dev.hone.model.StoredManifest;
import dev.hone.reward.Score;
import dev.hone.tensor.ComputeDType;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RlhfBuilderTest {
    @TempDir
    Path folder;

    private RlhfBuilder builder(int pairs) {
        return Hone.rlhf(Tiny.MODEL).out(folder).chatTemplate("chatml").maxCompletionLength(6)
                .preferences(Tiny.orders(pairs).stream().map(order -> Preference.of(order.question(), "soon", "gone"))
                        .toList())
                .demonstrations(Tiny.demonstrations(8).toList()).with("dtype", ComputeDType.FP32).with("max_steps", 4)
                .with("reward.learning_rate", 3e-3).with("gate_accuracy", 1e-9).with("fail_if_length_suffices", false);
    }

    @Test
    void aProgramStopsResumesAndOpensTheResult() throws IOException {
        CompletableFuture<Training> started = new CompletableFuture<>();
        try (Training training = builder(60).onProgress(_ -> started.join().requestStop()).start()) {
            started.complete(training);
            assertThat(training.await().end()).isEqualTo(Trained.End.STOPPED);
        }
        List<Long> steps = new ArrayList<>();
        Trained run = builder(60).resume(true).onProgress(progress -> steps.add(progress.step())).run();

        assertThat(steps).containsExactly(2L, 3L, 4L, 1L, 2L, 3L, 4L, 1L, 2L, 3L, 4L, 1L, 2L, 3L, 4L);
        assertThat(run.steps()).isEqualTo(4);
        assertThat(Files.readString(run.report()).replace('\u00a0', ' '))
                .contains("<h1>" + run.verdict().headline());
        try (LanguageModel model = LanguageModel.open(run.model())) {
            assertThat(model.answer("Where is order 1?", Trained.End.class)).isIn((Object[]) Trained.End.values());
        }
    }

    record Request(String prompt, String context) {}

    private RlhfBuilder withoutPairs() {
        return Hone.rlhf(Tiny.MODEL).out(folder).chatTemplate("chatml").maxCompletionLength(4)
                .prompts(IntStream.range(0, 60).mapToObj(i -> new Request("Order " + i + "?", "shop")).toList())
                .with("dtype", ComputeDType.FP32).with("verdict", false).with("comparisons", 4);
    }

    @Test
    void aRatersFaultKeepsTheRatingsSoFar() {
        AtomicInteger calls = new AtomicInteger();
        RlhfBuilder builder = withoutPairs().ratings(80).rounds(1).with("max_steps", 1).with("keep_truncated", true)
                .with("gate_accuracy", 1e-9).with("fail_if_length_suffices", false).rater(input -> {
                    if (calls.incrementAndGet() == 40) { throw new IllegalStateException("the database is down"); }
                    assertThat(input.prompt()).containsOnlyOnce(input.fact("context").orElseThrow());
                    return Score.of(input.answer().hashCode());
                });
        assertThatThrownBy(builder::run).hasMessageContaining("the database is down");
        assertThat(builder.resume(true).run().verdict().headline()).contains("the program's rater");
        assertThat(calls.get()).as(
                "one pair is rated again, and three check the rater; the models and the picks are compared on 4 prompts")
                .isBetween(88, 88 + 2 * 4 + 2 * 4);
    }

    @Test
    void aRaterAsTheRewardAlsoEndsTheRunAndKeepsItsScores() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        RlhfBuilder builder = withoutPairs().ratings(64).raterAsReward(true).rater(input -> {
            if (calls.incrementAndGet() == 40) { throw new IllegalStateException("the database is down"); }
            return Score.of(input.answer().length());
        });
        assertThatThrownBy(builder::run).hasMessageContainingAll("the database is down", "resume");
        Path file = folder.resolve("ratings/grpo/scores-0.jsonl");
        assertThat(Files.readAllLines(file)).filteredOn(row -> row.contains("\"rater\":")).hasSize(calls.get() - 1);
        String kept = Files.readString(file);
        assertThat(builder.resume(true).run().verdict().headline()).contains("the program's rater");
        assertThat(file).content().startsWith(kept).isNotEqualTo(kept);
    }

    @Test
    void aRaterNeedNotScoreTheConstantAnswerOfAVerdict() {
        AtomicInteger declined = new AtomicInteger();
        // The rater recognises samples by their log-probs, so the comparison must sample too.
        RlhfBuilder builder = withoutPairs().with("verdict", true).with("answer_temperature", 1);
        builder.ratings(64).raterAsReward(true).rater(input -> {
            float[] logProbs = input.logProbs();
            if (logProbs.length == 0 || logProbs[0] < 0) { return Score.of(input.answer().length()); }
            declined.incrementAndGet();
            return Score.unusable("no model has sampled it");
        }).run();
        assertThat(declined).hasValueGreaterThan(1);
        assertThat(folder.resolve("grpo/verdict.json")).content().contains("mean reward")
                .doesNotContain("gave no score");
    }

    @Test
    void theFunctionsOfAProgramRewardThePolicy() {
        RlhfBuilder builder = withoutPairs().ratings(64).raterAsReward(true)
                .rater(input -> Score.of(input.answer().length()));
        builder.run();
        builder.reward(input -> Score.of(input.answer().contains("e") ? 1 : 0)).overwrite(true).run();
        assertThat(folder.resolve("grpo/metrics.jsonl")).content().contains("rewards/rater", "rewards/custom");
        assertThat(StoredManifest.read(folder.resolve("grpo")).settings()).containsEntry("beta", 0.05);
    }

    @Test
    void aStageThatTheUserAddsToTheFileRuns() throws IOException {
        RlhfBuilder builder = builder(60).with("max_steps", 1).with("verdict", false);
        builder.run();
        Path file = folder.resolve("pipeline.yaml");
        String indent = Files.readString(file).replaceFirst("(?s).*\nstages:\n( *).*", "$1");
        Files.writeString(file,
                indent + "- {name: sample, command: generate, model: stage sft, prompt: Hi, max_new_tokens: 2}\n",
                StandardOpenOption.APPEND);
        builder.run();
        assertThat(folder.resolve("sample/rows.jsonl")).isNotEmptyFile();
    }

    @Test
    void theWarningsOfTheGateAreLogged() {
        List<Preference> contradictory = Tiny.orders(60).stream().map(Tiny.Order::question)
                .flatMap(text -> Stream.of(Preference.of(text, "soon", "gone"), Preference.of(text, "gone", "soon")))
                .toList();
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.hone");
        logger.setFilter(entry -> entry.getLevel().equals(Level.WARNING) && warnings.add(entry.getMessage()));
        try {
            RlhfBuilder builder = builder(60).preferences(contradictory).with("gate_accuracy", "0.9")
                    .with("max_steps", 1).with("verdict", false);
            assertThatThrownBy(builder::run).isInstanceOf(GateException.class);
            warnings.clear(); // only the gate runs again
            assertThatThrownBy(builder::run).isInstanceOf(GateException.class);
        } finally {
            logger.setFilter(null);
        }
        assertThat(warnings).anyMatch(text -> text.startsWith("the accuracy could be chance"));
    }

    @Test
    void valuesKeepTheirTypesAndTheirOrigins() throws IOException {
        Map<String, String> variables = Map.of("note", "one, two");
        RlhfBuilder builder = builder(5).with("sft.chat_template_kwargs", variables).with("verdict", false);
        assertThatThrownBy(builder::run).isInstanceOf(GateException.class);
        Path file = folder.resolve("pipeline.yaml");
        Files.writeString(file, Files.readString(file).replace("save_steps: 0.2", "save_steps: 0.5"));
        Files.move(folder.resolve("sft"), folder.resolve("earlier")); // this setting does not repeat a stage
        assertThatThrownBy(builder::run).isInstanceOf(GateException.class);

        StoredManifest manifest = StoredManifest.read(folder.resolve("sft"));
        assertThat(manifest.settings()).containsEntry("chat_template_kwargs", variables);
        assertThat(manifest.origins()).containsEntry("learning_rate", "chosen by hone rlhf");
        assertThat(Stream.of("max_steps", "save_steps").map(manifest.origins()::get))
                .allMatch(origin -> origin.contains("pipeline.yaml:"));
    }

    @Test
    void safetyLabelsAddACostModel() {
        List<SafetyPreference> rows = Tiny.orders(60).stream()
                .map(order -> SafetyPreference.of(order.question(), "soon", false, "gone", true)).toList();
        builder(60).preferences(rows).with("max_steps", 1).with("cost.max_steps", 10).with("cost.learning_rate", 3e-3)
                .with("reward.max_steps", 10).with("verdict", false).run();

        assertThat(StoredManifest.read(folder.resolve("ppo-lag")).settings()).containsEntry("cost_model",
                folder.resolve("cost/model").toString());
    }

    @Test
    void aModelOfTheRunsOwnFolderIsRefusedBeforeAnyRowIsWritten() throws IOException {
        Path model = Files.createDirectory(folder.resolve("model"));
        assertThatThrownBy(builder(5).with("reward_base", model)::run).hasMessageContaining("overwrite its own input");
        assertThat(folder.toFile().list()).containsExactly("model");
    }

    @Test
    void tooFewPairsKeepTheSftModel() {
        assertThatThrownBy(() -> builder(5).run()).isInstanceOf(GateException.class)
                .hasMessageContaining("5 pairs are too few");
        assertThat(folder.resolve("model/config.json")).exists();
    }
}
