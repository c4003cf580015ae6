package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What is wrong with an adapter is said before anything is trained, and nothing leaks. */
class AdapterMistakesTest {
    @TempDir
    Path temporary;

    private static Decoder llama() { return decoder("llama"); }

    private static Decoder decoder(String name) {
        return Decoder.load(Golden.path("models", name), DType.FLOAT32, Device.CPU);
    }

    private static void refused(LoraSpec spec, String... words) {
        try (Decoder model = llama()) {
            assertThatThrownBy(() -> Adapter.fresh(model, spec, "base", 1)).isInstanceOf(ModelException.class)
                    .hasMessageContainingAll(words);
            assertThat(model.trainableParameters()).isEqualTo(model.parameters());
            assertThat(model.adapter()).isEmpty();
        }
    }

    @Test
    void aRankBeyondBothSidesOfAMatrix() {
        refused(LoraSpec.of(1_000_000, 2, List.of("q_proj")), "lora_r", "1000000", "q_proj", "expected at most");
        refused(LoraSpec.of(1_000_000, 2, List.of("embed_tokens")), "lora_r", "embed_tokens", "expected at most");
    }

    @Test
    void unknownNames() {
        refused(LoraSpec.of(2, 2, List.of("q_proj", "c_attn")), "target_modules names c_attn", "q_proj", "down_proj",
                "embed_tokens");
        refused(AdapterTest.saving(LoraSpec.of(2, 2, List.of("q_proj")), List.of("score")),
                "modules_to_save names score", "lm_head");
        refused(LoraSpec.of(2, 2, List.of()), "matches no module");
        refused(LoraSpec.of(2, 2, List.of()).with(new LoraSpec.Targets(new LoraSpec.Pattern("q_proj"),
                new LoraSpec.Names(List.of()), List.of())), "matches no module");
    }

    @Test
    void whatCannotBe() {
        refused(AdapterTest.saving(LoraSpec.of(2, 2, List.of("v_proj")), List.of("q_proj")),
                "fuses into one matrix", "k_proj");
        refused(LoraSpec.of(2, 2, List.of("embed_tokens")).withDora(true), "use_dora", "embed_tokens");
        int width = Golden.json(Golden.path("models", "llama", "config.json")).get("hidden_size").asInt();
        refused(LoraSpec.of(width + 1, 2, List.of("q_proj")).with(new LoraSpec.Pissa(OptionalInt.empty())),
                "rank " + (width + 1), "at most " + width);
        assertThatThrownBy(() -> LoraSpec.of(0, 2, List.of("q_proj"))).isInstanceOf(ModelException.class)
                .hasMessageContaining("r is 0");
        assertThatThrownBy(() -> LoraSpec.of(2, 0, List.of("q_proj"))).hasMessageContaining("lora_alpha is 0");
        assertThatThrownBy(() -> LoraSpec.allLinear(2, 2).withDropout(1)).hasMessageContaining("lora_dropout is 1");
        assertThatThrownBy(() -> LoraSpec.allLinear(2, 2).withDora(true)
                .with(new LoraSpec.Pissa(OptionalInt.empty()))).hasMessageContaining("pissa");
        assertThatThrownBy(() -> new LoraSpec.Ranks(2, 2, false, Map.of("q(", 2), Map.of()))
                .hasMessageContaining("q(").isInstanceOf(ModelException.class);
        assertThatThrownBy(() -> new LoraSpec.Ranks(2, 2, false, Map.of("q", 0), Map.of()))
                .hasMessageContaining("rank_pattern of q is 0");
    }

    @Test
    void whichModulesAreChosen() {
        chosen(new LoraSpec.Targets(new LoraSpec.Pattern(".*\\.1\\..*proj"), new LoraSpec.Names(List.of()), List.of()),
                7, "layers.1");
        chosen(new LoraSpec.Targets(new LoraSpec.AllLinear(), new LoraSpec.Names(List.of("o_proj")), List.of(0)), 6,
                "layers.0");
        chosen(new LoraSpec.Targets(new LoraSpec.Names(List.of("q_proj")), new LoraSpec.Pattern(".*\\.[^1]\\..*"),
                List.of()), 1, "layers.1");
        chosen(new LoraSpec.Targets(new LoraSpec.Names(List.of("model.layers.1.mlp.up_proj")),
                new LoraSpec.Names(List.of()), List.of()), 1, "layers.1.mlp.up_proj");
    }

    private static void chosen(LoraSpec.Targets targets, int count, String inEach) {
        try (Decoder model = llama();
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2).with(targets), "base", 1)) {
            List<String> names = adapter.parameters().stream().flatMap(p -> p.slices().stream())
                    .map(slice -> slice.name()).filter(name -> name.contains("lora_B")).toList();
            assertThat(names).hasSize(count).allMatch(name -> name.contains(inEach));
        }
    }

    @ParameterizedTest
    @CsvSource({"llama_qv, gpt2, not part of this adapter",
            "gpt2_c_attn, llama, not part of this adapter", "llama_qv, qwen3, shape",
            "qwen2_rank_pattern, mistral_sliding, ''"})
    void anotherBase(String adapter, String base, String word) {
        try (Decoder model = decoder(base)) {
            Path folder = Golden.path("lora", adapter);
            if (word.isEmpty()) {
                Adapter.load(model, folder).close(); // of the same shapes: nothing to see
                return;
            }
            assertThatThrownBy(() -> Adapter.load(model, folder)).isInstanceOf(ModelException.class)
                    .hasMessageContainingAll(word, "base_model_name_or_path", folder.toString());
            assertThat(model.trainableParameters()).isEqualTo(model.parameters());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"r | 3 | shape of", "r | 0 | r is 0",
            "target_modules | [\"q_proj\"] | not part of this adapter",
            "target_modules | [\"q_proj\", \"v_proj\", \"o_proj\"] | missing", "peft_type | \"IA3\" | peft_type",
            "bias | \"all\" | bias", "lora_bias | true | lora_bias", "target_parameters | [\"w\"] | target_parameters",
            "init_lora_weights | \"olora\" | init_lora_weights", "init_lora_weights | \"pissa_niter_4\" | conversion",
            "use_dora | true | missing", "lora_alpha | -1 | lora_alpha",
            "rank_pattern | {\"v_proj\": \"x\"} | rank_pattern.v_proj", "lora_dropout | 2 | lora_dropout"})
    void aChangedConfiguration(String key, String value, String word) throws IOException {
        ObjectNode config = (ObjectNode) Golden.json(Golden.path("lora", "llama_qv", "adapter_config.json"));
        refused(config.set(key, new JsonMapper().readTree(value)).toString(), word);
    }

    @Test
    void aConfigurationThatIsNoObject() throws IOException { refused("[]", "JSON"); }

    private void refused(String config, String word) throws IOException {
        Files.writeString(temporary.resolve("adapter_config.json"), config);
        Files.copy(Golden.path("lora", "llama_qv", "adapter_model.safetensors"),
                temporary.resolve("adapter_model.safetensors"));
        try (Decoder model = llama()) {
            assertThatThrownBy(() -> Adapter.load(model, temporary)).isInstanceOf(ModelException.class)
                    .hasMessageContaining(word);
            assertThat(model.trainableParameters()).isEqualTo(model.parameters());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"adapter_config.json", "adapter_model.safetensors"})
    void aMissingFile(String missing) throws IOException {
        for (String name : List.of("adapter_config.json", "adapter_model.safetensors")) {
            if (!name.equals(missing)) { Files.copy(Golden.path("lora", "llama_qv", name), temporary.resolve(name)); }
        }
        try (Decoder model = llama()) {
            assertThatThrownBy(() -> Adapter.load(model, temporary)).isInstanceOf(ModelException.class)
                    .hasMessageContaining("no " + missing);
        }
    }
}
