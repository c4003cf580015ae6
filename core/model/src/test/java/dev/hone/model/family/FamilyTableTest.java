package dev.hone.model.family;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.vision.VisionFamilies;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Generates the table of families and features in docs/families.md. It tries the adapters on a tiny model of each family. */
@Tag("slow")
class FamilyTableTest {
    /** The families of the models in testing/checks/published.py and docs/rewards.md. */
    private static final Set<String> PUBLISHED = Set.of("llama", "gpt2", "t5", "bert", "distilbert", "roberta",
            "modernbert", "mpnet", "deberta-v2", "granitemoehybrid");
    /** Multimodal forms with a name other than the family's. */
    private static final Map<String, String> WRAPPERS = Map.of("llama", "llava", "mistral", "llava", "qwen2",
            "qwen2_5_vl", "qwen3", "qwen3_vl", "ministral3", "mistral3");

    private record Features(String family, boolean images, boolean gguf, boolean parallel) {}

    @TempDir
    Path folder;

    @Test
    void isNotStale() throws IOException {
        List<Features> families = new ArrayList<>();
        for (String family : Families.decoders()) {
            Path model = tiny(family);
            families.add(features(family, codes -> Decoder.load(model, DType.FLOAT32, Device.CPU, codes)));
        }
        for (String family : new TreeSet<>(Families.encoders())) {
            Path model = Golden.path("models", family.replace("xlm-", "") + "_seqcls");
            JsonNode labels = HubConfig.read(model).json().path("id2label");
            HeadOptions head = new HeadOptions(labels.isEmpty() ? 2 : labels.size(), Optional.empty(),
                    OptionalInt.empty(), Optional.empty(), 1, false);
            families.add(features(family,
                    codes -> new ScorerLoader(model, DType.FLOAT32, Device.CPU, codes).start(head, Optional.empty())));
        }
        String table = """
                | feature | families |
                |---|---|
                | images | %s |
                | GGUF | %s |
                | parallelism | all except %s |
                | published weights tried | %s |
                """.formatted(names(families, Features::images), names(families, Features::gguf),
                names(families, each -> !each.parallel()), names(families, each -> PUBLISHED.contains(each.family())));
        Path page = Clone.path("docs/families.md");
        String text = Files.readString(page).replace("\r", "");
        int start = text.indexOf("| feature | families |");
        String expected = text.substring(0, start) + table + text.substring(text.indexOf("\n\n", start) + 1);
        if ("write".equals(System.getProperty("hone.docs"))) { Files.writeString(page, expected); }
        assertThat(Files.readString(page))
                .as("docs/families.md; write it anew by running this test with -Dhone.docs=write")
                .isEqualToNormalizingNewlines(expected);
    }

    private Path tiny(String family) {
        ObjectNode config = DefaultConfigs.of(family).put("vocab_size", 20);
        Stream.of("num_experts", "num_local_experts", "n_routed_experts").filter(config::has)
                .forEach(key -> config.put(key, 16));
        Stream.of("q_lora_rank", "kv_lora_rank", "hc_lowrank").filter(config::has).forEach(key -> config.put(key, 32));
        if (config.has("multi_query")) { config.put("multi_query", false); }
        Map<String, Integer> sizes = Map.of("hidden_size", 32, "intermediate_size", 32, "num_hidden_layers", 4,
                "num_attention_heads", 2);
        NewModel.write(NewModel.sized(config, sizes, Map.of()), 1, folder.resolve(family),
                ModelFolder.Format.of(DType.FLOAT32));
        return folder.resolve(family);
    }

    private static String names(List<Features> families, Predicate<Features> has) {
        return families.stream().filter(has).map(each -> "`" + each.family() + "`").collect(Collectors.joining(" "));
    }

    /** Also checks the page's claim that every family supports LoRA and QLoRA. */
    private static Features features(String family, Function<Quantisation, Model> open) {
        HubConfig wrapped = HubConfig.parse("""
                {"model_type": "%s", "text_config": {"model_type": "%s"}, "vision_config": {"hidden_size": 8}}"""
                .formatted(WRAPPERS.getOrDefault(family, family.replace("_text", "")), family));
        try (Model dense = open.apply(Quantisation.NONE); Model quantised = open.apply(Quantisation.NF4)) {
            assertThat(adapts(dense)).as("LoRA for %s", family).isTrue();
            assertThat(!quantised.quantised().isEmpty() && adapts(quantised)).as("QLoRA for %s", family).isTrue();
            return new Features(family, VisionFamilies.sees(wrapped), GgufArchitecture.exports(family),
                    dense.backbone().tensorRanks() > 1);
        }
    }

    /** Whether a new adapter gets a gradient. */
    private static boolean adapts(Model model) {
        Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1);
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Packed row = new Packed(new int[]{5, 7, 0, 9}, new int[]{0, 4}, new float[4]); // a decoder starts at token 0
            Tensor hidden = model.backbone().hidden(tape, TokenBatch.of(row, 20, Device.CPU), ForwardOptions.PLAIN);
            tape.backward(hidden, hidden.tanh());
            return adapter.parameters().stream().flatMap(each -> each.gradient().stream())
                    .anyMatch(gradient -> gradient.abs().sum().item() > 0);
        }
    }
}
