package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ModelOpeningTest {
    private static final HeadOptions ONE = HeadOptions.reward(1);

    @TempDir
    Path folder;

    private RecipeRuns runs;

    @BeforeEach
    void runs() { runs = RecipeRuns.in(folder); }

    /** A reward model that is an adapter and scores the mean of all tokens. */
    private Path rewardAdapter() {
        return runs.run("reward", "reward", RecipeRuns.POLICY, runs.data("reward"), "--train_mode", "lora",
                "--pooling", "mean", "--max_steps", "3", "--learning_rate", "1e-2").model();
    }

    private ModelOpening opening(Path model, String mode) {
        return ModelOpening.of(RecipeRuns.settings("reward",
                runs.words("out", model, runs.data("reward"), "--train_mode", mode)));
    }

    private static float[] scores(RewardModel model) {
        try (Scope scope = Scope.open()) {
            return model.scores(Tape.inference(), TokenBatch.of(new Packed(new int[]{5, 9, 17, 4}, new int[]{0, 4},
                    new float[4]), model.backbone().vocabulary(), Device.CPU)).toFloats();
        }
    }

    @Test
    void aCriticBeginsAsTheRewardAdapterThatIsNamed() {
        Path saved = rewardAdapter();
        try (RewardModel reward = Models.reward(saved, DType.FLOAT32, Device.CPU);
                RewardModel critic = opening(RecipeRuns.POLICY, "lora").critic(saved, ONE, DType.FLOAT32, Device.CPU)) {
            assertThat(scores(critic)).isEqualTo(scores(reward));
            assertThat(critic.trainableParameters()).isNotEmpty();
        }
        assertThatThrownBy(() -> opening(RecipeRuns.POLICY, "full").critic(saved, ONE, DType.FLOAT32, Device.CPU))
                .isInstanceOf(ModelException.class).hasMessageContaining("hone merge --model " + saved);
    }

    @Test
    void theAdapterOfACriticNamesTheModelThatTheCriticBeganAs() {
        Path other = Golden.path("runs", "init_reward");
        try (RewardModel critic = opening(RecipeRuns.POLICY, "lora").critic(other, ONE, DType.FLOAT32, Device.CPU)) {
            Adapter.of(critic).orElseThrow().save(folder.resolve("critic"), DType.FLOAT32);
        }
        assertThat(AdapterFolder.baseFolder(folder.resolve("critic"))).isEqualTo(other.toAbsolutePath().normalize());
    }

    @Test
    void aRewardAdapterIsPooledAsBeforeUnlessAnotherWayIsGiven() {
        ModelOpening opening = opening(rewardAdapter(), "lora");
        HeadOptions last = new HeadOptions(1, Optional.of(Pooling.LAST), OptionalInt.empty(), Optional.empty(), 1,
                false);
        try (RewardModel more = opening.scorer(ONE, DType.FLOAT32, Device.CPU);
                RewardModel otherwise = opening.scorer(last, DType.FLOAT32, Device.CPU)) {
            assertThat(more.pooling()).isEqualTo(Pooling.MEAN);
            assertThat(otherwise.pooling()).isEqualTo(Pooling.LAST);
        }
    }
}
