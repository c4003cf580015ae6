package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranks play the episodes of a step together. The result does not depend on their number. */
@Tag("slow")
class EpisodeRanksTest {
    @TempDir
    Path folder;

    private void run(int size, String command, int parallel) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> words = runs.words("on" + size, runs.prompts(), "--max_steps", "3", "--dtype", "fp64",
                "--learning_rate", "1e-3", "--chat_template", "chatml", "--max_completion_length", "70",
                "--stop_strings", "e", "--num_generations", "2", "--tensor_parallel_size", "" + parallel);
        RankThreads.run(size,
                ranks -> Recipes.job(RecipeRuns.settings(command, words),
                        new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)
                                .with(new EpisodePlayer(EnvironmentFactory.of(EpisodeTrainingTest.Echo.class),
                                        EpisodeLimits.DEFAULT)),
                        List.of(), List.of()).run());
    }

    @ParameterizedTest
    @CsvSource({"grpo,1", "ppo,1", "grpo,2"})
    void twoRanksLearnTheSameAsOne(String command, int parallel) throws Exception {
        run(1, command, 1);
        run(2, command, parallel);
        for (String metric : List.of("reward", "loss", "grad_norm", "episodes/turns", "completions/mean_length")) {
            double[] alone = OnlineRuns.in(folder).history("on1").curve(metric).ys();
            assertThat(OnlineRuns.in(folder).history("on2").curve(metric).ys()).as(metric).containsExactly(alone,
                    within(1e-6));
        }
        Map<String, List<Float>> alone = SftJobTest.weights(folder.resolve("on1"));
        Map<String, List<Float>> together = SftJobTest.weights(folder.resolve("on2"));
        assertThat(together).containsOnlyKeys(alone.keySet().toArray(String[]::new));
        alone.forEach((name, weights) -> {
            for (int i = 0; i < weights.size(); i++) {
                assertThat(together.get(name).get(i)).as(name).isCloseTo(weights.get(i), within(1e-6f));
            }
        });
    }
}
