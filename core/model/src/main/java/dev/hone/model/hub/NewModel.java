package dev.hone.model.hub;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.ExpertTensors;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Creates models with random weights, and adds tokens to trained models. */
public final class NewModel {
    private static final JsonMapper JSON = new JsonMapper();
    /** Groups of configuration keys with the same meaning in different families. The first one is the most common. */
    private static final List<List<String>> NAMES = List.of(
            List.of("hidden_size", "n_embd", "word_embed_proj_dim", "attention_hidden_size", "d_model"),
            List.of("num_hidden_layers", "n_layer", "num_layers", "num_decoder_layers"),
            List.of("num_attention_heads", "n_head", "num_heads", "linear_num_value_heads", "mamba_num_heads",
                    "mamba_n_heads"),
            List.of("num_key_value_heads", "num_kv_heads", "multi_query_group_num", "linear_num_key_heads", "n_groups"),
            List.of("intermediate_size", "n_inner", "ffn_dim", "ffn_hidden_size", "d_ff", "moe_intermediate_size",
                    "shared_expert_intermediate_size", "shared_intermediate_size",
                    "moe_shared_expert_intermediate_size", "block_ff_dim"),
            List.of("max_position_embeddings", "n_positions", "original_max_position_embeddings", "context_length"),
            List.of("head_dim", "query_pre_attn_scalar", "head_size", "d_kv", "global_head_dim", "linear_key_head_dim",
                    "linear_value_head_dim", "mamba_head_dim", "kv_channels", "indexer_head_dim"));

    /** Keys that repeat {@code vocab_size} in some families. */
    private static final List<String> VOCABULARIES = List.of("vocab_size_per_layer_input", "padded_vocab_size");
    /** A family whose configuration must list the attention type of each layer. */
    private static final String ALTERNATING = "gpt_neo";

    private NewModel() {}

    /**
     * Changes the sizes in a configuration. Sizes that depend on them are adapted unless they are given, too.
     *
     * @param sizes by their most common names, such as {@code hidden_size}
     * @param others other configuration keys, with JSON values
     */
    public static HubConfig sized(ObjectNode config, Map<String, Integer> sizes, Map<String, String> others) {
        ObjectNode changed = config.deepCopy().without(QuantisedFormat.KEY);
        sizes.forEach((name, value) -> put(changed, name, value, true));
        int hidden = count(changed, "hidden_size");
        int heads = count(changed, "num_attention_heads");
        Map<String, Integer> fitting = new LinkedHashMap<>();
        if (sizes.containsKey("hidden_size")) {
            fitting.put("intermediate_size", 4 * hidden);
            changed.remove(List.of("value_dim", "mamba_d_head")); // these follow from the hidden size
        }
        if (sizes.containsKey("num_attention_heads")) { fitting.put("num_key_value_heads", heads); }
        if (sizes.containsKey("hidden_size") || sizes.containsKey("num_attention_heads")) {
            fitting.put("head_dim", Math.max(1, hidden / heads));
        }
        fitting.keySet().removeAll(sizes.keySet());
        fitting.forEach((name, value) -> put(changed, name, value, false));
        if (sizes.containsKey("num_hidden_layers")) { // lists with one entry per layer
            boolean mixed = List.of("lfm2", "granitemoehybrid").contains(changed.path("model_type").asString(""));
            changed.remove(List.of("no_rope_layers", "attention_layers", "mlp_only_layers", "mlp_layer_types",
                    "per_layer_config"));
            if (!mixed) { changed.remove("layer_types"); }
            for (String key : List.of("layer_types", "layers_block_type")) { // these families have no rule for them
                if (changed.get(key) instanceof ArrayNode kinds && !kinds.isEmpty()) {
                    ArrayNode repeated = changed.putArray(key);
                    IntStream.range(0, sizes.get("num_hidden_layers"))
                            .forEach(layer -> repeated.add(kinds.get(layer % kinds.size())));
                }
            }
            if (changed.path("model_type").asString("").equals(ALTERNATING)) {
                changed.set("attention_types", alternating(sizes.get("num_hidden_layers")));
            }
        }
        if (changed.has("vocab_size")) {
            VOCABULARIES.stream().filter(changed::has).forEach(key -> changed.set(key, changed.get("vocab_size")));
        }
        others.forEach((key, value) -> changed.set(key, value(value)));
        return HubConfig.parse(changed.toString());
    }

    private static JsonNode alternating(int layers) {
        return JSON.readTree("[[[\"global\", \"local\"], %d]%s]".formatted(layers / 2,
                layers % 2 == 0 ? "" : ", [[\"global\"], 1]"));
    }

    private static JsonNode value(String text) {
        try {
            return JSON.readTree(text);
        } catch (RuntimeException word) {
            return JSON.getNodeFactory().stringNode(text);
        }
    }

    /** @param always whether to add the key if the configuration does not have it */
    private static void put(ObjectNode config, String name, int value, boolean always) {
        List<String> names = NAMES.stream().filter(each -> each.getFirst().equals(name)).findFirst()
                .orElse(List.of(name));
        List<String> there = names.stream().filter(config::has).toList();
        (there.isEmpty() && always ? List.of(name) : there).forEach(key -> config.put(key, value));
    }

    private static int count(ObjectNode config, String name) {
        return NAMES.stream().filter(each -> each.getFirst().equals(name)).flatMap(List::stream)
                .map(config::path).filter(JsonNode::isInt).findFirst().map(JsonNode::intValue).orElse(1);
    }

    /** Writes a model with random weights and returns its number of parameters. */
    public static long write(HubConfig config, long seed, Path out, ModelFolder.Format format) {
        try (Decoder model = Decoder.random(config, seed, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, out, format);
            return model.parameters().stream().mapToLong(parameter -> parameter.value().count()).sum();
        }
    }

    /**
     * Writes a trained model with more tokens. Each new row of the embedding and the head is the mean of the existing
     * rows, so a new token is initially as likely as an average one.
     *
     * @param rows new number of rows, at least the current one
     * @param others configuration keys with JSON values
     * @throws dev.hone.model.ModelException if the weights do not fit the new configuration
     */
    public static void resize(Path model, int rows, Map<String, String> others, Path out, ModelFolder.Format format) {
        HubConfig config = HubConfig.read(model);
        TensorNames names = Families.decoder(config).names();
        List<String> tables = List.of(names.words(), names.head().orElseThrow(),
                names.head().orElseThrow().replace(".weight", ".bias"),
                names.stored().root() + TensorNames.LAYER_INPUTS);
        Predicate<String> ofTokens = name -> tables.stream()
                .anyMatch(table -> names.stored().find(table, name::equals).isPresent());
        try (StoredTensors file = StoredTensors.ofModel(model)) {
            HubFolder.create(out);
            List<SafetensorsEntry> entries = file.names().stream().map(file::info).map(info -> {
                long[] shape = info.shape();
                if (ofTokens.test(info.name())) { shape[0] = rows; }
                return HubFolder.entry(info.name(), info.dtype().floating() ? format.dtype() : info.dtype(), shape,
                        () -> grown(file.read(info.name()), shape[0]));
            }).toList();
            SafetensorsWriter.writeModel(out, ExpertTensors.stacked(entries, names.stored().experts()),
                    format.shardBytes());
        }
        ObjectNode changed = config.json();
        // the hashes of n-grams follow from the first vocabulary; transformers reads their constants from the weights
        if (!changed.path("ple_layer_ids").isEmpty()) {
            changed.putIfAbsent("ngram_hash_vocab_size", changed.get("vocab_size"));
        }
        changed.put("vocab_size", rows).remove(QuantisedFormat.KEY);
        VOCABULARIES.stream().filter(changed::has).forEach(key -> changed.put(key, rows));
        others.forEach((key, value) -> changed.set(key, value(value)));
        HubFolder.write(out.resolve("config.json"), config.wrapped(changed));
        if (!others.isEmpty()) { Decoder.load(out, format.dtype(), Device.CPU).close(); }
    }

    private static Tensor grown(Tensor values, long rows) {
        long more = values.rank() == 0 ? 0 : rows - values.size(0);
        if (more == 0) { return values; }
        long[] shape = values.shape();
        shape[0] = more;
        Tensor mean = values.to(DType.FLOAT32).mean(0, true).to(values.dtype());
        return Tensors.cat(List.of(values, mean.expand(shape)), 0);
    }
}
