package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.report.RunHistory;
import dev.hone.reward.Score;
import dev.hone.testkit.Golden;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The methods that learn from rewards raise a simple one, and log their metrics. RLOO, REINFORCE, A2C and A*-PO must
 * reach their optimum in {@code KnownOptimumTest} instead.
 */
@Tag("slow")
class OnlineLearningTest {
    @TempDir
    Path folder;

    private static double mean(double[] values, int from, int to) {
        return Arrays.stream(values, from, to).average().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo --num_generations 4", "gmpo --num_generations 4 --num_iterations 2",
            "grpo --num_generations 4 --num_iterations 2 --loss_type spo --scale_rewards mean",
            "grpo --num_generations 4 --entropy_advantage_alpha 0.2 --shortest_limit 3",
            "target-po --num_generations 4",
            "flowrl --num_generations 4 --flowrl_beta 3",
            "reinforce++ --num_mini_batches 2 --num_iterations 2",
            "ppo --num_iterations 2", "ppo --critic shared",
            "nlpo --num_iterations 2 --min_tokens_to_keep 1 --target_update_iterations 3"})
    void theRewardRises(String line) {
        OnlineRuns runs = OnlineRuns.in(folder);
        Stream<String> flags = Arrays.stream(line.split(" ")).skip(1);
        int steps = line.contains("--num_mini_batches 2") ? 60 : 30; // at least 15 generations
        Stream<String> all = Stream.of("--max_steps", String.valueOf(steps), "--learning_rate", "1e-2",
                "--lr_scheduler_type",
                "constant", "--per_device_train_batch_size", "16", "--save_steps", "0");
        RunSummary summary = runs.run(line.split(" ")[0], "run", Stream.concat(flags, all).toArray(String[]::new));
        double[] rewards = runs.history("run").curve("reward").ys();
        assertThat(mean(rewards, steps - 5, steps)).as("%s: %s", line, Arrays.toString(rewards))
                .isGreaterThan(mean(rewards, 0, 3) + 0.15);
        assertThat(summary.metrics()).containsKeys("loss", "grad_norm", "reward", "reward_std", "rewards/own/mean",
                "completions/mean_length", "completions/clipped_ratio",
                "sampling/sampling_logp_difference/mean", "time/rollout", "time/reward", "time/experience");
        assertThat(runs.history("run").curve("sampling/sampling_logp_difference/mean").ys()[0]).isLessThan(1e-4);
    }

    /** A larger model as the reference is a teacher beside rewards: here, where they say nothing, all there is. */
    @Test
    void aReferenceMayBeATeacher() {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(), "--ref_model",
                Golden.path("distill", "runs").resolve("teacher").toString(), "--beta", "1", "--num_generations", "4",
                "--max_steps", "60", "--learning_rate", "5e-3", "--lr_scheduler_type", "constant",
                "--per_device_train_batch_size", "64", "--save_steps", "0");
        runs.run("grpo", () -> false, input -> Score.of(1), words);
        double[] distance = runs.history("run").curve("kl").ys();
        // processors round differently and so sample other completions; this mean varies by 0.01, its limit is 0.06 away
        assertThat(mean(distance, 40, 60)).isLessThan(0.8 * mean(distance, 0, 3));
    }

    static List<String> online() {
        Set<String> later = Set.of("ppo-lag", "trpo", "raft", "rft", "online-dpo", "xpo", "nash-md");
        return Objectives.online().stream().map(Objectives.Entry::name).filter(name -> !later.contains(name)).toList();
    }

    @ParameterizedTest
    @MethodSource("online")
    void theFirstStepStandsAtThePolicyAndItsReference(String command) {
        OnlineRuns runs = OnlineRuns.in(folder);
        Stream<String> beta = command.equals("grpo") ? Stream.of("--beta", "0.1") : Stream.of();
        String[] settings = Stream.concat(beta, Stream.of("--max_steps", "1")).toArray(String[]::new);
        RecipeRuns.withoutGradient(() -> runs.run(command, "run", settings));
        RunHistory history = runs.history("run");
        history.last("val/ratio").ifPresent(ratio -> assertThat(ratio).isCloseTo(1, within(1e-6)));
        history.last("policy/approxkl_avg").ifPresent(moved -> assertThat(moved).isCloseTo(0, within(1e-10)));
        history.last("clip_ratio/region_mean").ifPresent(clipped -> assertThat(clipped).isZero());
        history.last("kl").ifPresent(kl -> assertThat(kl).isBetween(0.0, 1e-10));
        history.last("objective/kl").ifPresent(kl -> assertThat(Math.abs(kl)).isLessThan(1e-4));
    }

    /** A*-PO asks the reference first, leaves out what it cannot do at all, and keeps its answers for the next run. */
    @Test
    void promptsThatTheReferenceCannotDoAreLeftOut() throws java.io.IOException {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> settings = List.of("--max_steps", "3", "--num_value_samples", "3", "--value_cache",
                folder.resolve("values").toString());
        for (String name : List.of("first", "second")) {
            runs.run("a2po", () -> false,
                    input -> input.prompt().contains("Please") ? Score.of(0) : OnlineRuns.EVEN.score(input),
                    runs.words(name, runs.prompts(), settings.toArray(String[]::new)));
            List<String> lines = java.nio.file.Files.readAllLines(folder.resolve(name + "/rollouts.jsonl"));
            assertThat(lines).hasSize(3 * 8).noneMatch(line -> line.contains("Please"));
        }
        assertThat(runs.told().toString()).contains("estimated the values of 3 of 8 prompts");
        assertThat(runs.history("first").curve("v_star").ys()).isEqualTo(runs.history("second").curve("v_star").ys());
        try (Stream<Path> kept = java.nio.file.Files.walk(folder.resolve("values"))) {
            assertThat(kept.filter(java.nio.file.Files::isRegularFile)).hasSize(1);
        }
    }

    /** With fewer prompts than a generation takes, one comes twice, and is answered differently. */
    @Test
    void aPromptThatComesTwiceInAGenerationHasAnswersOfItsOwn() throws java.io.IOException {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path one = runs.write("one", List.of("{\"prompt\": \"Only this?\"}"));
        runs.run("reinforce", () -> false, OnlineRuns.EVEN, runs.words("run", one, "--max_steps", "1"));
        List<String> lines = java.nio.file.Files.readAllLines(folder.resolve("run/rollouts.jsonl"));
        assertThat(lines).hasSize(8);
        assertThat(Set.copyOf(lines)).hasSize(8);
    }

    @Test
    void thePriceOfDistanceHoldsThePolicyNearItsReference() {
        OnlineRuns runs = OnlineRuns.in(folder);
        for (String coefficient : List.of("0.001", "2")) {
            runs.run("rloo", "kl" + coefficient, "--num_generations", "4", "--kl_coef", coefficient, "--max_steps",
                    "30", "--learning_rate", "5e-3", "--per_device_train_batch_size", "16", "--save_steps", "0",
                    "--lr_scheduler_type", "constant");
        }
        double[] free = runs.history("kl0.001").curve("objective/kl").ys();
        double[] held = runs.history("kl2").curve("objective/kl").ys();
        assertThat(mean(held, 20, 30)).isLessThan(0.5 * mean(free, 20, 30));
    }
}
