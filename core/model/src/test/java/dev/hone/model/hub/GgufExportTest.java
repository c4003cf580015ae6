package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufGeneration;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.hub.GgufExport.Kind;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An export reads its file again and compares the log-probs. {@code -Dhone.exports.out=DIR} keeps the models and files
 * for {@code testing/checks/exports/check.py}, which asks llama.cpp and Ollama.
 */
@Tag("slow")
class GgufExportTest {
    private static final String YARN = """
            {"rope_type": "yarn", "rope_theta": 10000.0, "factor": 16.0, "original_max_position_embeddings": 16, %s}""";
    private static final String ROPES = """
            {"full_attention": {"rope_type": "proportional", "partial_rotary_factor": 0.25, "rope_theta": 1000.0},
             "sliding_attention": {"rope_type": "default", "rope_theta": 100.0}}""";
    private static final Map<String, String> QWEN_EXPERTS = Map.of("linear_num_key_heads", "2", "num_experts", "5",
            "num_experts_per_tok", "2", "moe_intermediate_size", "32", "shared_expert_intermediate_size", "64");
    private static final Map<String, String> GRANITE = Map.of("attention_multiplier", "0.1", "embedding_multiplier",
            "3",
            "residual_multiplier", "0.6", "logits_scaling", "0.8");

    @TempDir
    Path folder;

    @BeforeEach
    void keepFiles() throws IOException {
        String out = System.getProperty("hone.exports.out");
        if (out != null) { folder = Files.createTempDirectory(Files.createDirectories(Path.of(out)), ""); }
    }

    static Stream<Arguments> families() {
        return Stream.of(Arguments.of("gpt2", Map.of()), Arguments.of("smollm3", Map.of()),
                Arguments.of("qwen3_moe", Map.of("num_local_experts", "12", "num_experts_per_tok",
                        "2", "moe_intermediate_size", "32", "norm_topk_prob", "true")),
                Arguments.of("mixtral", Map.of("num_local_experts", "3")),
                Arguments.of("ministral3", Map.of("rope_parameters",
                        YARN.formatted("\"mscale\": 1.0, \"mscale_all_dim\": 1.0, \"llama_4_scaling_beta\": 0.5"))),
                Arguments.of("gpt_oss", Map.of("num_local_experts", "5", "num_experts_per_tok", "2", "sliding_window",
                        "8", "rope_parameters", YARN.formatted("\"truncate\": true"))),
                Arguments.of("gpt_oss",
                        Map.of("num_local_experts", "5", "num_experts_per_tok", "2", "sliding_window", "8",
                                "head_dim", "64")),
                Arguments.of("qwen3_5_text", Map.of("linear_num_key_heads", "2")),
                Arguments.of("qwen3_5_moe_text", QWEN_EXPERTS),
                Arguments.of("gemma4_text", Map.of("enable_moe_block", "true", "num_experts", "5", "top_k_experts", "2",
                        "moe_intermediate_size", "32", "global_head_dim", "64", "hidden_size_per_layer_input", "0",
                        "sliding_window", "8", "rope_parameters", ROPES)),
                Arguments.of("granite", GRANITE),
                Arguments.of("lfm2", Map.of("block_multiple_of", "32")),
                Arguments.of("gemma4_text", Map.of("layer_types",
                        "[\"sliding_attention\", \"full_attention\", \"sliding_attention\", \"full_attention\"]",
                        "num_kv_shared_layers", "2", "use_double_wide_mlp", "true", "global_head_dim", "64",
                        "hidden_size_per_layer_input", "32", "sliding_window", "8", "rope_parameters", ROPES)));
    }

    private static Map<String, String> granite(String mixer, int experts, String positions) {
        Map<String, String> keys = new TreeMap<>(GRANITE);
        keys.putAll(Map.of("layer_types", "[\"%1$s\", \"attention\", \"%1$s\", \"attention\"]".formatted(mixer),
                "num_local_experts", "" + experts, "position_embedding_type", '"' + positions + '"',
                "shared_intermediate_size", "64", "mamba_n_heads", "8", "mamba_d_head", "32", "mamba_n_groups", "2",
                "mamba_d_state", "16"));
        return keys;
    }

    @ParameterizedTest
    @CsvSource({"attention, 0, rope, granite", "mamba, 0, nope, granitehybrid", "mamba, 5, rope, granitehybrid"})
    void aGraniteFileHasSeparateGatesAndBecomesAFolderAgain(String mixer, int experts, String positions,
            String architecture) {
        Path file = folder.resolve("granitemoehybrid.gguf");
        assertThat(export(model("granitemoehybrid", 128, granite(mixer, experts, positions)), file, Kind.F16)
                .difference()).isLessThan(0.01);
        try (GgufFile read = GgufFile.open(file)) {
            assertThat(read.metadata().path(architecture + ".logit_scale").floatValue()).isEqualTo(0.8f);
            assertThat(read.tensors()).extracting(GgufFile.Entry::name)
                    .contains(experts == 0 ? "blk.0.ffn_gate.weight" : "blk.0.ffn_gate_shexp.weight");
        }
        Path extracted = GgufFolder.of(file);
        Path saved = folder.resolve("saved");
        try (Decoder model = Models.decoder(extracted, DType.FLOAT32, Device.CPU, Quantisation.NONE)) {
            ModelFolder.save(model, saved, ModelFolder.Format.of(DType.FLOAT32));
            HubFolder.copyCompanions(extracted, saved);
            assertThat(ModelProbe.measure(extracted).mismatch(ModelProbe.measure(saved))).isEmpty();
        } finally {
            HubFolder.remove(extracted);
        }
    }

    @ParameterizedTest
    @MethodSource("families")
    void theFileComputesWhatTheModelDoes(String family, Map<String, String> keys) {
        assertThat(export(model(family, 128, keys), folder.resolve(family + ".gguf"), Kind.F16).difference())
                .isLessThan(0.01);
    }

    /** The rows of the last matrix have 96 values, which fill no block of 256. */
    @ParameterizedTest
    @CsvSource({"llama, Q4_K_M, Q4_K Q6_K Q4_K Q6_K Q4_K Q5_0 Q8_0",
            "llama, Q5_K_M, Q5_K Q6_K Q5_K Q6_K Q5_K Q5_1 Q8_0",
            "llama, Q6_K, Q6_K Q6_K Q6_K Q6_K Q6_K Q8_0 Q8_0", "llama, Q4_K, Q8_0 Q8_0 Q4_K Q4_K Q4_K Q8_0 Q8_0",
            "mixtral, Q4_K_M, Q4_K Q6_K Q8_0 Q8_0 Q5_K Q5_0 Q8_0"})
    void sensitiveMatricesGetMoreBits(String family, Kind kind, String expected) {
        Path file = folder.resolve(family + ".gguf");
        Map<String, String> keys = new HashMap<>(Map.of("tie_word_embeddings", "false", "initializer_range", "0.04"));
        if (family.equals("mixtral")) { keys.put("num_local_experts", "8"); }
        export(model(family, 256, keys), file, kind);
        Map<String, String> types = new HashMap<>();
        try (GgufFile read = GgufFile.open(file)) {
            read.tensors().forEach(entry -> types.put(entry.name().replace("_exps", ""), entry.type().name()));
        }
        assertThat(Stream.of("token_embd", "output", "blk.0.attn_v", "blk.2.attn_v", "blk.2.attn_output",
                "blk.1.ffn_down", "blk.3.ffn_down").map(name -> types.get(name + ".weight")))
                .containsExactly(expected.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"phi3, phi3", "gemma3_text, gemma3"})
    void aWindowOfZeroMeansFullAttention(String family, String architecture) {
        Path file = folder.resolve(family + ".gguf");
        Map<String, String> keys = family.equals("phi3")
                ? Map.of()
                : Map.of("num_hidden_layers", "6", "head_dim", "32",
                        "query_pre_attn_scalar", "32", "sliding_window", "8");
        export(model(family, 128, keys), file, Kind.F16);
        try (GgufFile read = GgufFile.open(file)) {
            read.metadata().put(architecture + ".attention.sliding_window", 0);
            HubConfig config = HubConfig.of(GgufArchitecture.of(read).config(read), "the file");
            assertThat(Families.decoder(config).spec().apply(config).attention().windows()).containsOnly(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aDefaultWithoutReasoningGetsAWarning(boolean thinks, int warnings) throws IOException {
        Path model = model("llama", 128, Map.of());
        Files.writeString(model.resolve("chat_template.jinja"),
                "{{ messages[0].content }}{{ '<think>' if enable_thinking | default(" + thinks + ") else '' }}");
        assertThat(GgufExport.write(model, folder.resolve("thinking.gguf"), Kind.F16, List.of(), true, (_, _) -> {})
                .warnings())
                .filteredOn(warning -> warning.contains("--reasoning off")).hasSize(warnings);
    }

    @Test
    void expertsWithASeparateGateStayQuantised() {
        Path file = folder.resolve("experts.gguf");
        export(model("qwen3_5_moe_text", 128, QWEN_EXPERTS), file, Kind.Q8_0);
        Path extracted = GgufFolder.of(file);
        try (Decoder model = Models.decoder(extracted, DType.FLOAT32, Device.CPU, Quantisation.STORED)) {
            assertThat(model.quantised().stream().flatMap(weight -> weight.parts().stream()))
                    .anyMatch(part -> part.name().endsWith("experts.4.gate_up_proj.weight"));
        } finally {
            HubFolder.remove(extracted);
        }
    }

    @Test
    void theFileIsComparedWithTheStoredLogProbs() {
        Path model = model("llama", 128, Map.of());
        TrainingRecord.of(Map.of(), Optional.empty()).write(model);
        ModelProbe.measure(model).write(model);
        assertThat(
                GgufExport.write(model, folder.resolve("llama.gguf"), Kind.F16, List.of(), true, (_, _) -> {}).stored())
                .isTrue();
        ModelProbe.measure(model("qwen2", 128, Map.of())).write(model);
        Path refused = folder.resolve("refused/model.gguf");
        assertThatThrownBy(() -> export(model, refused, Kind.Q4_K))
                .hasMessageContaining("is not the model that was trained");
        assertThat(folder.resolve("refused")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"smolvlm, idefics3, mm.model.fc.weight", "gemma3, gemma3, mm.soft_emb_norm.weight",
            "llava, mlp, v.class_embd", "qwen2_5_vl, qwen2.5vl_merger, v.blk.1.attn_k.bias",
            "qwen3_vl, qwen3vl_merger, v.deepstack.0.fc2.weight", "qwen3_5, qwen3vl_merger, v.patch_embd.weight.1",
            "gemma4, gemma4v, v.blk.1.ffn_up.output_max", "gemma4_unified, gemma4uv, v.patch_norm.3.bias"})
    void aModelThatSeesGetsAProjectorFile(String name, String type, String tensor) throws IOException {
        GgufExport.Report report = GgufExport.write(seeing(name), folder.resolve(name + ".gguf"), Kind.F16, List.of(),
                true, (_, _) -> {});
        assertThat(report.warnings().stream().anyMatch(warning -> warning.contains("only from version 0.30")))
                .isEqualTo(name.startsWith("qwen3") || name.startsWith("gemma4"));
        assertThat(report.projector()).as("%s", report.warnings()).contains(folder.resolve("mmproj-" + name + ".gguf"));
        try (GgufFile file = GgufFile.open(report.projector().orElseThrow())) {
            assertThat(file.metadata().path("clip.projector_type").asString()).isEqualTo(type);
            assertThat(file.tensors()).extracting(GgufFile.Entry::name).contains(tensor).doesNotHaveDuplicates();
        }
    }

    @Test
    void anotherMaskInLlamaCppGetsAWarning() throws IOException {
        Path config = seeing("gemma4_unified").resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("\"vision\"", "null"));
        assertThat(GgufExport
                .write(config.getParent(), folder.resolve("causal.gguf"), Kind.F16, List.of(), true, (_, _) -> {})
                .warnings()).anyMatch(warning -> warning.contains("use_bidirectional_attention"));
    }

    @Test
    void withoutImagesTheTextSideIsAPlainModel() throws IOException {
        Path file = folder.resolve("qwen3_vl.gguf");
        assertThat(GgufExport.write(seeing("qwen3_vl"), file, Kind.F16, List.of(), false, (_, _) -> {}).projector())
                .isEmpty();
        try (GgufFile read = GgufFile.open(file)) {
            assertThat(GgufArchitecture.of(read)).isEqualTo(GgufArchitecture.QWEN3);
        }
    }

    @Test
    void aModelWithTheHeadsOfIlqlIsRefused() throws IOException {
        Path model = seeing("smolvlm");
        Files.createFile(model.resolve(QValueHeads.FILE));
        assertThatThrownBy(() -> export(model, folder.resolve("ilql.gguf"), Kind.F16))
                .hasMessageContainingAll("Q and V heads", "hone serve");
        assertThat(folder.resolve("ilql.gguf")).doesNotExist();
    }

    @Test
    void aTowerThatIsLeftOutGetsAWarning() throws IOException {
        Path model = seeing("smolvlm");
        Files.delete(model.resolve("processor_config.json"));
        GgufExport.Report report = GgufExport.write(model, folder.resolve("text.gguf"), Kind.F16, List.of(), true,
                (_, _) -> {});
        assertThat(report.projector()).isEmpty();
        assertThat(report.warnings()).singleElement().asString().contains("reads only text");
    }

    /** A golden model with a pre-tokenizer and sizes that llama.cpp knows. */
    private Path seeing(String name) throws IOException {
        Path model = Files.createDirectories(folder.resolve(name));
        Path golden = Golden.path("vision", name);
        HubFolder.copyCompanions(golden, model);
        HubFolder.copy(golden, model, "processor_config.json");
        ObjectNode tokenizer = JsonMapper.shared().readTree(Files.readString(golden.resolve("tokenizer.json"))
                .replace('▁', 'Ġ').replace("\\n", "Ċ")).asObject().putNull("normalizer");
        tokenizer.withObjectProperty("model").putNull("unk_token");
        tokenizer.putObject("pre_tokenizer").put("type", "ByteLevel").put("add_prefix_space", false)
                .put("trim_offsets", true);
        HubFolder.write(model.resolve("tokenizer.json"), tokenizer);
        ObjectNode config = Golden.json(golden.resolve("config.json")).asObject();
        ObjectNode text = config.withObjectProperty("text_config");
        List<Integer> layers = switch (name) {
            case "gemma3" -> List.of(0, 0, 0, 0, 0, 1);
            case "qwen3_5" -> List.of(1, 2);
            case "gemma4", "gemma4_unified" -> List.of(1, 0, 2);
            default -> IntStream.range(0, text.path("num_hidden_layers").asInt()).boxed().toList();
        };
        JsonNode kinds = text.put("num_hidden_layers", layers.size()).remove("layer_types");
        if (kinds != null) { layers.forEach(layer -> text.withArrayProperty("layer_types").add(kinds.get(layer))); }
        switch (name) {
            case "qwen2_5_vl" -> config.withObjectProperty("vision_config").put("window_size", 112);
            case "qwen3_vl" ->
                text.withObjectProperty("rope_parameters").putArray("mrope_section").add(3).add(3).add(2);
            case "gemma3" -> text.remove(List.of("layer_types", "_sliding_window_pattern")).put("sliding_window", 128)
                    .set("query_pre_attn_scalar", text.get("head_dim"));
            case "gemma4", "gemma4_unified" -> {
                ObjectNode sizes = text.put("sliding_window", 128).withObjectProperty("per_layer_config");
                sizes.set("1", sizes.remove("0"));
                text.put("use_bidirectional_attention", "vision");
                if (name.equals("gemma4")) { config.withObjectProperty("vision_config").put("num_attention_heads", 2); }
            }
            default -> {
            }
        }
        HubFolder.write(model.resolve("config.json"), config);
        copyWeights(golden, model, layers);
        return model;
    }

    /** Copies the given text layers in their order. Gemma 4's tower keeps two of its four query heads. */
    private static void copyWeights(Path golden, Path model, List<Integer> layers) {
        List<SafetensorsEntry> entries = new ArrayList<>();
        try (StoredTensors stored = StoredTensors.ofModel(golden); Scope scope = Scope.open()) {
            for (String name : stored.names()) {
                Tensor values = name.matches(".*[qo]_proj.linear.weight")
                        ? stored.read(name).narrow(0, 0, 16).narrow(1, 0, 16)
                        : stored.read(name);
                boolean text = name.contains("model.layers.");
                for (int to = 0; to < (text ? layers.size() : 1); to++) {
                    String from = "model.layers." + layers.get(to) + ".";
                    if (text && !name.contains(from)) { continue; }
                    entries.add(HubFolder.entry(name.replace(from, "model.layers." + to + "."), DType.FLOAT32,
                            values.shape(),
                            () -> values));
                }
            }
            SafetensorsWriter.writeModel(model, entries, SafetensorsWriter.DEFAULT_SHARD_BYTES);
        }
    }

    private Path model(String family, int hidden, Map<String, String> keys) {
        Path text = family.startsWith("gemma")
                ? Golden.path("tokenizers", "gemma_spm_bytefallback")
                : Golden.path("runs", "init");
        Path fresh = folder.resolve("fresh-" + family);
        Path model = folder.resolve(family);
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", 520)
                .put("initializer_range", 0.1).put("max_position_embeddings", 256).putNull("pad_token_id");
        // F16 holds these weights almost exactly, so routers choose the same experts
        ModelFolder.Format format = ModelFolder.Format.of(DType.BFLOAT16);
        NewModel.write(NewModel.sized(config, Map.of("hidden_size", hidden, "num_hidden_layers", 4,
                "num_attention_heads", 4, "intermediate_size", 96), keys), 1, fresh, format);
        try (Decoder decoder = Models.decoder(fresh, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            ModelFolder.save(decoder, model, format, parameter -> varied(parameter.value(), parameter.name()));
        }
        HubFolder.copyCompanions(text, model);
        return model;
    }

    /** New norms and biases are constant, so a wrong name or order would not show. */
    private static Tensor varied(Tensor values, String name) {
        if (values.shape().length != 1) { return values; }
        return values.add(Tensors.of(new Random(name.hashCode()).doubles(values.count(), -0.3, 0.3).boxed().toList())
                .to(DType.FLOAT32));
    }

    static GgufExport.Written export(Path model, Path file, Kind kind) {
        return GgufExport
                .write(model, file, kind, GgufGeneration.read(AdapterFolder.text(model)).tokenIds("eos_token_id"),
                        true, (_, _) -> {})
                .written();
    }
}
