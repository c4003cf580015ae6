package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A policy learns from what Hone trained before, whatever its numbers mean: nobody has to say which they are. */
@Tag("slow")
class TrainedRewardsTest {
    @TempDir
    Path folder;

    private Path trained(String command, String... settings) {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<String> words = new ArrayList<>(List.of("--max_steps", "3", "--learning_rate", "1e-3"));
        words.addAll(List.of(settings));
        runs.run(command, command, RecipeRuns.POLICY, runs.data(command), words.toArray(String[]::new));
        return folder.resolve(command).resolve("model");
    }

    /** The mean reward of each step. */
    private double[] learned(String out, String... rewards) {
        OnlineRuns runs = OnlineRuns.in(folder);
        List<String> settings = new ArrayList<>(List.of("--max_steps", "2", "--num_generations", "4"));
        settings.addAll(List.of(rewards));
        List<String> words = runs.words(out, runs.prompts(), settings.toArray(String[]::new));
        RecipeRuns.in(folder).run("grpo", () -> false, words);
        return runs.history(out).curve("reward").ys();
    }

    /** Its data puts "No …" in bin 1 and "It is …" in bin 0. */
    @Test
    void theExpectedBin() {
        Path model = trained("reward-bins", "--reward_bins", "3");
        Path pairs = RecipeRuns.in(folder).write("pairs", IntStream.range(0, 8)
                .mapToObj(i -> "{\"chosen\": \"No %d, nobody knows\", \"rejected\": \"It is %d.\"}".formatted(i, i))
                .toList());
        assertThat(learned("by-bins", "--reward_model", model.toString(), "--gate_data", pairs.toString())).hasSize(2)
                .satisfies(rewards -> assertThat(Arrays.stream(rewards)).allMatch(mean -> mean > 0.01 && mean < 1.99));
    }

    @Test
    void theLeastProbableStep() {
        Path model = trained("prm", "--step_separator", " ");
        assertThat(learned("by-steps", "--reward_model", model.toString())).hasSize(2)
                .satisfies(rewards -> assertThat(Arrays.stream(rewards)).allMatch(mean -> mean > 0.01 && mean < 0.99));
        assertThatThrownBy(() -> learned("gated", "--reward_model", model.toString(), "--gate_data",
                RecipeRuns.in(folder).data("reward").toString())).isInstanceOf(ConfigException.class)
                .hasMessageContaining("scores solution steps");
    }

    @Test
    void classesAreNotNormalisedOneByOne() {
        assertThatThrownBy(() -> trained("reward-bins", "--normalise_scores", "true"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("normalise_scores");
    }
}
