package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class UpdateShareTest {
    @TempDir
    Path folder;

    private Path train(String flags) {
        RecipeRuns runs = RecipeRuns.in(folder);
        return runs.run("sft", "run", RecipeRuns.POLICY, runs.data("gkd"),
                ("--max_steps 2 --learning_rate 0.01 " + flags).split(" ")).model();
    }

    private static Tensor matrix(Path model) {
        try (StoredTensors stored = StoredTensors.ofModel(model)) {
            return stored.read("model.layers.0.self_attn.v_proj.weight").copy();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--train_mode full", "--train_mode lora --merge_adapter true"})
    void aFinishedRunSavesAShareOfItsUpdate(String mode) {
        try (Scope scope = Scope.open()) {
            Tensor initial = matrix(RecipeRuns.POLICY);
            Tensor whole = matrix(train(mode)).sub(initial);
            Tensor part = matrix(train(mode + " --resume true --update_share 0.6")).sub(initial);
            assertThat(whole.abs().max().item()).isGreaterThan(1e-3);
            assertThat(part.sub(whole.mul(0.6)).abs().max().item()).isLessThan(1e-6);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1.5", "half", "0.5 --sharding zero1"})
    void refusesAShareThatItCannotSave(String value) {
        assertThatThrownBy(() -> train("--update_share " + value)).hasMessageContaining("update_share");
    }

    @Test
    void autoWarnsIfItCannotMeasureTheModel() {
        RecipeRuns runs = RecipeRuns.in(folder);
        runs.run("sft", "run", RecipeRuns.POLICY, runs.data("gkd"), "--max_steps", "1", "--samples", "2",
                "--update_share", "auto", "--verdict_time", "1e-9");
        assertThat(runs.told().toString()).containsPattern("update_share auto cannot measure .* higher --verdict_time");
    }

    private static double search(DoubleUnaryOperator task, DoubleUnaryOperator general) {
        double[] share = {1};
        return UpdateShare.search(value -> share[0] = value,
                new UpdateShare.Score(0, () -> task.applyAsDouble(share[0])),
                new UpdateShare.Score(1, () -> general.applyAsDouble(share[0])), _ -> {});
    }

    @Test
    void lowersTheShareOnlyWhileItHelpsAndTheTaskStays() {
        assertThat(search(share -> share < 0.7 ? 0.5 : 1, share -> 1.2 - share)).isEqualTo(0.7);
        assertThat(search(_ -> 1, share -> share < 1 ? 1 : 0)).isEqualTo(0.85);
        assertThat(search(_ -> 1, _ -> 1)).isEqualTo(1);
        assertThat(search(_ -> 1, _ -> 0.5)).isEqualTo(1);
        assertThat(search(_ -> Double.NaN, share -> 1.2 - share)).isEqualTo(1);
    }
}
