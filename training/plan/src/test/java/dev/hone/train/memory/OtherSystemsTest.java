package dev.hone.train.memory;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.system.SimulatedSystems;
import dev.hone.tensor.system.SystemFacts;
import dev.hone.train.settings.TrainingSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for a model with the shapes of SmolLM2-135M, on one machine under Linux, macOS and Windows. */
@Tag("slow")
class OtherSystemsTest {
    private static final int TOKENS = 512;

    @TempDir
    Path folder;

    private record Plan(long slots, int microbatchTokens, int recomputedLayers) {}

    @Test
    void allSystemsGetTheSameSlotsAndMicroBatches() throws IOException {
        Files.writeString(folder.resolve("config.json"), """
                {"model_type": "llama", "architectures": ["LlamaForCausalLM"], "vocab_size": 49152, "hidden_size": 576,
                 "intermediate_size": 1536, "num_hidden_layers": 30, "num_attention_heads": 9, "num_key_value_heads": 3,
                 "max_position_embeddings": 8192, "tie_word_embeddings": true}""");
        try (Decoder model = Decoder.random(HubConfig.read(folder), 1, DType.FLOAT32, Device.CPU)) {
            assertThat(plans(model, 12L << 30)).singleElement()
                    .matches(plan -> plan.slots == 64 && plan.microbatchTokens > 2048 && plan.recomputedLayers == 0);
            assertThat(plans(model, 1L << 30)).singleElement()
                    .matches(plan -> plan.slots < 64 && plan.recomputedLayers > 0);
        }
    }

    private Set<Plan> plans(Decoder model, long available) throws IOException {
        return SimulatedSystems.all(folder, available).stream()
                .map(facts -> ScopedValue.where(SystemFacts.TRIED, facts).call(() -> plan(model)))
                .collect(Collectors.toSet());
    }

    private static Plan plan(Decoder model) {
        EngineLimits limits = EngineLimits.of(Device.CPU);
        TrainingSettings settings = ConfigReader.of(List.of(TrainingSettings.class)).parse(List.of())
                .get(TrainingSettings.class);
        MemoryPlan step = MemoryPlan.of(model, settings,
                new MemoryPlan.Cut(TOKENS, TOKENS, Long.MAX_VALUE, 0, Collective.ALONE, true),
                model.parameterCount() * 8, 0);
        return new Plan(Math.min(limits.slots(), limits.cacheBytes() / model.cacheBytes(TOKENS)),
                step.microbatchTokens(), step.checkpointedLayers());
    }
}
