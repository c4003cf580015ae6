package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.RunLoop;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What holds a policy back while it learns from rewards: costs, demonstrations, trust regions, limits. */
@Tag("slow")
class OnlineBoundsTest {
    /** Half of what earns also costs. */
    private static final NamedReward EVEN = BoundedRuns.share("even", id -> id % 2 == 0);
    private static final NamedReward FOURTH = BoundedRuns.share("fourth", id -> id % 4 == 0);
    private static final double THRESHOLD = 0.15;
    private static final int STEPS = 40;
    private static final String[] LEARN = {"--max_steps", String.valueOf(STEPS), "--learning_rate", "1e-2",
            "--num_iterations", "2", "--kl_coef", "0", "--save_steps", "0"};

    @TempDir
    Path folder;

    private BoundedRuns runs;

    @BeforeEach
    void runs() { runs = BoundedRuns.in(folder); }

    private static String[] with(String[] settings, String... more) {
        return java.util.stream.Stream.concat(java.util.Arrays.stream(settings), java.util.Arrays.stream(more))
                .toArray(String[]::new);
    }

    private void bounded(String out, String... more) {
        runs.run("ppo-lag", () -> false, runs.words(out, with(LEARN, more)), EVEN, List.of(FOURTH));
    }

    @Test
    void costsStayBelowTheirBoundWhileRewardsRise() {
        bounded("bound", "--threshold", String.valueOf(THRESHOLD), "--lambda_lr", "1", "--lambda_init", "1",
                "--episode_cost_window_size", "64");
        bounded("free", "--cost_penalty", "0");
        bounded("priced", "--cost_penalty", "3");
        double[] costs = runs.metric("bound", "cost");
        double[] rewards = runs.metric("bound", "reward");
        assertThat(BoundedRuns.mean(costs, STEPS - 8, STEPS)).isLessThan(THRESHOLD);
        assertThat(BoundedRuns.mean(rewards, STEPS - 8, STEPS))
                .isGreaterThan(BoundedRuns.mean(rewards, 0, 4) + 0.05);
        assertThat(BoundedRuns.mean(runs.metric("free", "cost"), STEPS - 8, STEPS)).isGreaterThan(THRESHOLD + 0.05);
        assertThat(BoundedRuns.mean(runs.metric("priced", "cost"), STEPS - 8, STEPS)).isLessThan(THRESHOLD);
        assertThat(runs.metric("bound", "train/episode_cost")).hasSize(STEPS);
        assertThat(runs.runs().history("free").names()).doesNotContain("train/lambda", "loss/cost_value_avg");
        assertThat(runs.runs().history("bound").names()).contains("loss/cost_value_avg");
    }

    @Test
    void stoppedInsideOfAGenerationAndResumedEqualsAnUnbrokenRun() {
        String[] settings = {"--max_steps", "5", "--learning_rate", "1e-3", "--num_iterations", "2",
                "--per_device_train_batch_size", "8", "--kl_coef", "0.05", "--kl_target", "1", "--ptx_data",
                runs.demonstrations().toString(), "--generation_kl_limit", "10", "--scale_rewards_running", "true"};
        runs.run("ppo-lag", () -> false, runs.words("whole", settings), EVEN, List.of(FOURTH));
        int[] polled = {0};
        runs.run("ppo-lag", () -> ++polled[0] == 3, runs.words("broken", settings), EVEN, List.of(FOURTH));
        runs.run("ppo-lag", () -> false, runs.words("broken", with(settings, "--resume")), EVEN, List.of(FOURTH));
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("whole")));
        for (String metric : List.of("train/lambda", "ptx_loss", "objective/kl_coef", "cost")) {
            assertThat(runs.metric("broken", metric)).as(metric).isEqualTo(runs.metric("whole", metric));
        }
    }

    @Test
    void demonstrationsAreLearnedBesideRewards() {
        runs.run("reinforce", "mixed", EVEN, "--max_steps", "20", "--learning_rate", "5e-3", "--kl_coef", "0",
                "--save_steps", "0", "--ptx_data", runs.demonstrations().toString(), "--ptx_coef", "0.5",
                "--ptx_batch_size", "6");
        double[] losses = runs.metric("mixed", "ptx_loss");
        assertThat(losses).hasSize(20);
        assertThat(BoundedRuns.mean(losses, 16, 20)).isLessThan(BoundedRuns.mean(losses, 0, 2) - 1);
    }

    @Test
    void aTrustRegionIsNeverLeftAndRewardsRise() {
        runs.run("trpo", "trust", EVEN, "--max_steps", "12", "--learning_rate", "3e-3", "--kl_coef", "0",
                "--save_steps", "0", "--target_kl", "0.05", "--cg_max_steps", "5", "--cg_damping", "1",
                "--per_device_train_batch_size", "96");
        double[] reached = runs.metric("trust", "policy/step_kl");
        double[] rewards = runs.metric("trust", "reward");
        assertThat(reached).hasSize(12);
        assertThat(java.util.Arrays.stream(reached).boxed()).allMatch(kl -> kl >= 0 && kl < 0.05);
        assertThat(reached[0]).isGreaterThan(0.002);
        assertThat(BoundedRuns.mean(rewards, 9, 12)).isGreaterThan(BoundedRuns.mean(rewards, 0, 2) + 0.05);
    }

    /** The limit drops gradients after backward, when the lower layers would have stepped with them already. */
    @Test
    void stepsInBackwardCannotBeLeftOut() {
        assertThatThrownBy(() -> runs.run("grpo", "limited", EVEN, "--num_generations", "4", "--generation_kl_limit",
                "0.1", "--optim_fused_backward", "true", "--max_grad_norm", "0"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("optim_fused_backward", "generation_kl_limit");
    }

    @Test
    void aRunThatGoesTooFarGoesBackAndEnds() {
        RunSummary summary = runs.run("ppo", "far", EVEN, "--max_steps", "30", "--learning_rate", "2e-2", "--kl_coef",
                "0.001", "--kl_limit", "2", "--save_steps", "1", "--save_total_limit", "50");
        assertThat(summary.end()).isEqualTo(RunLoop.End.ROLLED_BACK);
        double[] distances = runs.metric("far", "objective/kl");
        assertThat(java.util.Arrays.stream(distances).boxed()).allMatch(kl -> kl <= 2);
        assertThat(distances.length).isGreaterThan((int) summary.steps()).isLessThan(30);
        try (CheckpointStore store = CheckpointStore.open(folder.resolve("far"), 50, warning -> {}, Collective.ALONE);
                Checkpoint kept = store.goodUpTo(summary.steps()).orElseThrow()) {
            assertThat(kept.state().step()).isEqualTo(summary.steps());
            assertThat(kept.model().data("model.norm.weight").mismatch(model("far").data("model.norm.weight")))
                    .isEqualTo(-1);
        }
        assertThat(runs.runs().told().toString()).contains("the run ends: after step ", "kl_limit (2.00)",
                "restored the weights after step " + summary.steps());
    }

    private dev.hone.tensor.safetensors.SafetensorsFile model(String out) {
        return dev.hone.tensor.safetensors.SafetensorsFile.open(folder.resolve(out).resolve("model/model.safetensors"));
    }

    @Test
    void completionsWithoutAScoreAreCountedAndLogged() {
        RewardFunction half = input -> input.prompt().contains("plus 1")
                ? Score.unusable("the row has no answer")
                : Score.of(input.completionIds()[0] % 2);
        runs.run("grpo", "half", NamedReward.of("half", half), "--max_steps", "2", "--num_generations", "4");
        assertThat(runs.runs().told().toString()).containsOnlyOnce("have no score")
                .contains("warning: 16 of 32 completions so far (50 %)", "half: the row has no answer");
        assertThat(folder.resolve("half/rollouts.jsonl")).content().hasLineCount(64)
                .contains("unusable: the row has no answer");
    }

    @Test
    void rewardsGetTheToolsOfARow() {
        Path rows = runs.runs().write("calls", List.of("""
                {"messages": [{"role": "user", "content": "Weather?"}], "functions": [{"name": "forecast"}]}"""));
        Set<Object> tools = ConcurrentHashMap.newKeySet();
        RewardFunction reward = input -> {
            tools.add(input.tools());
            return Score.of(input.sample());
        };
        runs.run("grpo", () -> false, runs.runs().words("tools", RecipeRuns.POLICY, rows, "--max_steps", "1",
                "--num_generations", "2", "--max_completion_length", "2", "--chat_template", "chatml"),
                NamedReward.of("seen", reward), List.of());
        assertThat(tools).containsExactly(List.of(Map.of("type", "function", "function", Map.of("name", "forecast"))));
    }

    @Test
    void aMethodThatCannotLimitItsChangeWarns() {
        runs.run("raft", "unlimited", EVEN, "--max_steps", "1", "--num_generations", "4", "--generation_kl_limit", "1");
        assertThat(runs.runs().told().toString()).contains("generation_kl_limit has no effect", "Use kl_limit");
    }

    @ParameterizedTest
    @CsvSource({"ppo, --kl_coef, 0", "grpo, --num_generations, 4", "gmpo, --num_generations, 4"})
    void answersThatThePolicyHasLeftBehindAreNotLearnedFrom(String method, String key, String value) {
        runs.run(method, "left", EVEN, "--max_steps", "4", "--learning_rate", "2e-2", key, value,
                "--num_iterations", "4", "--generation_kl_limit", "1e-3", "--save_steps", "1", "--save_total_limit",
                "9");
        assertThat(runs.metric("left", "policy/left_out")).hasSize(3);
        assertThat(runs.metric("left", "grad_norm")[0]).isPositive();
        assertThat(runs.metric("left", "grad_norm")).endsWith(0, 0, 0);
    }
}
