package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.text.DataException;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs that generate completions in the background. */
@Timeout(300)
@Tag("slow")
class AsynchronousRunTest {
    /** Takes a different time for each batch, so that runs that depend on time would differ. */
    private static final RewardFunction SLOW = input -> {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextInt(3));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return OnlineRuns.EVEN.score(input);
    };

    @TempDir
    Path folder;

    private OnlineRuns runs;

    @BeforeEach
    void runs() { runs = OnlineRuns.in(folder); }

    @AfterEach
    void noThreadIsLeft() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("rollouts")) { // an executor counts as ended just before its threads do
                assertThat(thread.join(Duration.ofSeconds(10))).as(thread.getName()).isTrue();
            }
        }
    }

    private RunSummary run(String line, String out, BooleanSupplier stop, RewardFunction reward, String... more) {
        List<String> settings = new ArrayList<>(List.of(line.split(" ")).subList(1, line.split(" ").length));
        settings.addAll(List.of("--learning_rate", "3e-3"));
        settings.addAll(List.of(more));
        return runs.run(line.split(" ")[0], stop, reward,
                runs.words(out, runs.prompts(), settings.toArray(String[]::new)));
    }

    private double[] curve(String out, String metric) { return runs.history(out).curve(metric).ys(); }

    /** The result depends on the settings alone, not on the speed of sampler and trainer. */
    @ParameterizedTest
    @CsvSource({"grpo --num_generations 4 --max_staleness 1 --max_steps 6, 3",
            "grpo --num_generations 4 --max_staleness 3 --max_steps 8 --num_iterations 2 --beta 0.04, 3",
            "ppo --max_staleness 2 --max_steps 5, 2",
            "rloo --num_generations 2 --kl_coef 0.1 --max_staleness 1 --max_steps 5 --train_mode lora, 4",
            "grpo --num_generations 4 --max_staleness 2 --dynamic_sampling --max_steps 5, 2"})
    void stoppedAndResumedEqualsUnbrokenBitForBit(String line, int stop) {
        run(line, "whole", () -> false, SLOW);
        AtomicInteger steps = new AtomicInteger();
        assertThat(run(line, "broken", () -> steps.incrementAndGet() == stop, SLOW).steps()).isEqualTo(stop);
        run(line, "broken", () -> false, SLOW, "--resume", "true");
        String weights = line.contains("lora") ? "adapter_model.safetensors" : "model.safetensors";
        assertThat(folder.resolve("broken/model", weights))
                .hasSameBinaryContentAs(folder.resolve("whole/model", weights));
        for (String metric : List.of("loss", "reward", "sampling/staleness",
                "sampling/importance_sampling_ratio/mean")) {
            assertThat(curve("broken", metric)).as(metric).isEqualTo(curve("whole", metric));
        }
    }

    @Test
    void completionsAreAsOldAsTheSettingAllows() {
        run("grpo --num_generations 4 --max_staleness 2 --max_steps 5", "ahead", () -> false, OnlineRuns.EVEN);
        run("grpo --num_generations 4 --max_steps 5", "inTurn", () -> false, OnlineRuns.EVEN);
        assertThat(curve("ahead", "sampling/staleness")).containsExactly(0, 1, 2, 2, 2);
        assertThat(curve("ahead", "reward")[0]).isEqualTo(curve("inTurn", "reward")[0]);
        assertThat(curve("ahead", "loss")[0]).isEqualTo(curve("inTurn", "loss")[0]);
        double[] ratios = curve("ahead", "sampling/importance_sampling_ratio/mean");
        assertThat(ratios[0]).isCloseTo(1, within(1e-5));
        assertThat(Arrays.stream(ratios).skip(1)).allMatch(ratio -> Math.abs(ratio - 1) > 1e-5);
        assertThat(runs.history("ahead").last("background/rollout").orElseThrow()).isPositive();
        assertThat(runs.history("inTurn").last("sampling/staleness")).isEmpty();
    }

    /** Copies of all kinds of policies; the first step compares the log-probs of sampler and trainer. */
    @ParameterizedTest
    @ValueSource(strings = {"a2c", "ppo-lag --cost length(target=5)", "a2po --num_value_samples 2", "flowrl",
            "target-po", "gmpo --train_mode qlora", "reinforce --num_layers_unfrozen 1",
            "reinforce++ --train_mode prompt_tuning"})
    void everyMethodLearns(String line) {
        run(line + " --max_staleness 1 --max_steps 3", "run", () -> false, OnlineRuns.EVEN);
        assertThat(curve("run", "sampling/staleness")).containsExactly(0, 1, 1);
        assertThat(curve("run", "sampling/sampling_logp_difference/mean")[2]).isBetween(1e-7, 0.5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"token_truncate", "token_mask", "sequence_truncate", "sequence_mask"})
    void weightsHaveALimit(String mode) {
        run("grpo --num_generations 4 --max_staleness 2 --max_steps 5 --importance_sampling_cap 1.01"
                + " --importance_sampling_mode " + mode, "run", () -> false, OnlineRuns.EVEN);
        RunHistory history = runs.history("run");
        assertThat(history.last("sampling/importance_sampling_ratio/max").orElseThrow()).isLessThanOrEqualTo(1.0101);
        assertThat(history.last("sampling/frac_modified_importance_sampling_ratio").orElseThrow()).isBetween(0.01,
                0.99);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aRewardWithoutAnyScoreEndsTheRun(int staleness) {
        AtomicInteger calls = new AtomicInteger();
        RewardFunction failing = input -> {
            if (calls.incrementAndGet() > 16) { throw new IllegalStateException("the judge is down"); }
            return OnlineRuns.EVEN.score(input);
        };
        assertThatThrownBy(() -> run("grpo --num_generations 4 --max_steps 9 --max_staleness " + staleness, "run",
                () -> false, failing)).isInstanceOf(DataException.class)
                .hasMessageContaining("no completion to learn from").hasMessageContaining("the judge is down");
        assertThat(curve("run", "reward")).hasSizeLessThanOrEqualTo(2); // later generations can be scored first
    }

    @Test
    void unsuitableSettingsAreRefused() {
        for (String line : List.of("nlpo", "trpo", "sdpo --num_generations 4", "nash-md")) {
            assertThatThrownBy(() -> run(line + " --max_staleness 1", "run", () -> false, OnlineRuns.EVEN))
                    .isInstanceOf(ConfigException.class).hasMessageContaining("max_staleness: found 1, expected 0");
        }
        List<String> split = runs.words("run", runs.prompts(), "--max_staleness", "1", "--tensor_parallel_size", "2");
        assertThatThrownBy(() -> Recipes.require(RecipeRuns.settings("grpo", split)))
                .isInstanceOf(ConfigException.class).hasMessageContaining("1 with max_staleness");
    }

    /** Half of the groups have equal rewards, so that dynamic sampling needs further attempts. */
    private static final RewardFunction SOMETIMES = input -> input.fact("answer").orElseThrow().matches(".*[02468]")
            ? OnlineRuns.EVEN.score(input)
            : Score.of(0);

    private void onTwoRanks(String line, String out, int stop, String... more) throws Exception {
        List<String> settings = new ArrayList<>(List.of((line + " --learning_rate 3e-3").split(" ")));
        settings.addAll(List.of(more));
        List<String> words = runs.words(out, runs.prompts(), settings.stream().skip(1).toArray(String[]::new));
        RankThreads.run(2, ranks -> {
            AtomicInteger steps = new AtomicInteger();
            return Recipes.job(RecipeRuns.settings(settings.getFirst(), words), new TrainingJob.RunContext(words,
                    new PrintStream(runs.told(), true), () -> steps.incrementAndGet() == stop, ranks),
                    List.of(NamedReward.of("own", SOMETIMES)), List.of()).run();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpo --num_generations 2 --max_staleness 2 --dynamic_sampling",
            "grpo --num_generations 4 --max_staleness 1 --train_mode lora --sharding zero3",
            "ppo --max_staleness 1 --sharding zero3 --model_placement policy+reference,critic"})
    void twoRanksThatStopAndResumeLearnLikeOne(String settings) throws Exception {
        String line = settings + " --max_steps 4";
        run(line, "alone", () -> false, SOMETIMES);
        onTwoRanks(line, "ranks", 2);
        onTwoRanks(line, "ranks", 0, "--resume", "true");
        assertThat(curve("ranks", "reward")).isEqualTo(curve("alone", "reward"));
        assertThat(curve("ranks", "sampling/staleness")).isEqualTo(curve("alone", "sampling/staleness"));
        for (String metric : List.of("loss", "sampling/importance_sampling_ratio/mean")) {
            assertThat(curve("ranks", metric)).as(metric).containsExactly(curve("alone", metric), within(1e-3));
        }
    }
}
