package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeTest {
    private static final ModelFolder.Format FORMAT = ModelFolder.Format.of(DType.FLOAT32);

    @ParameterizedTest
    @CsvSource({"llama, NONE, false", "llama, NF4, false", "llama, INT8, true", "gpt2, NF4, true"})
    void theLayersStayInTheirFilesAndGiveTheResultOfAWholeModel(String family, WeightFormat format, boolean dora,
            @TempDir Path folder) {
        Path base = Golden.path("models", family);
        Path adapter = folder.resolve("adapter");
        Quantisation codes = format.of(base, Device.CPU);
        try (Decoder whole = Decoder.load(base, DType.FLOAT32, Device.CPU, codes); Scope scope = Scope.open()) {
            Adapter trained = Adapter.fresh(whole, LoraSpec.allLinear(2, 2).withDora(dora), base.toString(), 0);
            trained.parameters().forEach(each -> each.value().copyFrom(each.value().add(0.1)));
            trained.save(adapter, DType.FLOAT32);
            ModelFolder.saveDequantised(whole, folder.resolve("whole"), FORMAT, Parameter::value);
        }
        try (Decoder model = (Decoder) Models.forMerging(adapter, base, codes)) {
            assertThat(model.quantised()).isEmpty();
            assertThat(model.matrices().stream().flatMap(List::stream)).isNotEmpty().allMatch(Tensor::isSharded);
        }

        Models.merge(adapter, base, folder.resolve("merged"), FORMAT, codes);

        try (StoredTensors merged = StoredTensors.ofModel(folder.resolve("merged"));
                StoredTensors whole = StoredTensors.ofModel(folder.resolve("whole"));
                Scope scope = Scope.open()) {
            assertThat(merged.names()).hasSameElementsAs(whole.names()).allSatisfy(
                    name -> assertThat(merged.read(name).toFloats()).isEqualTo(whole.read(name).toFloats()));
        }
    }
}
