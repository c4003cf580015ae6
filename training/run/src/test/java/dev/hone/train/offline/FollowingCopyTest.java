package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FollowingCopyTest {
    private static final String STEPS = "--learning_rate 1e-2 --lr_scheduler_type constant --per_device_train_batch_size 12"
            + " --weight_averaging bema --dtype fp64 --max_steps ";

    @TempDir
    Path folder;

    /** Each step has all rows, so step 3 has the loss of the model after step 2 against its saved average. */
    @Test
    void theReferenceBecomesTheBemaOfThePolicy() throws Exception {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path data = runs.data("dpo");
        Path trained = runs.run("dpo", "two", RecipeRuns.POLICY, data, (STEPS + 2).split(" ")).model();
        runs.run("dpo", "third", trained, data, "--max_steps", "1", "--per_device_train_batch_size", "12",
                "--ref_model",
                trained.resolveSibling("model-averaged").toString());
        double expected = runs.history("third").curve("loss").ys()[0];
        assertThat(expected).isNotCloseTo(Math.log(2), within(1e-2));
        for (int size : List.of(1, 2)) {
            List<String> words = runs.words("on" + size, RecipeRuns.POLICY, data, (STEPS + "3 --sync_ref_model"
                    + " --ref_model_from_average --ref_model_mixup_alpha 1 --ref_model_sync_steps 2 --sharding zero3")
                    .split(" "));
            RankThreads.run(size, ranks -> Recipes.job(RecipeRuns.settings("dpo", words),
                    new TrainingJob.RunContext(words, new PrintStream(runs.told(), true), () -> false, ranks)).run());
            assertThat(runs.history("on" + size).curve("loss").ys()[2]).isCloseTo(expected, within(1e-4));
        }
    }

    @Test
    void followingAnAverageNeedsOne() {
        RecipeRuns runs = RecipeRuns.in(folder);
        assertThatThrownBy(
                () -> runs.run("dpo", "run", RecipeRuns.POLICY, runs.data("dpo"), "--ref_model_from_average"))
                .hasMessageContainingAll("sync_ref_model", "weight_averaging");
    }
}
