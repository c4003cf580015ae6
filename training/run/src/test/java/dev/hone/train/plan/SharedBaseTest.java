package dev.hone.train.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.AdapterConfig;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.settings.JobSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SharedBaseTest {
    @TempDir
    Path folder;

    private RecipeRuns runs;

    @BeforeEach
    void runs() { runs = RecipeRuns.in(folder); }

    private List<String> words(String command, String out, Path model, String flags) {
        return runs.words(out, model, runs.data(command.matches("reward|cost") ? command : "gkd"),
                ("--max_steps 2 --learning_rate 1e-2 --max_length 64 --train_mode " + flags).split(" "));
    }

    private JobSettings job(String command, Path model, String flags) {
        return RecipeRuns.settings(command, words(command, "unused", model, flags));
    }

    private Path train(String command, String out, Path model, String flags) {
        return runs.run(command, () -> false, words(command, out, model, flags)).model();
    }

    private static String online(String mode, Path reward, Path cost) {
        return mode + " --reward_model " + reward + " --cost_model " + cost
                + " --critic separate --critic_init auto --kl_coef 0.1 --max_completion_length 4";
    }

    private List<Weights> weights(Path policy, String flags) {
        return RunPlan.of(job("ppo-lag", policy, flags)).models().stream().map(PlannedModel::weights).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lora", "qlora"})
    void oneBaseGivesTheScoresAndLossesOfSeparateModels(String mode) {
        Path sft = train("sft", "sft", RecipeRuns.POLICY, mode);
        Path reward = train("reward", "reward", sft, mode);
        Path cost = train("cost", "cost", sft, mode);
        String shared = online(mode, reward, cost);
        assertThat(weights(sft, shared)).containsExactly(Weights.ALL, Weights.TRAINED, Weights.TRAINED, Weights.NONE,
                Weights.NONE, Weights.NONE);
        train("ppo-lag", "shared", sft, shared);

        Path copy = runs.withTokenizer(RecipeRuns.POLICY);
        for (Path adapter : List.of(reward, cost)) {
            HubFolder.write(adapter.resolve(AdapterFolder.CONFIG),
                    AdapterConfig.read(adapter).json().put("base_model_name_or_path", copy.toString()));
        }
        String separate = shared + " --ref_model " + sft;
        assertThat(weights(sft, separate)).hasSize(6).containsOnly(Weights.ALL);
        train("ppo-lag", "separate", sft, separate);

        for (String metric : List.of("reward", "cost", "loss", "objective/kl", "grad_norm")) {
            assertThat(runs.history("shared").curve(metric).ys()).as(metric).isNotEmpty()
                    .containsExactly(runs.history("separate").curve(metric).ys(), within(1e-6));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lora --lora_r 4", "qlora --quantisation int8"})
    void standInsArePlannedLikeSavedAdapters(String mode) {
        Path sft = SavedStandIn.of(job("sft", RecipeRuns.POLICY, mode), folder.resolve("sft"));
        Path reward = SavedStandIn.of(job("reward", sft, mode), folder.resolve("reward"));
        RunPlan plan = RunPlan.of(job("ppo-lag", sft, online(mode, reward, reward)));
        assertThat(plan.models()).filteredOn(model -> model.weights() == Weights.ALL).hasSize(1);
        assertThat(plan.model(PlannedModel.Use.CRITIC).orElseThrow().named()).contains(reward);
        assertThat(WeightFormat.trained(reward)).isEqualTo(plan.settings().adapter().codes());
        assertThat(SavedStandIn.of(job("sft", sft, mode + " --merge_adapter true"), folder.resolve("merged")))
                .isEqualTo(RecipeRuns.POLICY.toAbsolutePath().normalize());
    }

    @ParameterizedTest
    @ValueSource(strings = {"qlora", "lora --use_dora true --lora_modules_to_save embed_tokens,lm_head",
            "lora --lora_target_modules v_proj,lm_head"})
    void aRewardModelStartsFromAnAdapterAsFromItsMergedModel(String mode) {
        Path merged = train("sft", "sft", RecipeRuns.POLICY, mode + " --merge_adapter true");
        HeadOptions head = HeadOptions.reward(1);
        Path saved = folder.resolve("saved");
        try (RewardModel whole = new ScorerLoader(merged, DType.FLOAT32, Device.CPU, Quantisation.NONE).start(head,
                Optional.empty());
                RewardModel adapted = ModelOpening.of(job("reward", merged.resolveSibling("model-adapter"), mode))
                        .scorer(head, DType.FLOAT32, Device.CPU)) {
            assertThat(scores(adapted)).containsExactly(scores(whole), within(1e-4f));
            assertThat(adapted.trainableParameters()).anyMatch(each -> each.name().endsWith("score.weight"));
            Adapter.of(adapted).orElseThrow().save(saved, DType.FLOAT32);
        }
        assertThat(AdapterFolder.scores(saved)).isTrue();
        assertThat(Adapter.spec(saved).modulesToSave()).contains("score").doesNotContain("lm_head");
    }

    private static float[] scores(RewardModel model) {
        try (Scope scope = Scope.open()) {
            Packed row = new Packed(new int[]{5, 9, 17, 4}, new int[]{0, 4}, new float[4]);
            return model.scores(Tape.inference(), TokenBatch.of(row, model.backbone().vocabulary(), Device.CPU))
                    .toFloats();
        }
    }
}
