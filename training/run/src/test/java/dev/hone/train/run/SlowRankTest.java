package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.LaggingRank;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.RunVerdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With zero3, ranks read each other's weights at any time. The results must not depend on which rank is ahead. */
@Tag("slow")
class SlowRankTest {
    @TempDir
    Path folder;

    /** The outlier penalty generates completions as soon as the models are open. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void noRankReadsWeightsBeforeTheirOwnerHasLoadedThem(int lagging) throws Exception {
        OnlineRuns runs = OnlineRuns.in(folder);
        Path prompts = runs.prompts();
        String[] flags = {"--max_steps", "1", "--dtype", "fp64", "--sharding", "zero3", "--outlier_penalty", "4",
                "--stop_strings", "e,a,o,i,t"};
        run("grpo", runs.words("one", prompts, flags), Collective.ALONE);
        List<String> words = runs.words("two", prompts, flags);
        LaggingRank.run(lagging, ranks -> run("grpo", words, ranks));

        for (String metric : List.of("reward", "rewards/outlier_penalty/mean")) {
            assertThat(runs.history("two").curve(metric).ys()).hasSize(1)
                    .containsExactly(runs.history("one").curve(metric).ys(), within(1e-9));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theVerdictOfAResumedRunBeginsWithTheInitialWeights(int lagging) throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path data = runs.data("dpo");
        String[] flags = {"--max_steps", "3", "--learning_rate", "1e-2", "--dtype", "fp64", "--sharding", "zero3",
                "--samples", "1",
                "--prompt_field", "prompt", "--completion_field", "chosen", "--resume", "true"};
        RunVerdict unbroken = run("sft", runs.words("one", RecipeRuns.POLICY, data, flags), Collective.ALONE).verdict();
        List<String> words = runs.words("two", RecipeRuns.POLICY, data, flags);
        List<String> stopping = Stream.concat(words.stream(), Stream.of("--stop_at", "2")).toList();
        LaggingRank.run(lagging, ranks -> run("sft", stopping, ranks));
        assertThat(runs.history("two").lastStep()).isEqualTo(2);
        RunVerdict resumed = LaggingRank.run(lagging, ranks -> run("sft", words, ranks)).getFirst().verdict();

        assertThat(initialValues(resumed)).isNotEmpty().containsExactly(initialValues(unbroken), within(1e-6));
        assertThat(resumed.answers()).isNotEmpty().isEqualTo(unbroken.answers());
    }

    private static double[] initialValues(RunVerdict verdict) {
        return verdict.checks().stream().flatMap(check -> check.change().stream())
                .mapToDouble(RunVerdict.Change::before).toArray();
    }

    private static RunSummary run(String method, List<String> words, Collective ranks) {
        return Recipes
                .job(RecipeRuns.settings(method, words),
                        new TrainingJob.RunContext(words, new PrintStream(OutputStream.nullOutputStream()), () -> false,
                                ranks),
                        method.equals("grpo") ? List.of(NamedReward.of("even", OnlineRuns.EVEN)) : List.of(), List.of())
                .run();
    }
}
