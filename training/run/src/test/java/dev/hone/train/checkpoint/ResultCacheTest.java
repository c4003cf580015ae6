package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.hub.Models;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.data.DataKind;
import dev.hone.text.encode.Encoded;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.run.OnlineRuns;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ScoreSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultCacheTest {
    private static final Vocabulary VOCABULARY = Vocabulary.read(RecipeRuns.POLICY);

    @TempDir
    Path folder;

    private static Request request(int token, int index, Sampling sampling, int limit) {
        return new Request(new int[]{5, token}, new GenerationConfig(limit, 1, sampling, StoppingCriteria.NEVER),
                DrawKey.of(index));
    }

    private static Request greedy(int token) { return request(token, 0, Sampling.GREEDY, 4); }

    private static Decoder policy(DType dtype) { return Decoder.load(RecipeRuns.POLICY, dtype, Device.CPU); }

    private ResultCache cache(Decoder policy) { return ResultCache.ofRun(new RunFolder(folder), policy, true); }

    /** The number of requests that the cache did not have. A completion repeats its prompt. */
    private static int generated(ResultCache cache, Decoder model, Request... requests) {
        AtomicInteger count = new AtomicInteger();
        List<Rollout> found = cache
                .during(() -> ResultCache.completions(model, VOCABULARY, List.of(requests), missing -> {
                    count.addAndGet(missing.size());
                    return missing.stream().map(each -> new Rollout(each.key().prompt(), 0, each.ids(), each.ids(),
                            new float[2], new float[2], List.of(), StopReason.LENGTH, Optional.empty())).toList();
                }));
        for (int i = 0; i < requests.length; i++) {
            assertThat(found.get(i).completionIds()).isEqualTo(requests[i].ids());
            assertThat(found.get(i).prompt()).isEqualTo(requests[i].key().prompt());
        }
        return count.get();
    }

    @Test
    void completionsAreBoundToWeightsPromptsAndSettings() {
        try (Decoder policy = policy(DType.FLOAT32);
                Decoder same = policy(DType.FLOAT32);
                Decoder rounded = policy(DType.BFLOAT16)) {
            ResultCache cache = cache(policy);
            assertThat(generated(cache, policy, greedy(6), greedy(7), greedy(6))).isEqualTo(2);
            assertThat(generated(cache, policy, request(7, 3, Sampling.GREEDY, 4), greedy(8))).isOne();
            assertThat(generated(cache, same, greedy(6))).isZero();
            assertThat(generated(cache, rounded, greedy(6))).isOne();
            assertThat(generated(cache, policy, request(6, 0, Sampling.GREEDY, 5), request(6, 0, Sampling.of(1, 0), 4),
                    request(6, 1, Sampling.of(1, 0), 4), request(6, 0, Sampling.of(1, 1), 4))).isEqualTo(4);
            policy.parameters().getLast().value().mulInPlace(2);
            assertThat(generated(cache, policy, greedy(6))).isOne();
            policy.parameters().getLast().value().mulInPlace(0.5);
            assertThat(generated(cache, policy, greedy(7))).isZero();
        }
    }

    @Test
    void completionsAreBoundToTheirStopStrings() {
        Function<List<String>, Request> stopping = strings -> new Request(new int[]{5, 6},
                new GenerationConfig(4, 1, Sampling.GREEDY, new StoppingCriteria(Set.of(), strings)), DrawKey.of(0));
        try (Decoder policy = policy(DType.FLOAT32)) {
            assertThat(generated(cache(policy), policy,
                    Stream.of(List.of("a", "b"), List.of("a, b"), List.<String>of(), List.of("a", "b")).map(stopping)
                            .toArray(Request[]::new)))
                    .isEqualTo(3);
        }
    }

    @Test
    void bothDigestsOfAFolderShowAChangeOfALargeFile() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve("model.safetensors").toFile(), "rw")) {
            file.setLength(FolderDigests.LARGE_BYTES + 1);
            Supplier<List<String>> digests = () -> List.of(new FolderDigests().of(folder),
                    FolderDigests.checksum(folder));
            Files.setLastModifiedTime(folder.resolve("model.safetensors"), FileTime.fromMillis(0));
            List<String> before = digests.get();
            assertThat(digests.get()).isEqualTo(before);
            file.seek(FolderDigests.LARGE_BYTES);
            file.write(1);
            assertThat(digests.get()).doesNotContainAnyElementsOf(before);
        }
    }

    @Test
    @Tag("slow")
    void evaluationsThatChooseNoModelShareTheCompletionsOfTheVerdict() throws IOException {
        OnlineRuns runs = OnlineRuns.in(folder);
        String settings = "--max_steps 2 --learning_rate 1e-2 --num_generations 4 --verdict true --eval_split 0.25 ";
        runs.run("grpo", "alone", (settings + "--eval_strategy no").split(" "));
        runs.run("grpo", "shared", (settings + "--eval_steps 2 --load_best_model_at_end false").split(" "));
        runs.run("grpo", "choosing", (settings + "--eval_steps 2").split(" "));
        assertThat(completions("shared")).isNotEmpty().containsExactlyInAnyOrderElementsOf(completions("alone"));
        assertThat(folder.resolve("shared/verdict.json")).hasSameTextualContentAs(folder.resolve("alone/verdict.json"));
        assertThat(runs.history("shared").curve("eval_reward").ys()).hasSize(2)
                .isNotEqualTo(runs.history("choosing").curve("eval_reward").ys());
        assertThat(Files.readAllLines(folder.resolve("shared/results.cache")))
                .as("the last evaluation has its own line")
                .hasSize(Files.readAllLines(folder.resolve("alone/results.cache")).size() + 1);
    }

    private List<String> completions(String run) {
        List<String> keys = new ArrayList<>();
        new ResultFile(new RunFolder(folder.resolve(run)).results()).read(entry -> keys.add(entry.key()));
        return keys;
    }

    @Test
    void onlyTheDamagedLinesOfTheFileAreComputedAgain() throws IOException {
        try (Decoder policy = policy(DType.FLOAT32)) {
            ResultCache first = cache(policy);
            IntStream.of(6, 7, 8).forEach(token -> generated(first, policy, greedy(token)));
            Path file = new RunFolder(folder).results();
            byte[] bytes = Files.readAllBytes(file);
            bytes[100] ^= (byte) 0x81;
            Files.write(file, Arrays.copyOf(bytes, bytes.length - 9));
            ResultCache resumed = cache(policy);
            assertThat(IntStream.of(6, 7, 8).map(token -> generated(resumed, policy, greedy(token))))
                    .containsExactly(1, 0, 1);
            assertThat(generated(cache(policy), policy, greedy(6), greedy(7), greedy(8))).isZero();
        }
    }

    @Test
    @Tag("slow")
    void aLaterStageHasTheScoresOfAMergedRewardModelUnlessSavingHasRoundedIt() {
        assertThat(scoredAgain("fp32")).isZero();
        assertThat(scoredAgain("bf16")).isEqualTo(24);
    }

    private int scoredAgain(String saved) {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path pairs = runs.data("reward");
        List<String> words = runs.words(saved, RecipeRuns.POLICY, pairs, "--eval_data", pairs.toString(), "--max_steps",
                "2", "--learning_rate", "1e-2", "--train_mode", "lora", "--merge_adapter", "true", "--save_dtype",
                saved);
        Path model = ResultCache.afterStages(List.of(), () -> runs.run("reward", () -> false, words)).model();
        JobSettings job = RecipeRuns.settings("reward", words);
        List<Encoded> rows = TrainingData
                .forScores(DataKind.PREFERENCES, job.text(), job.data(), job.own(LabelledSettings.class),
                        SampleOrder.Reads.ALL, ScoreSettings.reading(job).input())
                .heldOut().stream().flatMap(pair -> Stream.of(pair.sequence(0), pair.sequence(1))).toList();
        AtomicInteger count = new AtomicInteger();
        try (RewardModel reward = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            List<double[]> expected = new RewardScorer(reward, 512).score(rows);
            assertThat(Activity.during("scoring", () -> {
                assertThat(new RewardScorer(reward, 512).score(List.of(rows.get(1), rows.get(0), rows.get(1))).get(2))
                        .containsExactly(expected.get(1), within(1e-5));
                return Activity.ofThisThread().text();
            })).as("equal texts are scored once").hasValue("scoring (2 scores so far)");
            List<double[]> found = ResultCache.afterStages(List.of(folder.resolve(saved)), ResultCache::inMemory)
                    .scores(reward, rows, missing -> {
                        count.addAndGet(missing.size());
                        return missing.stream().map(row -> expected.get(rows.indexOf(row))).toList();
                    });
            for (int i = 0; i < rows.size(); i++) {
                assertThat(found.get(i)).containsExactly(expected.get(i), within(1e-5));
            }
        }
        return count.get();
    }

    @Test
    @Tag("slow")
    void aResumedRunGeneratesNothingTwiceAndHasTheVerdictOfAnUnbrokenOne() throws IOException {
        OnlineRuns runs = OnlineRuns.in(folder);
        String settings = "--max_steps 2 --learning_rate 1e-2 --num_generations 4 --verdict true --samples 2";
        runs.run("grpo", "whole", settings.split(" "));
        runs.run("grpo", "broken", (settings + " --stop_at 1").split(" "));
        runs.run("grpo", "broken", (settings + " --resume true").split(" "));
        RunFolder whole = new RunFolder(folder.resolve("whole"));
        RunFolder broken = new RunFolder(folder.resolve("broken"));
        assertThat(whole.verdict()).content().contains("mean reward went from");
        assertThat(broken.results()).isNotEmptyFile().hasSameBinaryContentAs(whole.results());
        assertThat(broken.verdict()).hasSameTextualContentAs(whole.verdict());
        Files.writeString(broken.results(), "damaged");
        runs.run("grpo", "broken", (settings + " --resume true").split(" "));
        assertThat(broken.verdict()).hasSameTextualContentAs(whole.verdict());
    }
}
