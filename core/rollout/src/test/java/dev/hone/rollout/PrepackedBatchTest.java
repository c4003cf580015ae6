package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With each layout of the weights, a request gets the same answer alone and in a batch. */
@Tag("slow")
class PrepackedBatchTest {
    @TempDir
    static Path folder;

    private static int threads;

    /** The head is so large that two threads share its outputs for few rows, and the rows for many. */
    @BeforeAll
    static void save() {
        threads = Engine.threads();
        Engine.threads(2);
        try (Decoder model = Decoder.random(HubConfig.parse("""
                {"model_type": "llama", "hidden_size": 128, "num_hidden_layers": 2, "num_attention_heads": 4,
                 "num_key_value_heads": 2, "intermediate_size": 192, "vocab_size": 8200, "initializer_range": 0.15}"""),
                1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
    }

    @AfterAll
    static void restore() { Engine.threads(threads); }

    @ParameterizedTest
    @ValueSource(strings = {"dense", "rounded", "int8", "nf4"})
    void theNumberOfSlotsChangesNoAnswer(String form) {
        assumeTrue(NativeKernels.isLoaded() || !form.equals("rounded"),
                "without the native kernels, only passes with few rows use the rounded copy");
        Quantisation how = Map.of("int8", Quantisation.INT8, "nf4", Quantisation.NF4).getOrDefault(form,
                Quantisation.NONE);
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU, how)) {
            List<Rollout> alone = answers(model, 1, form.equals("rounded"));
            assertThat(alone.stream().map(each -> Arrays.toString(each.completionIds())).distinct()).hasSize(18);
            for (int slots : new int[]{3, 18}) {
                List<Rollout> together = answers(model, slots, form.equals("rounded"));
                for (int i = 0; i < alone.size(); i++) {
                    assertThat(together.get(i).completionIds()).isEqualTo(alone.get(i).completionIds());
                    assertThat(together.get(i).logProbs()).containsExactly(alone.get(i).logProbs(), within(1e-3f));
                }
            }
        }
    }

    private static List<Rollout> answers(Decoder model, int slots, boolean rounded) {
        EngineLimits limits = new EngineLimits(slots, Long.MAX_VALUE, Long.MAX_VALUE);
        RolloutEngine engine = rounded
                ? RolloutEngine.builder(model).limits(limits).int8(true).build()
                : new RolloutEngine(model, limits, Optional.empty());
        return engine.generate(SmallModel.prompts(9),
                new GenerationConfig(6, 2, Sampling.of(0.7, 1), StoppingCriteria.NEVER));
    }
}
