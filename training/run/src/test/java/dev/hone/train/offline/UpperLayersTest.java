package dev.hone.train.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reward model that trains only its upper layers stores the outputs of the others. */
@Tag("slow")
class UpperLayersTest {
    @TempDir
    Path folder;

    private Path train(String out, String more) {
        RecipeRuns runs = RecipeRuns.in(folder);
        String flags = "--train_mode lora --lora_dropout 0 --lora_layers_to_transform 1 --rows_per_prompt 4"
                + " --spoiled_pairs 1 --learning_rate 1e-2 --lr_scheduler_type constant --merge_adapter true " + more;
        return runs.run("reward", out, RecipeRuns.POLICY, runs.data("reward"), flags.split(" ")).model()
                .resolve("model.safetensors");
    }

    private double[] losses(String out) { return RecipeRuns.in(folder).history(out).curve("loss").ys(); }

    /** A run that is shorter than an epoch stores nothing. */
    @Test
    void theLossesAreThoseOfWholePassesAndAResumedRunIsTheSame() {
        Path unbroken = train("unbroken", "--max_steps 12");
        train("short", "--max_steps 5");
        assertThat(Arrays.copyOf(losses("unbroken"), 5)).containsExactly(losses("short"), within(1e-4));

        train("resumed", "--max_steps 12 --stop_at 7");
        assertThat(train("resumed", "--max_steps 12 --resume true")).hasSameBinaryContentAs(unbroken);
    }
}
