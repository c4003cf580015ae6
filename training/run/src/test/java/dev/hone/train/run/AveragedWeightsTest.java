package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with {@code weight_averaging}. */
@Tag("slow")
class AveragedWeightsTest {
    private static final String AVERAGED = "/model-averaged/model.safetensors";

    @TempDir
    Path folder;

    private static double[] weights(Path path) {
        try (SafetensorsFile file = SafetensorsFile.open(path)) {
            List<Double> all = new ArrayList<>();
            for (String name : new TreeSet<>(file.names())) {
                for (float value : file.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)) {
                    all.add((double) value);
                }
            }
            return all.stream().mapToDouble(Double::doubleValue).toArray();
        }
    }

    private List<String> words(String out, String command, String settings) {
        RecipeRuns runs = RecipeRuns.in(folder);
        return runs.words(out, RecipeRuns.POLICY, runs.data(command), ("--learning_rate 1e-2 " + settings).split(" "));
    }

    @Test
    void theSavedAverageIsThatOfTheCheckpointsAndTheTrainingKeepsItsBits() {
        RecipeRuns runs = RecipeRuns.in(folder);
        runs.run("dpo", () -> false, words("plain", "dpo", "--max_steps 2 --save_steps 1 --save_total_limit 2"));
        runs.run("dpo", () -> false, words("run", "dpo", "--max_steps 2 --weight_averaging ema --ema_decay 0.5"));
        assertThat(folder.resolve("run/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("plain/model/model.safetensors"));
        double[] start = weights(RecipeRuns.POLICY.resolve("model.safetensors"));
        double[] first = weights(folder.resolve("plain/checkpoint-1/model.safetensors"));
        double[] second = weights(folder.resolve("plain/model/model.safetensors"));
        assertThat(weights(folder.resolve("run" + AVERAGED))).containsExactly(IntStream.range(0, start.length)
                .mapToDouble(i -> start[i] / 4 + first[i] / 4 + second[i] / 2).toArray(), within(1e-6));
        runs.run("dpo", () -> false, words("run", "dpo", "--max_steps 1 --overwrite true"));
        assertThat(folder.resolve("run/model-averaged")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ppo --critic shared --value_head_layers 2 --value_head_dropout 0.1 --optim adopt_atan2",
            "trpo --cg_max_steps 2"})
    void aResumedRunHasTheSameAverage(String line) {
        OnlineRuns runs = OnlineRuns.in(folder);
        String[] parts = line.split(" ", 2);
        String settings = parts[1] + " --learning_rate 3e-3 --max_steps 4 --weight_averaging bema --ema_update_after 1";
        runs.run(parts[0], "whole", settings.split(" "));
        runs.run(parts[0], "broken", (settings + " --stop_at 2").split(" "));
        runs.run(parts[0], "broken", (settings + " --resume true").split(" "));
        assertThat(folder.resolve("broken" + AVERAGED)).hasSameBinaryContentAs(folder.resolve("whole" + AVERAGED));
        assertThat(weights(folder.resolve("whole" + AVERAGED)))
                .isNotEqualTo(weights(folder.resolve("whole/model/model.safetensors")))
                .isNotEqualTo(weights(RecipeRuns.POLICY.resolve("model.safetensors")));
    }

    @Test
    void shardedRanksHaveTheSameAverageAlsoAfterAResume() throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        String settings = "--max_steps 3 --dtype fp64 --weight_averaging bema --sharding zero3";
        runs.run("simpo", () -> false, words("one", "simpo", settings));
        for (String part : List.of(" --stop_at 2", " --resume true")) {
            List<String> words = words("two", "simpo", settings + part);
            RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings("simpo", words),
                    new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
        }
        assertThat(weights(folder.resolve("two" + AVERAGED)))
                .containsExactly(weights(folder.resolve("one" + AVERAGED)), within(1e-6));
    }

    @Test
    void anAdapterIsAveragedAsAnAdapter() {
        RecipeRuns.in(folder).run("simpo", () -> false,
                words("run", "simpo", "--max_steps 1 --train_mode lora --weight_averaging ema --ema_decay 0"));
        assertThat(folder.resolve("run/model-averaged/adapter_model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("run/model/adapter_model.safetensors"));
    }
}
