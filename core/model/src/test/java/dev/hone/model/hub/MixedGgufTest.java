package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.tensor.DType;
import dev.hone.testkit.Golden;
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

    @TempDir
    Path folder;

    static Stream<Arguments> families() {
        return Stream.of(Arguments.of("qwen3_5_text", Map.of("linear_num_key_heads", "2")),
                Arguments.of("lfm2", Map.of("block_multiple_of", "32")),
                Arguments.of("gemma4_text", Map.of("layer_types",
                        "[\"sliding_attention\", \"full_attention\", \"sliding_attention\", \"full_attention\"]",
                        "num_kv_shared_layers", "2", "use_double_wide_mlp", "true", "global_head_dim", "64",
                        "hidden_size_per_layer_input", "32", "sliding_window", "8", "rope_parameters", ROPES)));
    }

    @ParameterizedTest
    @MethodSource("families")
    void theFileComputesWhatTheModelDoes(String family, Map<String, String> keys) {
        Path text = Golden.path("runs", "init");
        Path model = folder.resolve(family);
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", HubConfig.read(text).count("vocab_size"))
                .put("initializer_range", 0.1).put("max_position_embeddings", 256);
        NewModel.write(NewModel.sized(config, Map.of("hidden_size", 128, "num_hidden_layers", 4, "num_attention_heads",
                4, "intermediate_size", 96), keys), 1, model, ModelFolder.Format.of(DType.FLOAT32));
        HubFolder.copyCompanions(text, model);
        assertThat(GgufExport.write(model, folder.resolve(family + ".gguf"), GgufExport.Kind.F16).difference())
                .isLessThan(0.01);
    }
}
