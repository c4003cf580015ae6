package dev.hone.model;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.gguf.GgufFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The GGUF architectures that Hone supports. Each constant translates keys and values between GGUF and the Hugging Face
 * format. The names of the tensors follow from the family's description, in {@code GgufNames}.
 */
public enum GgufArchitecture {
    LLAMA("llama", "llama mistral", Trait.ADJACENT_PAIRS, Trait.BIASES),
    QWEN2("qwen2", "qwen2", Trait.SQUARE_QUERIES),
    QWEN3("qwen3", "qwen3"),
    GEMMA2("gemma2", "gemma2"),
    GEMMA3("gemma3", "gemma3_text"),
    PHI3("phi3", "phi3", Trait.SQUARE_QUERIES),
    QWEN35("qwen35", "qwen3_5_text", Trait.POST_ATTENTION_NORM),
    LFM2("lfm2", "lfm2", Trait.CONVOLUTIONS),
    GEMMA4("gemma4", "gemma4_text gemma4_unified_text", Trait.EXPERTS, Trait.JOINT_EXPERTS),
    QWEN35MOE("qwen35moe", "qwen3_5_moe_text", Trait.POST_ATTENTION_NORM, Trait.EXPERTS),
    GPT2("gpt2", "gpt2", Trait.BIASES),
    SMOLLM3("smollm3", "smollm3", Trait.ADJACENT_PAIRS),
    QWEN3MOE("qwen3moe", "qwen3_moe", Trait.EXPERTS),
    MIXTRAL("llama", "mixtral", Trait.ADJACENT_PAIRS, Trait.EXPERTS),
    MISTRAL3("mistral3", "ministral3", Trait.ADJACENT_PAIRS),
    GPT_OSS("gpt-oss", "gpt_oss", Trait.POST_ATTENTION_NORM, Trait.EXPERTS, Trait.BIASES, Trait.SEPARATE_HEAD),
    /** Qwen 2 with rotary positions for the rows and columns of images. */
    QWEN2VL("qwen2vl", "qwen2", Trait.SQUARE_QUERIES),
    /** Qwen 3 with rotary positions for the rows and columns of images. */
    QWEN3VL("qwen3vl", "qwen3"),
    /** Also Granite 4, if it has only the layers of Granite 3. */
    GRANITE("granite", "granite", Trait.ADJACENT_PAIRS, Trait.BIASES),
    GRANITE_HYBRID("granitehybrid", "granitemoehybrid", Trait.ADJACENT_PAIRS, Trait.BIASES, Trait.EXPERTS);

    /** What llama.cpp expects in the files of some architectures. */
    public enum Trait {
        /** The rows of each query and key head are reordered, so that adjacent columns rotate together. */
        ADJACENT_PAIRS,
        /** The query heads together are as wide as the hidden state. */
        SQUARE_QUERIES,
        /** The output of attention and the feed-forward network may have biases. */
        BIASES,
        /** The file may have experts. */
        EXPERTS,
        /** Gate and up of the experts are one tensor. */
        JOINT_EXPERTS,
        /** The norm before the feed-forward network is named {@code post_attention_norm}. */
        POST_ATTENTION_NORM,
        /** The state mixers are short convolutions, and the last norm is named {@code token_embd_norm}. */
        CONVOLUTIONS,
        /** The head has a tensor even if it shares the embedding's table. */
        SEPARATE_HEAD
    }

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String NAME = "general.architecture";
    private static final String WORDS = "token_embd.weight";
    private static final String EXPERT_COUNT = "expert_count";
    private static final String BLOCKS = "block_count";
    private static final String PREDICTION_LAYERS = "nextn_predict_layers";
    private static final Pattern BLOCK = Pattern.compile("blk\\.(\\d{1,9})\\.");
    /** GPT-2's folders store these matrices as [I, O]. */
    private static final Pattern IN_OUT = Pattern.compile("transformer\\.h\\..*\\.c_(attn|proj|fc)\\.weight");
    private static final Map<String, String> GPT2_KEYS = Map.of("hidden_size", "n_embd", "num_hidden_layers", "n_layer",
            "num_attention_heads", "n_head", "intermediate_size", "n_inner", "max_position_embeddings", "n_positions");
    /** GGUF keys with their equivalents in {@code config.json}. */
    private static final Map<String, String> KEYS = Map.ofEntries(Map.entry("embedding_length", "hidden_size"),
            Map.entry(BLOCKS, "num_hidden_layers"), Map.entry("feed_forward_length", "intermediate_size"),
            Map.entry("context_length", "max_position_embeddings"),
            Map.entry("attention.head_count", "num_attention_heads"),
            Map.entry("attention.head_count_kv", "num_key_value_heads"), Map.entry("attention.key_length", "head_dim"),
            Map.entry("attention.layer_norm_rms_epsilon", "rms_norm_eps"), Map.entry("rope.freq_base", "rope_theta"),
            Map.entry("attention.layer_norm_epsilon", "layer_norm_epsilon"),
            Map.entry("rope.freq_base_swa", "rope_local_base_freq"),
            Map.entry("attention.sliding_window", "sliding_window"),
            Map.entry("attn_logit_softcapping", "attn_logit_softcapping"),
            Map.entry("final_logit_softcapping", "final_logit_softcapping"),
            Map.entry(GgufRope.WINDOW, "original_max_position_embeddings"));

    private final String title;
    private final List<String> families;
    private final Set<Trait> traits;

    /** @param families the supported {@code model_type}s; an imported file gets the first one */
    GgufArchitecture(String title, String families, Trait... traits) {
        this.title = title;
        this.families = List.of(families.split(" ", -1));
        this.traits = Set.of(traits);
    }

    public boolean has(Trait trait) { return traits.contains(trait); }

    /** Whether Hone writes and reads GGUF files of a {@code model_type}. */
    public static boolean exports(String modelType) {
        return Stream.of(values()).anyMatch(each -> each.families.contains(modelType));
    }

    /** The architecture for the text side of a model that is exported with its projector. */
    public GgufArchitecture withImagePositions() {
        return this == QWEN2 ? QWEN2VL : this == QWEN3 ? QWEN3VL : this;
    }

    /** The architecture in which a model of this one is written. */
    public GgufArchitecture simplest(ModelSpec spec) {
        return this == GRANITE_HYBRID && GraniteGguf.isPlain(spec) ? GRANITE : this;
    }

    private boolean isGranite() { return this == GRANITE || this == GRANITE_HYBRID; }

    private static boolean isTransposed(String name) { return IN_OUT.matcher(name).matches(); }

    private boolean isGemma() { return this == GEMMA2 || this == GEMMA3; }

    private Optional<MixedGguf> mixed() {
        return switch (this) {
            case QWEN35, QWEN35MOE -> Optional.of(MixedGguf.QWEN35);
            case LFM2 -> Optional.of(MixedGguf.LFM2);
            case GEMMA4 -> Optional.of(MixedGguf.GEMMA4);
            case GRANITE_HYBRID -> Optional.of(MixedGguf.GRANITE);
            default -> Optional.empty();
        };
    }

    /** The shape in a GGUF file of a tensor with this Hugging Face name and shape. */
    public static long[] shapeInFile(String name, long[] shape) {
        if (isTransposed(name) && shape.length == 2) { return new long[]{shape[1], shape[0]}; }
        int omitted = MixedGguf.omittedAxis(name);
        return IntStream.range(0, shape.length).filter(axis -> axis != omitted).mapToLong(axis -> shape[axis])
                .toArray();
    }

    /** As {@link #shapeInFile(String, long[])}, also for tensors whose shape depends on the configuration. */
    public static long[] shapeInFile(String name, long[] shape, HubConfig config) {
        return GraniteGguf.isMatrixInFile(name) ? GraniteGguf.matrix(name, shape[0], config) : shapeInFile(name, shape);
    }

    /** The reverse of {@link #shapeInFile}. */
    public static long[] shapeInFolder(String name, long[] shape) {
        if (GraniteGguf.isMatrixInFile(name) && shape.length == 2) { return new long[]{shape[0] * shape[1]}; }
        if (isTransposed(name) && shape.length == 2) { return new long[]{shape[1], shape[0]}; }
        int omitted = MixedGguf.omittedAxis(name);
        if (omitted < 0 || shape.length != omitted + 1) { return shape; }
        return omitted == 0 ? new long[]{1, shape[0]} : new long[]{shape[0], 1, shape[1]};
    }

    /** Whether {@link #fromFile} only moves whole rows of a matrix, so that it also works on quantised blocks. */
    public boolean keepsRows(String name) {
        return !name.contains(".linear_attn.out_proj.") && MixedGguf.omittedAxis(name) < 0 && !isTransposed(name);
    }

    /** @throws ModelException if the file's architecture is not supported */
    public static GgufArchitecture of(GgufFile file) {
        String name = file.metadata().path(NAME).asString("");
        boolean experts = file.metadata().path(name + "." + EXPERT_COUNT).asInt(0) > 0;
        return Stream.of(values())
                .filter(each -> each.title.equals(name) && (!experts || each.has(Trait.EXPERTS)))
                .findFirst()
                .orElseThrow(() -> new ModelException(file.path() + " holds a model of the architecture '"
                        + name.replaceAll("\\p{Cntrl}", "?")
                        + (experts ? "' with experts" : "'") + ", expected one of "
                        + titles() + ": use the model's safetensors release"));
    }

    /** The architecture for a configuration's {@code model_type}. */
    public static GgufArchitecture of(HubConfig config) {
        return Stream.of(values()).filter(each -> each.families.contains(config.modelType())).findFirst()
                .orElseThrow(() -> config.wrong("model_type", config.modelType(), "a family that Hone exports as GGUF: "
                        + Stream.of(values()).flatMap(each -> each.families.stream()).distinct()
                                .collect(Collectors.joining(", "))));
    }

    private static String titles() {
        return Stream.of(values()).map(each -> each.title).distinct().collect(Collectors.joining(", "));
    }

    /**
     * Converts a GGUF tensor to the Hugging Face layout. For Llama, GGUF interleaves the two halves of each query and
     * key head row by row. For Gemma, GGUF stores the norm's factor w, and Hugging Face stores w − 1.
     *
     * @param name the tensor's Hugging Face name
     */
    public Tensor fromFile(String name, Tensor values, HubConfig config) {
        return changed(name, values, config, false);
    }

    /** Converts a Hugging Face tensor to the GGUF layout; the inverse of {@link #fromFile}. */
    public Tensor toFile(String name, Tensor values, HubConfig config) {
        return changed(name, values, config, true);
    }

    private Tensor changed(String name, Tensor values, HubConfig config, boolean toFile) {
        boolean keys = name.contains(".k_proj.");
        boolean reordered = has(Trait.ADJACENT_PAIRS) && (keys || name.contains(".q_proj."));
        if (mixed().isPresent() && !reordered) {
            return Scope.tidy(() -> mixed().get().changed(name, values, config, toFile));
        }
        if (isGemma() && name.endsWith("norm.weight")) { return values.add(toFile ? 1 : -1); }
        if (isTransposed(name)) { return Scope.tidy(() -> values.t().contiguous()); }
        if (!reordered) { return values; }
        int all = config.count("num_attention_heads");
        long heads = keys ? config.count("num_key_value_heads", all) : all;
        long half = values.size(0) / heads / 2;
        if (half * heads * 2 != values.size(0)) {
            throw config.wrong("num_attention_heads", heads, "a divisor of the " + values.size(0) + " rows of " + name);
        }
        return Scope.tidy(() -> values.reshape(heads, toFile ? 2 : half, toFile ? half : 2, -1).transpose(1, 2)
                .reshape(values.shape()));
    }

    /** Builds the {@code config.json} of a GGUF file. */
    public ObjectNode config(GgufFile file) {
        Map<String, long[]> shapes = file.tensors().stream()
                .collect(Collectors.toMap(GgufFile.Entry::name, GgufFile.Entry::shape));
        if (!shapes.containsKey(WORDS)) {
            throw new ModelException(
                    file.path() + " has no tensor " + WORDS + ", expected a whole model:"
                            + " adapters and projectors cannot be opened");
        }
        return config(file.metadata(), shapes, name -> {
            try (Scope scope = Scope.open()) {
                return Arrays.stream(file.values(name).toDoubles()).boxed().toList();
            }
        });
    }

    /**
     * Builds a {@code config.json} from GGUF keys and tensor shapes.
     *
     * @param factors reads the values of a tensor that belongs to the configuration
     */
    public ObjectNode config(ObjectNode keys, Map<String, long[]> shapes, Function<String, List<Double>> factors) {
        String family = families.getFirst();
        ObjectNode config = JSON.objectNode().put("model_type", family);
        config.set("architectures", DefaultConfigs.of(family).path("architectures"));
        Function<String, JsonNode> key = name -> withoutPredictionLayers(keys, name);
        new TreeMap<>(KEYS)
                .forEach((from, to) -> key.apply(from).asOptional().ifPresent(value -> config.set(to, value)));
        if (config.path("sliding_window").asInt(-1) == 0) { removeWindow(config); }
        config.put("vocab_size", Objects.requireNonNull(shapes.get(WORDS))[0]);
        config.put("tie_word_embeddings", !shapes.containsKey("output.weight"));
        config.put("attention_bias", shapes.keySet().stream().anyMatch(name -> name.endsWith(".attn_output.bias")));
        config.put("mlp_bias", shapes.containsKey("blk.0.ffn_up.bias"));
        for (String role : List.of("bos", "eos")) {
            JsonNode id = keys.path("tokenizer.ggml." + role + "_token_id");
            if (!id.isMissingNode()) { config.set(role + "_token_id", id); }
        }
        if (key.apply(EXPERT_COUNT).asInt(0) > 0) { expertConfig(config, key); }
        mixed().ifPresent(mixed -> mixed.config(config, key, shapes.keySet(), () -> factors.apply(GgufRope.FACTORS)));
        if (this == GPT2) {
            new TreeMap<>(GPT2_KEYS).forEach((usual, name) -> config.set(name, config.remove(usual)));
            return config;
        }
        if (this == GEMMA4) { return config; } // has its own rotary positions for each kind of layer
        HubConfig known = HubConfig.parse(config.toString());
        int size = known.count("head_dim",
                Math.max(1, known.count("hidden_size") / known.count("num_attention_heads")));
        if (isGemma()) { config.put("query_pre_attn_scalar", scoreScale(known, size)); }
        if (isGranite()) { GraniteGguf.scaleConfig(config, key, size); }
        if (this == GRANITE) { GraniteGguf.requireRotary(key); }
        if (this == GEMMA3) { // older files omit these; llama.cpp uses the same defaults
            if (!config.has("rope_theta")) { config.put("rope_theta", 1e6); }
            if (!config.has("rope_local_base_freq")) { config.put("rope_local_base_freq", 1e4); }
        }
        int turned = keys.path(title + ".rope.dimension_count").asInt(size);
        if (turned != size) { config.put("partial_rotary_factor", (double) turned / size); }
        ObjectNode scaling = GgufRope.scaling(key, shapes.keySet(), factors, known);
        if (this == GPT_OSS && scaling.path("rope_type").asString("").equals("yarn") && !scaling.has("truncate")) {
            scaling.put("truncate", false); // the value of the published models, which older files omit
        }
        if (!scaling.isEmpty()) { config.set("rope_scaling", scaling); }
        return config;
    }

    /** A key of this architecture. Files count the layers for multi-token prediction among the blocks, as the last ones. */
    private JsonNode withoutPredictionLayers(ObjectNode keys, String name) {
        JsonNode value = keys.path(title + "." + name);
        int blocks = keys.path(title + "." + BLOCKS).asInt(0);
        int layers = blocks - Math.max(0, keys.path(title + "." + PREDICTION_LAYERS).asInt(0));
        if (layers == blocks) { return value; }
        if (name.equals(BLOCKS)) { return JSON.numberNode(layers); }
        return value.isArray() && value.size() == blocks
                ? JSON.arrayNode().addAll(value.valueStream().limit(Math.max(0, layers)).toList())
                : value;
    }

    /** Whether a tensor belongs to a layer for multi-token prediction, which Hone does not compute. */
    public boolean isOfPredictionLayer(GgufFile file, String tensor) {
        Matcher block = BLOCK.matcher(tensor);
        return file.metadata().path(title + "." + PREDICTION_LAYERS).asInt(0) > 0 && block.lookingAt()
                && Integer.parseInt(block.group(1)) >= withoutPredictionLayers(file.metadata(), BLOCKS).asInt(0);
    }

    /** In GGUF, a window of 0 means full attention. */
    private void removeWindow(ObjectNode config) {
        if (this != GEMMA3) {
            config.putNull("sliding_window");
            return;
        }
        config.remove("sliding_window");
        config.put("sliding_window_pattern", 1);
    }

    private void expertConfig(ObjectNode config, Function<String, JsonNode> key) {
        boolean onlyExperts = this == MIXTRAL || this == GPT_OSS || this == GRANITE_HYBRID;
        config.put(onlyExperts ? "num_local_experts" : "num_experts", key.apply(EXPERT_COUNT).asInt(0))
                .put(this == GEMMA4 ? "top_k_experts" : "num_experts_per_tok", key.apply("expert_used_count").asInt(0));
        int width = MixedGguf.ofLayer(key.apply("expert_feed_forward_length"), 0);
        if (width > 0) { config.put(onlyExperts ? "intermediate_size" : "moe_intermediate_size", width); }
        int shared = key.apply("expert_shared_feed_forward_length").asInt(0);
        if (shared > 0) {
            config.put(isGranite() ? "shared_intermediate_size" : "shared_expert_intermediate_size", shared);
        }
        if (this == GEMMA4) { config.put("enable_moe_block", true); }
        if (this == QWEN3MOE) { config.put("norm_topk_prob", true); }
    }

    /**
     * The head size that scales Gemma's attention scores. GGUF does not store it. Like llama.cpp, this method
     * recognises the 27B models, which use another value, by their number of layers.
     */
    private int scoreScale(HubConfig config, int headSize) {
        boolean largest = config.count("num_hidden_layers") == (this == GEMMA2 ? 46 : 62);
        return largest ? config.count("hidden_size") / config.count("num_attention_heads") : headSize;
    }

    private void requireSupported(ModelSpec spec) {
        ModelSpec.Attention attention = spec.attention();
        int columns = attention.heads() * attention.headSize();
        if (has(Trait.SQUARE_QUERIES) && columns != spec.size().hidden()) {
            throw new ModelException("the attention heads have a total width of " + columns + ", expected the"
                    + " hidden_size " + spec.size().hidden() + ": llama.cpp requires this for the"
                    + " architecture " + title);
        }
        if (this == PHI3) {
            attention.windows().stream().filter(window -> window > 0 && window < spec.size().positions()).findFirst()
                    .ifPresent(window -> {
                        throw new ModelException("the model attends to the last " + window + " tokens of "
                                + spec.size().positions() + " (sliding_window), but llama.cpp uses full attention for"
                                + " this architecture, so longer texts would give different outputs. Export a model"
                                + " without a window, or one whose max_position_embeddings is at most the window");
                    });
        }
        if (!has(Trait.BIASES) && (attention.outputBias() || spec.feedForward().bias())) {
            throw new ModelException("the model has attention_bias or mlp_bias, which llama.cpp does not read for the"
                    + " architecture " + title + ": export a model without them");
        }
    }

    /** The GGUF keys that describe the model's architecture. */
    public ObjectNode keys(ModelSpec spec) {
        requireSupported(spec);
        ModelSpec.Attention attention = spec.attention();
        ObjectNode keys = JSON.objectNode().put(NAME, title);
        BiConsumer<String, Object> put = (key, value) -> keys.set(title + "." + key,
                JsonMapper.shared().valueToTree(value));
        put.accept("context_length", spec.size().positions());
        put.accept("embedding_length", spec.size().hidden());
        put.accept(BLOCKS, spec.size().layers());
        put.accept("feed_forward_length", spec.feedForward().width());
        put.accept("attention.head_count", attention.heads());
        put.accept("attention.head_count_kv", attention.keyHeads());
        put.accept("attention.key_length", attention.headSize());
        put.accept("attention.value_length", attention.headSize());
        put.accept(spec.norm().rms() ? "attention.layer_norm_rms_epsilon" : "attention.layer_norm_epsilon",
                (float) spec.norm().epsilon());
        put.accept("vocab_size", spec.size().vocabulary());
        attention.windows().stream().filter(window -> window > 0).findFirst()
                .ifPresent(window -> put.accept("attention.sliding_window", window));
        if (attention.scores().cap() > 0) { put.accept("attn_logit_softcapping", (float) attention.scores().cap()); }
        if (spec.multipliers().logitCap() > 0) {
            put.accept("final_logit_softcapping", (float) spec.multipliers().logitCap());
        }
        GgufRope.of(spec).ifPresent(rope -> GgufRope.keys(rope, this == MISTRAL3, put));
        if (this == GEMMA3) {
            attention.ropes().getFirst().ifPresent(rope -> put.accept("rope.freq_base_swa", (float) rope.base()));
        }
        spec.feedForward().experts().ifPresent(experts -> {
            put.accept(EXPERT_COUNT, experts.count());
            put.accept("expert_used_count", experts.chosen());
            put.accept("expert_feed_forward_length", experts.width());
            if (experts.shared() > 0) { put.accept("expert_shared_feed_forward_length", experts.shared()); }
        });
        if (this == MISTRAL3 && spec.architecture() instanceof ModelSpec.Architecture.Mixed stack
                && stack.layers().getFirst().mixer().orElse(null) instanceof LayerSpec.SelfAttention first) {
            LayerSpec.QueryScale scale = first.queryScale().orElse(
                    new LayerSpec.QueryScale(0,
                            keys.path(title + "." + GgufRope.WINDOW).asInt(spec.size().positions())));
            put.accept("attention.temperature_scale", (float) scale.beta());
            put.accept("rope.scaling_beta", (float) scale.beta()); // Ollama's name
            put.accept(GgufRope.WINDOW, scale.window());
        }
        if (isGranite()) { GraniteGguf.scaleKeys(spec, put); }
        mixed().ifPresent(mixed -> mixed.keys(spec, put));
        return keys;
    }

    /** The RoPE factor tensors of a GGUF file. Each factor divides the frequency of one pair of columns. */
    public static Map<String, List<Double>> factors(ModelSpec spec) {
        return GgufRope.of(spec).map(GgufRope::factors).orElse(Map.of());
    }
}
