package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.file.JsonText;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.settings.BetaSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** GRPO with {@code validation_prompts}, {@code kl_discount}, {@code trained_generations} and {@code beta_entropy}. */
class ValidatedRunTest {
    private static final RewardFunction HIGH_IDS = input -> Score
            .of(Arrays.stream(input.completionIds()).average().orElse(0));

    @TempDir
    Path folder;

    private RunSummary run(String out, RewardFunction reward, String flags) {
        Path prompts = RecipeRuns.in(folder).write("prompts.jsonl",
                IntStream.range(0, 8).mapToObj("{\"prompt\": \"What is %d?\"}"::formatted).toList());
        List<String> words = new ArrayList<>(List.of("--model", RecipeRuns.POLICY.toString(), "--data",
                prompts.toString(), "--out", folder.resolve(out).toString()));
        words.addAll(List.of(("--dtype fp32 --chat_template none --samples 0 --lr_scheduler_type constant"
                + " --max_completion_length 4 --per_device_train_batch_size 16 "
                + (flags.contains("--learning_rate") ? "" : "--learning_rate 1e-3 ") + flags)
                .split(" ")));
        return Recipes.job(RecipeRuns.settings("grpo", words),
                new TrainingJob.RunContext(words, new PrintStream(new ByteArrayOutputStream()), () -> false),
                List.of(NamedReward.of("own", reward)), List.of()).run();
    }

    private List<JsonNode> rollouts(String out) throws IOException {
        return Files.readAllLines(folder.resolve(out).resolve("rollouts.jsonl")).stream().map(JsonText.MAPPER::readTree)
                .toList();
    }

    private Set<String> trainedPrompts(String out) throws IOException {
        return rollouts(out).stream().map(row -> row.get("prompt").asString()).collect(Collectors.toSet());
    }

    private double firstValidation(String out) {
        return RecipeRuns.in(folder).history(out).curve("eval_reward").ys()[0];
    }

    @Test
    void aGreedyModelIsValidatedGreedilyAndFewPromptsAreAllTrained() throws IOException {
        run("one", HIGH_IDS, "--validation_prompts 8 --max_steps 4 --seed 1");
        run("other", HIGH_IDS, "--validation_prompts 8 --max_steps 1 --seed 2 --temperature 2");
        assertThat(firstValidation("other")).isEqualTo(firstValidation("one"));
        assertThat(trainedPrompts("one")).hasSize(8);
    }

    @Test
    void aPlateauEndsTheRunWithItsBestStateAlsoAfterAResume() throws IOException {
        run("exact", HIGH_IDS, "--validation_prompts 2 --max_steps 3 --eval_steps 3");
        Set<String> trained = trainedPrompts("exact");
        assertThat(trained).hasSize(6);
        AtomicInteger validated = new AtomicInteger();
        RewardFunction falling = input -> trained.contains(input.prompt())
                ? HIGH_IDS.score(input)
                : Score.of(validated.decrementAndGet());
        String flags = "--validation_prompts 2 --max_steps 30 --eval_steps 3 --early_stopping_patience 2";
        assertThat(run("whole", falling, flags).steps()).isEqualTo(9);
        run("broken", falling, flags + " --stop_at 7");
        assertThat(run("broken", falling, flags + " --resume true").steps()).isEqualTo(9);
        assertThat(SftJobTest.weights(folder.resolve("broken"))).isEqualTo(SftJobTest.weights(folder.resolve("whole")))
                .isEqualTo(SftJobTest.weights(folder.resolve("exact")));
    }

    /** The validation reward jumps at first, and then rises a little, while the policy drifts. */
    private RunSummary drifting(String out, Set<String> trained, AtomicInteger calls, String flags) {
        RewardFunction reward = input -> {
            if (trained.contains(input.prompt())) { return HIGH_IDS.score(input); }
            int validation = calls.getAndIncrement() / 2;
            return Score.of(validation == 0 ? 0 : 100 + validation);
        };
        return run(out, reward, "--validation_prompts 2 --max_steps 9 --eval_steps 3 --verdict false"
                + " --load_best_model_at_end true --learning_rate 3e-2 --kl_samples 16 " + flags);
    }

    @Test
    void aSmallGainFarFromTheReferenceIsNotTheBestStateAlsoAfterAResume() throws IOException {
        run("prompts", HIGH_IDS, "--validation_prompts 2 --max_steps 3 --eval_steps 3");
        Set<String> trained = trainedPrompts("prompts");
        drifting("highest", trained, new AtomicInteger(), "--kl_discount 0");
        drifting("nearest", trained, new AtomicInteger(), "--kl_discount 0.15");
        AtomicInteger calls = new AtomicInteger();
        drifting("broken", trained, calls, "--kl_discount 0.15 --stop_at 4");
        drifting("broken", trained, calls, "--kl_discount 0.15 --resume true");
        assertThat(folder.resolve("highest/best")).hasContent("checkpoint-9");
        assertThat(folder.resolve("nearest/best"))
                .as(Arrays.toString(RecipeRuns.in(folder).history("nearest").curve("objective/kl").ys()))
                .hasContent("checkpoint-3");
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("nearest")));
    }

    private Object weightsAfter(String out, String flags) throws IOException {
        run(out, HIGH_IDS, "--max_steps 3 --verdict false " + flags);
        return SftJobTest.weights(folder.resolve(out));
    }

    @Test
    void anUnsurePolicyGetsASixthOfBetaAlsoAfterAResume() throws IOException {
        Object whole = weightsAfter("whole", "--beta 1.5");
        assertThat(weightsAfter("sure", "--beta 1.5 --beta_entropy 50")).isEqualTo(whole);
        run("unsure", HIGH_IDS, "--max_steps 3 --verdict false --beta 1.5 --beta_entropy 0.01 --stop_at 1");
        assertThat(weightsAfter("unsure", "--beta 1.5 --beta_entropy 0.01 --resume true"))
                .isEqualTo(weightsAfter("sixth", "--beta 0.25")).isNotEqualTo(whole);
        assertThat(new BetaSettings(0.75).factor(1.5)).isEqualTo(0.5);
    }

    @Test
    void onlyTheBestAndTheWorstCompletionsGetAnAdvantage() throws IOException {
        run("run", HIGH_IDS, "--trained_generations 4 --max_steps 1 --temperature 3");
        assertThat(rollouts("run").stream().gather(Gatherers.windowFixed(8))).hasSize(2)
                .allSatisfy(group -> assertThat(
                        group.stream().sorted(Comparator.comparingDouble(row -> row.get("reward").asDouble()))
                                .map(row -> row.has("advantage")))
                        .containsExactly(true, true, false, false, false, false, true, true));
        assertThatThrownBy(() -> run("single", HIGH_IDS, "--trained_generations 1"))
                .hasMessageContaining("trained_generations").hasMessageContaining("at least 2");
    }
}
