package dev.hone.model;

import module java.base;
import dev.hone.config.io.JarFiles;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The default {@code config.json} of each decoder family in transformers. */
public final class DefaultConfigs {
    /** The default family of {@code hone new}. Most other families follow its architecture. */
    public static final String USUAL = "llama";

    /** Keys of a multimodal model that also hold for its text side. */
    static final List<String> SHARED = List.of("bos_token_id", "eos_token_id", "pad_token_id", "tie_word_embeddings",
            "quantization_config", "id2label", "dtype", "torch_dtype");
    /** For text, the language model of Qwen-VL is that of another family. */
    private static final Map<String, String> QWEN_VL = Map.of("qwen2_vl", "qwen2", "qwen2_5_vl", "qwen2", "qwen3_vl",
            "qwen3");

    /** Keys that transformers computes from other sizes in these families, so their defaults fit only the default sizes. */
    private static final Map<String, Set<String>> COMPUTED = Map.of("head_dim",
            Set.of("llama", "mistral", "cohere2", "deepseek_v3"),
            "num_key_value_heads", Set.of("llama", "granite", "olmo2", "olmoe", "phi", "phi3", "cohere2", "falcon",
                    "cohere", "olmo3", "granitemoehybrid"));

    /** Holds the defaults, so that they are read once and only if needed. Change only copies of them. */
    private static final class Families {
        static final JsonNode ALL = JsonMapper.shared().readTree(JarFiles.text(DefaultConfigs.class, "families.json"));
    }

    private DefaultConfigs() {}

    /** The default configuration of a family, without a vocabulary. */
    public static ObjectNode of(String family) {
        JsonNode all = Families.ALL;
        if (!(all.get(family) instanceof ObjectNode config)) {
            throw new ModelException("found the family " + family + ", expected one of "
                    + String.join(", ", all.propertyNames()));
        }
        return config.deepCopy().without("vocab_size");
    }

    /**
     * The text configuration of a multimodal model; empty for other models. Published files only contain the values
     * that differ from the defaults, so the defaults are filled in.
     */
    static Optional<ObjectNode> text(ObjectNode whole) {
        String type = whole.path("model_type").asString("");
        ObjectNode text;
        if (whole.get("text_config") instanceof ObjectNode section) {
            text = section.deepCopy();
            boolean named = text.has("model_type") || Families.ALL.has(type + "_text") || QWEN_VL.containsKey(type);
            if (!named) { return Optional.empty(); }
        } else if (QWEN_VL.containsKey(type)) { // older files have the keys of the text side at the top
            text = whole.deepCopy().remove(List.of("model_type", "architectures", "vision_config"));
        } else {
            return Optional.empty();
        }
        if (QWEN_VL.containsKey(type)) {
            text.put("model_type", QWEN_VL.get(type)).remove("architectures");
            Stream.of("rope_parameters", "rope_scaling").forEach(key -> withoutAxes(text.path(key)));
        } else if (!text.has("model_type")) { text.put("model_type", type + "_text"); }
        ObjectNode config = Families.ALL.get(text.path("model_type").asString("")) instanceof ObjectNode defaults
                ? defaults.deepCopy()
                : text.objectNode();
        COMPUTED.forEach((key, families) -> {
            if (families.contains(text.path("model_type").asString(""))) { config.remove(key); }
        });
        SHARED.stream().filter(whole::hasNonNull).forEach(key -> config.set(key, whole.get(key)));
        if (!text.has("rope_parameters") && config.get("rope_parameters") instanceof ObjectNode rope) {
            olderRope(rope.get("full_attention") instanceof ObjectNode full ? full : rope, text);
        }
        config.setAll(text);
        if (whole.path("architectures").path(0).asString("").endsWith("ForSequenceClassification")) {
            config.set("architectures", whole.get("architectures"));
        }
        return Optional.of(config);
    }

    /** Turns M-RoPE into ordinary rotary positions. For text, the positions are equal on all its axes. */
    private static void withoutAxes(JsonNode given) {
        if (!(given instanceof ObjectNode rope)) { return; }
        rope.remove(List.of("mrope_section", "mrope_interleaved"));
        Stream.of("type", "rope_type").filter(key -> rope.path(key).asString("").equals("mrope"))
                .forEach(key -> rope.put(key, "default"));
    }

    /** Lets the keys of transformers 4 replace the default rotary positions. */
    private static void olderRope(ObjectNode rope, ObjectNode text) {
        Stream.of("rope_theta", "partial_rotary_factor").filter(text::hasNonNull)
                .forEach(key -> rope.set(key, text.get(key)));
        if (text.get("rope_scaling") instanceof ObjectNode scaling) { rope.without("rope_type").setAll(scaling); }
    }
}
