package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.tensor.gguf.GgufWriter;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.ObjectNode;

/** An export reads its file again and compares the log-probs. {@code testing/checks/gguf.py} asks llama.cpp. */
class MixedGgufTest {
    private static final String ROPES = """
            {"full_attention": {"rope_type": "proportional", "partial_rotary_factor": 0.25, "rope_theta": 1000.0},
             "sliding_attention": {"rope_type": "default", "rope_theta": 100.0}}""";
    private static final Map<String, String> QWEN_EXPERTS = Map.of("linear_num_key_heads", "2", "num_experts", "5",
            "num_experts_per_tok", "2", "moe_intermediate_size", "32", "shared_expert_intermediate_size", "64");

    @TempDir
    Path folder;

    static Stream<Arguments> families() {
        return Stream.of(Arguments.of("qwen3_5_text", Map.of("linear_num_key_heads", "2")),
                Arguments.of("qwen3_5_moe_text", QWEN_EXPERTS),
                Arguments.of("gemma4_text", Map.of("enable_moe_block", "true", "num_experts", "5", "top_k_experts", "2",
                        "moe_intermediate_size", "32", "global_head_dim", "64", "hidden_size_per_layer_input", "0",
                        "sliding_window", "8", "rope_parameters", ROPES)),
                Arguments.of("lfm2", Map.of("block_multiple_of", "32")),
                Arguments.of("gemma4_text", Map.of("layer_types",
                        "[\"sliding_attention\", \"full_attention\", \"sliding_attention\", \"full_attention\"]",
                        "num_kv_shared_layers", "2", "use_double_wide_mlp", "true", "global_head_dim", "64",
                        "hidden_size_per_layer_input", "32", "sliding_window", "8", "rope_parameters", ROPES)));
    }

    @ParameterizedTest
    @MethodSource("families")
    void theFileComputesWhatTheModelDoes(String family, Map<String, String> keys) {
        assertThat(GgufExport.write(model(family, keys), folder.resolve("model.gguf"), GgufExport.Kind.F16)
                .difference()).isLessThan(0.01);
    }

    /** The converter of llama.cpp can also write gate and up of the experts as two tensors. */
    @Test
    void expertsWithASeparateGateComputeTheSameAndStayQuantised() {
        Path joined = folder.resolve("joined.gguf");
        GgufExport.write(model("qwen3_5_moe_text", QWEN_EXPERTS), joined, GgufExport.Kind.Q8_0);
        Path separate = folder.resolve("separate.gguf");
        try (GgufFile file = GgufFile.open(joined)) {
            GgufWriter.write(separate, file.metadata(),
                    file.tensors().stream().flatMap(entry -> halves(file, entry)).toList());
        }
        assertThat(logits(separate)).containsExactly(logits(joined), offset(1e-3f));
    }

    private static Stream<GgufWriter.Entry> halves(GgufFile file, GgufFile.Entry entry) {
        boolean both = entry.name().contains("gate_up");
        long[] shape = entry.shape();
        if (both) { shape[1] /= 2; }
        return IntStream.range(0, both ? 2 : 1).mapToObj(half -> new GgufWriter.Entry(entry.type(),
                HubFolder.entry(entry.name().replace("gate_up", half == 0 ? "gate" : "up"), DType.FLOAT32, shape,
                        () -> both ? file.values(entry).narrow(1, half * shape[1], shape[1]) : file.values(entry))));
    }

    private static float[] logits(Path file) {
        Path extracted = GgufFolder.of(file);
        try (Decoder model = Models.decoder(extracted, DType.FLOAT32, Device.CPU, Quantisation.STORED);
                DecodeCache cache = model.cache(1, 8);
                Scope scope = Scope.open()) {
            assertThat(model.quantised().stream().flatMap(weight -> weight.parts().stream()))
                    .anyMatch(part -> part.name().endsWith("experts.4.gate_up_proj.weight"));
            return model.head().logits(model.prefill(List.of(new int[]{5, 17, 3, 40}), cache)).toFloats();
        } finally {
            HubFolder.remove(extracted);
        }
    }

    private Path model(String family, Map<String, String> keys) {
        Path text = Golden.path("runs", "init");
        Path model = folder.resolve(family);
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", HubConfig.read(text).count("vocab_size"))
                .put("initializer_range", 0.1).put("max_position_embeddings", 256);
        // F16 holds these weights almost exactly, so routers choose the same experts
        NewModel.write(NewModel.sized(config, Map.of("hidden_size", 128, "num_hidden_layers", 4, "num_attention_heads",
                4, "intermediate_size", 96), keys), 1, model, ModelFolder.Format.of(DType.BFLOAT16));
        HubFolder.copyCompanions(text, model);
        return model;
    }
}
