package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.text.Message;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.PromptRow;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.experience.NormalisedRewards;
import dev.hone.train.run.OnlineRuns;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link RolloutGoldenTest} compares a whole run with TRL's. */
class NormalisedRewardsTest {
    private static final String NORMALISED = "--multi_objective_aggregation normalize_then_sum";

    @TempDir
    Path folder;

    /** The advantages of the first generation, if the second reward is multiplied by a factor. */
    private double[] advantages(double factor, String flags) throws IOException {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("run", runs.prompts(),
                ("--max_steps 1 --num_generations 4 --overwrite true --verdict false " + flags).strip().split(" "));
        Recipes.job(RecipeRuns.settings("grpo", words),
                new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false),
                List.of(NamedReward.of("even", OnlineRuns.EVEN),
                        NamedReward.of("first", input -> Score.of(factor * input.completionIds()[0] / 100))),
                List.of())
                .run();
        return Files.readAllLines(folder.resolve("run/rollouts.jsonl")).stream()
                .mapToDouble(line -> JsonText.MAPPER.readTree(line).get("advantage").asDouble()).toArray();
    }

    @Test
    void theScaleOfARewardDoesNotChangeTheAdvantages() throws IOException {
        double[] normalised = advantages(1, NORMALISED);
        assertThat(normalised).hasSize(8).doesNotContain(0.0).containsExactly(advantages(100, NORMALISED),
                within(1e-3));
        double[] summed = advantages(1, "");
        double[] scaled = advantages(100, "");
        assertThat(IntStream.range(0, 8).mapToDouble(i -> Math.abs(summed[i] - scaled[i])).max().orElseThrow())
                .isGreaterThan(0.05);
    }

    @Test
    void otherScalingsAreRefused() {
        assertThatThrownBy(() -> advantages(1, NORMALISED + " --scale_rewards none"))
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("scale_rewards", "normalize_then_sum");
        assertThatThrownBy(() -> advantages(1, NORMALISED + " --scale_rewards_running true"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("scale_rewards_running", "normalize_then_sum");
    }

    @Test
    void theOutlierPenaltyCountsInStandardDeviationsAndAMissingScoreAddsNothing() {
        List<NamedReward> rewards = List.of(new NamedReward("some", OnlineRuns.EVEN, 2),
                NamedReward.of("flat", OnlineRuns.EVEN),
                new NamedReward("outliers", new OutlierPenalty(new AnswerRange(1, 9, 0, 0, 1, Optional.empty(), false)),
                        70));
        RolloutGroup group = new RolloutGroup(new PromptRow(0, Sample.dialogue(Message.user("")), new int[]{1}),
                List.of(), scores(0, 0, 0, 0), List.of(), Map.of("some", scores(10, 20, 30, Double.NaN), "flat",
                        scores(5, 5, 5, 5), "outliers", scores(0, -0.1, 0, 0)),
                List.of());
        assertThat(new NormalisedRewards(rewards, 4).apply(group).scores().stream().mapToDouble(Score::total).toArray())
                .containsExactly(new double[]{-2, -0.4, 2, 0}, within(1e-4));
    }

    private static List<Score> scores(double... values) { return DoubleStream.of(values).mapToObj(Score::of).toList(); }
}
