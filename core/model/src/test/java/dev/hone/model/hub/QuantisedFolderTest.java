package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.DecoderGoldenTest;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Folders that the packages of their formats have quantised, see {@code testing/fixtures/quantised.py}. */
@Tag("golden")
@Tag("slow")
class QuantisedFolderTest {
    private static final ModelFolder.Format FLOAT32 = ModelFolder.Format.of(DType.FLOAT32);

    @TempDir
    Path out;

    static Stream<Path> folders() {
        return Stream.concat(Golden.folders("quantised").stream(),
                Stream.of(Golden.path("mixed_models", "gpt_oss").resolve("mxfp4")));
    }

    @ParameterizedTest
    @MethodSource("folders")
    void theMatricesStayQuantisedAndGiveTheLogitsOfTheirValues(Path folder) {
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, TestDevice.HERE);
                Fixture golden = golden(folder);
                DecodeCache cache = model.cache(1, 64);
                Scope scope = Scope.open()) {
            assertThat(model.quantised()).isNotEmpty();
            requireLogits(model, folder);
            int[] ids = golden.ints("single.input_ids");
            model.prefill(List.of(Arrays.copyOf(ids, 3)), cache);
            DecoderGoldenTest.near(model.decodeLogits(new int[]{ids[3]}, cache),
                    golden.get("single.logits").select(1, 3), "a step");
        }
    }

    @ParameterizedTest
    @MethodSource("folders")
    void fullTrainingGetsDenseWeightsAndSavesADenseModel(Path folder) {
        try (Decoder model = CheckpointSource.dequantising(() -> Decoder.load(folder, DType.FLOAT32, Device.CPU))) {
            assertThat(model.quantised()).isEmpty();
            ModelFolder.save(model, out, FLOAT32);
        }
        assertThat(HubConfig.read(out).json().has("quantization_config")).isFalse();
        try (Decoder model = Decoder.load(out, DType.FLOAT32, Device.CPU)) {
            requireLogits(model, folder);
        }
    }

    @ParameterizedTest
    @MethodSource("folders")
    void anAdapterOnTheCodesIsMergedIntoTheirValues(Path folder) {
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU)) {
            Adapter.fresh(model, LoraSpec.allLinear(2, 4), folder.toAbsolutePath().toString(), 1)
                    .save(out.resolve("adapter"), DType.FLOAT32);
        }
        Models.merge(out.resolve("adapter"), folder, out.resolve("merged"), FLOAT32);
        try (Decoder model = Decoder.load(out.resolve("merged"), DType.FLOAT32, Device.CPU)) {
            requireLogits(model, folder);
        }
    }

    @ParameterizedTest
    @MethodSource("folders")
    void theConfigurationTellsTheMemoryOfTheCodes(Path folder) {
        ParameterCount.Codes codes = ParameterCount.of(HubConfig.read(folder)).codes();
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU)) {
            List<QuantisedMatrix> held = model.quantised().stream().flatMap(weight -> weight.parts().stream())
                    .map(QuantisedWeight.Part::matrix).toList();
            assertThat(codes.count()).isEqualTo(held.stream().mapToLong(each -> each.rows() * each.columns()).sum());
            // in matrices this small, the scales of rows and the group of each column are noticeable
            assertThat(codes.count() * codes.bytes())
                    .isCloseTo(held.stream().mapToDouble(QuantisedMatrix::bytes).sum(), withinPercentage(15));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mlp", "model.language_model.layers.0.mlp", "model.layers.*.mlp", "re:.*mlp.*proj$"})
    void modulesThatTheConfigurationExcludesCountAsDense(String modules) {
        ObjectNode json = HubConfig.read(Golden.path("quantised", "awq")).json();
        json.withObject("/quantization_config").putArray("modules_to_not_convert").add(modules).add("q");
        ParameterCount count = ParameterCount.of(HubConfig.parse(json.toString()));
        assertThat(count.projected() - count.codes().count())
                .isEqualTo(3L * json.get("hidden_size").asInt() * json.get("intermediate_size").asInt());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"quant_method": "hqq"}                                                   | quant_method is hqq
            {"quant_method": "gptq", "bits": 3}                                       | bits is 3
            {"quant_method": "awq", "version": "gemv"}                                | version is "gemv"
            {"quant_method": "bitsandbytes", "load_in_4bit": false}                   | load_in_4bit is false
            {"quant_method": "compressed-tensors", "format": "marlin-24"}             | format is "marlin-24"
            """)
    void anUnknownQuantisationIsNamed(String quantisation, String message) {
        HubFolder.write(out.resolve("config.json"), HubConfig.read(Golden.path("models", "llama")).json()
                .set("quantization_config", HubConfig.parse(quantisation).json()));
        assertThatThrownBy(() -> Decoder.load(out, DType.FLOAT32, Device.CPU)).isInstanceOf(ModelException.class)
                .hasMessageContainingAll(message, "quantisation");
    }

    private static Fixture golden(Path folder) {
        return Fixture.open((folder.endsWith("mxfp4") ? folder.getParent() : folder).resolve("golden.safetensors"));
    }

    private static void requireLogits(Decoder model, Path folder) {
        try (Fixture golden = golden(folder); Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(DecoderGoldenTest.pack(List.of(golden.ints("single.input_ids"))),
                    model.vocabulary(), model.device());
            DecoderGoldenTest.near(model.head().logits(model.hidden(Tape.inference(), row)),
                    golden.get("single.logits").squeeze(0), "logits");
        }
    }
}
