package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewTokensTest {
    private static final LoraSpec LORA = LoraSpec.allLinear(2, 4);

    @TempDir
    Path folder;

    private Decoder grown(String name) {
        Path base = Golden.path("models", name);
        int rows = HubConfig.read(base).count("vocab_size");
        NewModel.resize(base, rows + 3, Map.of(), folder, ModelFolder.Format.of(DType.FLOAT32));
        return Decoder.load(folder, DType.FLOAT32, Device.CPU);
    }

    @Test
    void thoseOfTheDataTrainInEmbeddingAndHead() {
        try (Decoder model = grown("llama")) {
            int first = model.vocabulary() - 3;
            assertThat(NewTokens.with(LORA, model, IntStream.of(7, first + 1, 4, first + 1)).tokens().rows())
                    .isEqualTo(Map.of("embed_tokens", List.of(first + 1), "lm_head", List.of(first + 1)));
            assertThat(NewTokens.with(LORA, model, IntStream.range(0, first))).isEqualTo(LORA);
            LoraSpec saving = AdapterTest.saving(LORA, List.of("lm_head"));
            assertThat(NewTokens.with(saving, model, IntStream.of(first)).tokens().rows())
                    .isEqualTo(Map.of("embed_tokens", List.of(first)));
        }
    }

    @Test
    void aTableThatTheHeadSharesIsNamedOnce() {
        try (Decoder model = grown("qwen2_tied")) {
            int last = model.vocabulary() - 1;
            assertThat(NewTokens.with(LORA, model, IntStream.of(1, last)).tokens().rows())
                    .isEqualTo(Map.of("", List.of(last)));
        }
    }
}
