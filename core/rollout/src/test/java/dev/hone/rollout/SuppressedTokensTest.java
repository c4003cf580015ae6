package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.SpeculativeDecoding;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code suppress_tokens} of a model's {@code generation_config.json}. */
class SuppressedTokensTest {
    private static final GenerationConfig SAMPLED = new GenerationConfig(12, 4, Sampling.of(1, 7),
            StoppingCriteria.NEVER);
    @TempDir
    Path folder;

    private Decoder model(String suppressed) throws IOException {
        Files.writeString(folder.resolve("generation_config.json"), "{\"suppress_tokens\": " + suppressed + "}");
        Files.writeString(folder.resolve("config.json"), """
                {"model_type": "llama", "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2,
                 "intermediate_size": 16, "vocab_size": 6, "max_position_embeddings": 32}""");
        return Decoder.random(HubConfig.read(folder), 3, DType.FLOAT32, Device.CPU);
    }

    private static int[] written(RolloutEngine.Builder engine, GenerationConfig generation) {
        return engine.build().generate(List.of(new PromptTokens(0, new int[]{0, 1})), generation).stream()
                .flatMapToInt(rollout -> IntStream.of(rollout.completionIds())).toArray();
    }

    @Test
    void noWayOfChoosingGivesASuppressedToken() throws IOException {
        try (Decoder model = model("[0, 1, 2, 5, 99]")) {
            for (RolloutEngine.Builder engine : List.of(RolloutEngine.builder(model),
                    RolloutEngine.builder(model).onDevice(),
                    RolloutEngine.builder(model).decoding(new SpeculativeDecoding(model, model, 2)))) {
                assertThat(written(engine, SAMPLED)).containsOnly(3, 4);
                assertThat(written(engine, SAMPLED.withSampling(Sampling.GREEDY))).doesNotContain(0, 1, 2, 5);
                assertThat(written(engine, SAMPLED.with(AllowedTokens.WHOLE.withConstraint(_ -> TokenSet.of(2, 3)))))
                        .containsOnly(3);
                assertThat(
                        written(engine, new GenerationConfig(12, 1, SAMPLED.sampling(), StoppingCriteria.at(Set.of(3)))
                                .with(AllowedTokens.WHOLE.withMinNewTokens(12))))
                        .containsOnly(4);
            }
        }
    }

    @Test
    void aListThatLeavesNoTokenIsRefused() throws IOException {
        try (Decoder model = model("[0, 1, 2, 3, 4, 5]")) {
            assertThatThrownBy(() -> new RolloutEngine(model)).hasMessageContaining("generation_config.json")
                    .hasMessageContaining("suppress_tokens is the whole vocabulary");
        }
    }
}
