package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with the defaults of new runs: the KL metric and limit, the critic's updates, and standardised costs. */
@Tag("slow")
class OnlineDefaultsTest {
    @TempDir
    Path folder;

    private OnlineRuns runs;

    @BeforeEach
    void runs() { runs = OnlineRuns.in(folder); }

    private JobSettings settings(String out, String line, String... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(more));
        String method = words.removeFirst();
        return Methods.settings(method, runs.words(out, runs.prompts(), words.toArray(String[]::new)));
    }

    private RunSummary run(String out, String line, String... more) {
        return Recipes.job(settings(out, line, more),
                new TrainingJob.RunContext(List.of(), new PrintStream(runs.told(), true), () -> false),
                List.of(NamedReward.of("even", OnlineRuns.EVEN)), List.of()).run();
    }

    private double[] metric(String out, String name) { return runs.history(out).curve(name).ys(); }

    private Map<String, List<Float>> weights(String out) { return SftJobTest.weights(folder.resolve(out)); }

    @ParameterizedTest
    @ValueSource(strings = {"grpo", "raft", "online-dpo", "nash-md"})
    void aMethodWithoutShapingEndsAtItsKlLimit(String method) {
        assertThat(run("run", method + " --max_steps 12 --learning_rate 3e-2 --kl_limit 0.5").end())
                .isEqualTo(RunLoop.End.ROLLED_BACK);
        assertThat(metric("run", "objective/kl")[0]).isCloseTo(0, within(1e-3));
    }

    @Test
    void theKlMetricEqualsThatOfALimitAndChangesNoWeight() {
        String line = "grpo --max_steps 2 --learning_rate 1e-2 --train_mode lora";
        run("sampled", line);
        run("limited", line + " --kl_limit 1000");
        run("none", line + " --kl_samples 0");
        assertThat(metric("sampled", "objective/kl")).hasSize(2).containsExactly(metric("limited", "objective/kl"),
                within(1e-3));
        assertThat(metric("none", "objective/kl")).isEmpty();
        assertThat(metric("none", "grad_norm")).isEqualTo(metric("sampled", "grad_norm"));
    }

    @Test
    void theCriticsErrorDoesNotScaleThePolicysStep() {
        String line = "ppo --max_steps 1 --optim sgd --learning_rate 0.1 --max_grad_norm 0.1";
        run("small", line);
        run("large", line + " --vf_coef 100");
        run("joint", line + " --vf_coef 100 --clip_critic_separately false");
        assertThat(weights("large")).isEqualTo(weights("small")).isNotEqualTo(weights("joint"));
    }

    @Test
    void duringItsWarmUpOnlyTheCriticLearnsAtItsRate() {
        String line = "ppo --max_steps 4 --critic_warmup_steps 2 --critic_learning_rate 1e-4 --learning_rate ";
        run("slow", line + "1e-3");
        run("fast", line + "1e-2");
        double[] moved = metric("fast", "policy/approxkl_avg");
        assertThat(moved[2]).isLessThan(1e-9);
        assertThat(moved[3]).isGreaterThan(1e-5);
        double[] errors = metric("fast", "loss/value_avg");
        assertThat(errors[2]).isLessThan(errors[0]).isCloseTo(metric("slow", "loss/value_avg")[2], within(1e-6));
        assertThatThrownBy(() -> run("never", "ppo --max_steps 2 --critic_warmup_steps 2"))
                .hasMessageContaining("below max_steps");
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "lora"})
    void theCriticStartsFromARewardModelThatFits(String mode) {
        RecipeRuns labelled = RecipeRuns.in(folder);
        String scorer = labelled.run("reward", "scorer", RecipeRuns.POLICY, labelled.data("reward"), "--max_steps", "1",
                "--train_mode", mode).model().toString();
        run("run", "ppo --max_steps 1 --train_mode " + mode, "--reward_model", scorer);
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("the critic starts from");
        for (String other : List.of("--critic_init policy", "--critic shared")) {
            RunPlan plan = RunPlan
                    .of(settings("other", "ppo --train_mode " + mode + " " + other, "--reward_model", scorer));
            assertThat(plan.model(PlannedModel.Use.CRITIC).orElseThrow().named()).isEmpty();
        }
    }

    @Test
    void anImpossibleCostLimitIsReportedAlsoAfterAResume() {
        String line = "ppo-lag --cost regex(pattern=e) --threshold -1 --lambda_lr 0.5 --num_iterations 1 --critic shared"
                + " --learning_rate 1e-3 --lr_scheduler_type constant --max_steps ";
        run("whole", line + 4);
        run("resumed", line + 2);
        runs.told().reset();
        run("resumed", line + 4, "--resume", "true");
        assertThat(weights("resumed")).isEqualTo(weights("whole"));
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("above its cost limit", "lambda_max");
    }

    @Test
    void aRejectedLineSearchIsReported() {
        run("run", "trpo --max_steps 1 --cg_max_steps 1 --line_search_max_iter 1 --target_kl 1e-30");
        assertThat(runs.told().toString(StandardCharsets.UTF_8)).contains("the line search accepted no step");
    }
}
