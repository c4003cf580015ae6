package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts with 8-bit weights, and passes that a step leaves out. */
@Tag("slow")
class FastRolloutsTest {
    private static final String GRPO = "grpo --num_generations 2 --max_steps 3 --learning_rate 3e-3";
    private static final String DIFFERENCE = "sampling/sampling_logp_difference/mean";
    private static final RewardFunction SOMETIMES = input -> input.fact("answer").orElseThrow().matches(".*[02468]")
            ? OnlineRuns.EVEN.score(input)
            : Score.of(0);

    @TempDir
    Path folder;

    private OnlineRuns runs;

    @BeforeEach
    void runs() { runs = OnlineRuns.in(folder); }

    private void run(String line, String out, RewardFunction reward, int stop) {
        String[] words = line.split(" ");
        AtomicInteger steps = new AtomicInteger();
        runs.run(words[0], () -> steps.incrementAndGet() == stop, reward,
                runs.words(out, runs.prompts(), Arrays.copyOfRange(words, 1, words.length)));
    }

    private double[] curve(String out, String metric) { return runs.history(out).curve(metric).ys(); }

    @Test
    void roundedWeightsSampleButDoNotEvaluate() {
        String line = GRPO + " --eval_data " + runs.prompts() + " --eval_steps 1 --eval_on_start true";
        run(line, "exact", OnlineRuns.EVEN, 0);
        run(line + " --int8_rollouts true", "rounded", OnlineRuns.EVEN, 0);
        assertThat(curve("exact", DIFFERENCE)[0]).isLessThan(1e-5);
        assertThat(curve("rounded", DIFFERENCE)[0]).isBetween(1e-5, 0.05);
        assertThat(curve("rounded", "sampling/importance_sampling_ratio/mean")[2]).isCloseTo(1, within(0.05))
                .isNotEqualTo(1);
        assertThat(curve("rounded", "eval_reward")[0]).isEqualTo(curve("exact", "eval_reward")[0]);
    }

    @ParameterizedTest
    @ValueSource(strings = {GRPO, "ppo --max_steps 3", "rloo --num_generations 2 --kl_coef 0.1 --max_steps 3"
            + " --max_staleness 1", GRPO + " --train_mode qlora"})
    void aResumedRunWithRoundedWeightsEqualsAnUnbrokenOne(String settings) {
        String line = settings + " --int8_rollouts true";
        run(line, "whole", OnlineRuns.EVEN, 0);
        run(line, "broken", OnlineRuns.EVEN, 2);
        run(line + " --resume true", "broken", OnlineRuns.EVEN, 0);
        assertThat(curve("broken", "loss")).hasSize(3).isEqualTo(curve("whole", "loss"));
    }

    @Test
    void methodsThatNeedTheExactPolicyRefuseRoundedWeights() {
        assertThatThrownBy(() -> run("trpo --int8_rollouts true", "run", OnlineRuns.EVEN, 0))
                .isInstanceOf(ConfigException.class).hasMessageContaining("int8_rollouts: found true, expected false");
    }

    /** The tiny entropy bonus changes no weight, but makes the step read every group. */
    @Test
    void leavingOutFlatGroupsChangesNoUpdate() {
        run(GRPO, "some", SOMETIMES, 0);
        run(GRPO + " --entropy_coef 1e-30", "all", SOMETIMES, 0);
        assertThat(curve("some", "entropy")).isNotEqualTo(curve("all", "entropy"));
        for (String metric : List.of("loss", "grad_norm", "reward")) {
            assertThat(curve("some", metric)).as(metric).containsExactly(curve("all", metric), within(1e-4));
        }
    }

    /** With two iterations, the policy reads its completions before the first one. */
    @ParameterizedTest
    @ValueSource(strings = {"ppo", "trpo"})
    void aSingleIterationLearnsWhatTheFirstOfTwoLearns(String method) {
        String line = method + " --critic separate --kl_coef 0.1 --max_steps 2 --num_iterations ";
        run(line + 1, "one", OnlineRuns.EVEN, 0);
        run(line + 2, "two", OnlineRuns.EVEN, 0);
        for (String metric : List.of("loss", method.equals("ppo") ? "grad_norm" : "policy/step_kl")) {
            assertThat(curve("one", metric)[0]).as(metric).isNotZero()
                    .isCloseTo(curve("two", metric)[0], within(1e-4));
        }
    }

    @Test
    void flatGroupsAreInNoMicrobatch() {
        Example useful = row(4, 1);
        Example shortest = row(2, 0);
        assertThat(batch(List.of(List.of(row(3, 0), useful), List.of(shortest))).microbatches())
                .containsExactly(List.of(useful));
        assertThat(batch(List.of(List.of(row(3, 0), shortest))).microbatches()).containsExactly(List.of(shortest));
    }

    private static Batch batch(List<List<Example>> rows) {
        return new Batch(rows, 0, List.of(), Map.of()).withoutFlatGroups();
    }

    private static Example row(int tokens, float advantage) {
        return Example.of(new int[tokens], List.<int[]>of(new int[]{1})).with(Column.ADVANTAGE,
                List.<float[]>of(new float[]{advantage}));
    }
}
