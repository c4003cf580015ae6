package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergeTest {
    private static final Path BASE = Golden.path("runs", "init");
    private static final Path ADAPTER = Golden.path("runs", "sft_lora_adamw", "final_adapter");
    private static final ModelFolder.Format FORMAT = ModelFolder.Format.of(DType.FLOAT32);

    @Test
    void theLayersStayInTheirFilesAndGiveTheResultOfAWholeModel(@TempDir Path folder) {
        try (Decoder model = (Decoder) Models.forMerging(ADAPTER, BASE, Quantisation.NONE)) {
            assertThat(model.matrices().stream().flatMap(List::stream)).isNotEmpty().allMatch(Tensor::isSharded);
        }
        try (Decoder whole = Decoder.load(BASE, DType.FLOAT32, Device.CPU)) {
            Adapter.load(whole, ADAPTER);
            ModelFolder.save(whole, folder.resolve("whole"), FORMAT);
        }

        Models.merge(ADAPTER, BASE, folder.resolve("merged"), FORMAT);

        assertThat(folder.resolve("merged/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("whole/model.safetensors"));
    }
}
