package dev.hone.model;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.gguf.GgufFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The GGUF architectures that Hone supports. Each constant translates keys, tensor names and values between GGUF and
 * the Hugging Face format.
 */
public enum GgufArchitecture {
    LLAMA("llama", "llama", "mistral"),
    QWEN2("qwen2", "qwen2"),
    QWEN3("qwen3", "qwen3"),
    GEMMA2("gemma2", "gemma2"),
    GEMMA3("gemma3", "gemma3_text"),
    PHI3("phi3", "phi3"),
    QWEN35("qwen35", "qwen3_5_text"),
    LFM2("lfm2", "lfm2"),
    GEMMA4("gemma4", "gemma4_text", "gemma4_unified_text"),
    QWEN35MOE("qwen35moe", "qwen3_5_moe_text");

    private static final JsonMapper JSON = new JsonMapper();
    private static final String NAME = "general.architecture";
    private static final String WORDS = "token_embd.weight";
    /**
     * RoPE factors: one set for all lengths (Llama 3.1), or one set within the original context window and one beyond
     * it.
     */
    private static final String ONE_ROPE = "rope_freqs.weight";
    private static final String SHORT_ROPE = "rope_factors_short.weight";
    private static final String LONG_ROPE = "rope_factors_long.weight";
    private static final Pattern OF_FOLDER = Pattern.compile("model\\.layers\\.(\\d+)\\.(.+)\\.(weight|bias)");
    private static final Pattern OF_LAYER = Pattern.compile("blk\\.(\\d+)\\.(\\w+)\\.(weight|bias)");
    private static final Map<String, String> OUTER = Map.of(WORDS, "model.embed_tokens.weight", "output_norm.weight",
            "model.norm.weight", "output.weight", "lm_head.weight");
    private static final Map<String, String> LAYER = Map.ofEntries(Map.entry("attn_norm", "input_layernorm"),
            Map.entry("attn_q", "self_attn.q_proj"), Map.entry("attn_k", "self_attn.k_proj"),
            Map.entry("attn_v", "self_attn.v_proj"), Map.entry("attn_output", "self_attn.o_proj"),
            Map.entry("attn_q_norm", "self_attn.q_norm"), Map.entry("attn_k_norm", "self_attn.k_norm"),
            Map.entry("ffn_norm", "post_attention_layernorm"), Map.entry("ffn_gate", "mlp.gate_proj"),
            Map.entry("ffn_up", "mlp.up_proj"), Map.entry("ffn_down", "mlp.down_proj"));
    private static final Map<String, String> OF_GEMMA = Map.of("ffn_norm", "pre_feedforward_layernorm",
            "post_attention_norm", "post_attention_layernorm", "post_ffw_norm", "post_feedforward_layernorm");
    private static final Map<String, String> OF_PHI = Map.of("attn_qkv", "self_attn.qkv_proj", "ffn_up",
            "mlp.gate_up_proj");
    /** GGUF keys with their equivalents in {@code config.json}. */
    private static final Map<String, String> KEYS = Map.ofEntries(Map.entry("embedding_length", "hidden_size"),
            Map.entry("block_count", "num_hidden_layers"), Map.entry("feed_forward_length", "intermediate_size"),
            Map.entry("context_length", "max_position_embeddings"),
            Map.entry("attention.head_count", "num_attention_heads"),
            Map.entry("attention.head_count_kv", "num_key_value_heads"), Map.entry("attention.key_length", "head_dim"),
            Map.entry("attention.layer_norm_rms_epsilon", "rms_norm_eps"), Map.entry("rope.freq_base", "rope_theta"),
            Map.entry("rope.freq_base_swa", "rope_local_base_freq"),
            Map.entry("attention.sliding_window", "sliding_window"),
            Map.entry("attn_logit_softcapping", "attn_logit_softcapping"),
            Map.entry("final_logit_softcapping", "final_logit_softcapping"),
            Map.entry("rope.scaling.original_context_length", "original_max_position_embeddings"));

    private final String title;
    private final List<String> families;

    /** @param families the supported {@code model_type}s; an imported file gets the first one */
    GgufArchitecture(String title, String... families) {
        this.title = title;
        this.families = List.of(families);
    }

    /** The Hugging Face name of a layer's GGUF tensor. */
    private String inLayer(String part) {
        Map<String, String> own = isGemma() ? OF_GEMMA : this == PHI3 ? OF_PHI : Map.of();
        return own.getOrDefault(part, LAYER.getOrDefault(part, part));
    }

    private boolean isGemma() { return this == GEMMA2 || this == GEMMA3; }

    private Optional<MixedGguf> mixed() {
        return switch (this) {
            case QWEN35, QWEN35MOE -> Optional.of(MixedGguf.QWEN35);
            case LFM2 -> Optional.of(MixedGguf.LFM2);
            case GEMMA4 -> Optional.of(MixedGguf.GEMMA4);
            default -> Optional.empty();
        };
    }

    /** The shape in a GGUF file of a tensor with this Hugging Face name and shape. */
    public static long[] shapeInFile(String name, long[] shape) {
        int omitted = MixedGguf.omittedAxis(name);
        return IntStream.range(0, shape.length).filter(axis -> axis != omitted).mapToLong(axis -> shape[axis])
                .toArray();
    }

    /** The reverse of {@link #shapeInFile}. */
    public static long[] shapeInFolder(String name, long[] shape) {
        int omitted = MixedGguf.omittedAxis(name);
        if (omitted < 0 || shape.length != omitted + 1) { return shape; }
        return omitted == 0 ? new long[]{1, shape[0]} : new long[]{shape[0], 1, shape[1]};
    }

    /** Whether {@link #fromFile} only moves whole rows of a matrix, so that it also works on quantised blocks. */
    public boolean keepsRows(String name) {
        return !name.contains(".linear_attn.out_proj.") && MixedGguf.omittedAxis(name) < 0;
    }

    /** @throws ModelException if the file's architecture is not supported */
    public static GgufArchitecture of(GgufFile file) {
        String name = file.metadata().path(NAME).asString("");
        boolean experts = file.metadata().path(name + ".expert_count").asInt(0) > 0;
        return Stream.of(values())
                .filter(each -> each.title.equals(name) && (!experts || each == GEMMA4 || each == QWEN35MOE))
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
                        + Stream.of(values()).flatMap(each -> each.families.stream())
                                .collect(Collectors.joining(", "))));
    }

    private static String titles() {
        return Stream.of(values()).map(each -> each.title).collect(Collectors.joining(", "));
    }

    /** The Hugging Face name of a GGUF tensor; empty for tensors that belong to the configuration. */
    public Optional<String> inFolder(String name) {
        Optional<String> own = mixed().flatMap(each -> each.inFolder(name));
        if (own.isPresent()) { return own; }
        Matcher part = OF_LAYER.matcher(name);
        if (!part.matches()) {
            return name.startsWith("rope_") ? Optional.empty() : Optional.of(OUTER.getOrDefault(name, name));
        }
        return Optional.of("model.layers." + part.group(1) + "." + inLayer(part.group(2)) + "." + part.group(3));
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
        if (mixed().isPresent()) { return Scope.tidy(() -> mixed().get().changed(name, values, config, toFile)); }
        if (isGemma() && name.endsWith("norm.weight")) { return values.add(toFile ? 1 : -1); }
        boolean keys = name.contains(".k_proj.");
        if (this != LLAMA || !keys && !name.contains(".q_proj.")) { return values; }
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
        int parts = file.metadata().path("split.count").asInt(1);
        if (parts > 1) {
            throw new ModelException(file.path() + " is part " + (file.metadata().path("split.no").asInt(0) + 1)
                    + " of " + parts + ", expected a whole model: join the parts with llama-gguf-split --merge, or use"
                    + " the model's safetensors release");
        }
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
        ObjectNode config = JSON.createObjectNode().put("model_type", family);
        config.set("architectures", DefaultConfigs.of(family).path("architectures"));
        new TreeMap<>(KEYS).forEach((from, to) -> {
            JsonNode value = keys.path(title + "." + from);
            if (!value.isMissingNode()) { config.set(to, value); }
        });
        config.put("vocab_size", Objects.requireNonNull(shapes.get(WORDS))[0]);
        config.put("tie_word_embeddings", !shapes.containsKey("output.weight"));
        config.put("attention_bias", shapes.containsKey("blk.0.attn_output.bias"));
        config.put("mlp_bias", shapes.containsKey("blk.0.ffn_up.bias"));
        for (String role : List.of("bos", "eos")) {
            JsonNode id = keys.path("tokenizer.ggml." + role + "_token_id");
            if (!id.isMissingNode()) { config.set(role + "_token_id", id); }
        }
        mixed().ifPresent(own -> own.config(config, key -> keys.path(title + "." + key), shapes.keySet(),
                () -> factors.apply(ONE_ROPE)));
        if (this == GEMMA4) { return config; } // has its own rotary positions for each kind of layer
        HubConfig known = HubConfig.parse(config.toString());
        int size = known.count("head_dim",
                Math.max(1, known.count("hidden_size") / known.count("num_attention_heads")));
        if (isGemma()) { config.put("query_pre_attn_scalar", scoreScale(known, size)); }
        if (this == GEMMA3) { // older files omit these; llama.cpp uses the same defaults
            if (!config.has("rope_theta")) { config.put("rope_theta", 1e6); }
            if (!config.has("rope_local_base_freq")) { config.put("rope_local_base_freq", 1e4); }
        }
        int turned = keys.path(title + ".rope.dimension_count").asInt(size);
        if (turned != size) { config.put("partial_rotary_factor", (double) turned / size); }
        scaling(keys, shapes.keySet(), factors, known).ifPresent(scaling -> config.set("rope_scaling", scaling));
        return config;
    }

    /**
     * The head size that scales Gemma's attention scores. GGUF does not store it. Like llama.cpp, this method
     * recognises the 27B models, which use another value, by their number of layers.
     */
    private int scoreScale(HubConfig config, int headSize) {
        boolean largest = config.count("num_hidden_layers") == (this == GEMMA2 ? 46 : 62);
        return largest ? config.count("hidden_size") / config.count("num_attention_heads") : headSize;
    }

    private Optional<ObjectNode> scaling(ObjectNode keys, Set<String> tensors, Function<String, List<Double>> factors,
            HubConfig config) {
        ObjectNode scaling = JSON.createObjectNode();
        JsonNode length = keys.path(title + ".rope.scaling.attn_factor");
        Optional<Integer> window = config.optionalCount("original_max_position_embeddings");
        boolean one = tensors.contains(ONE_ROPE);
        if (one || tensors.contains(LONG_ROPE)) {
            scaling.set("short_factor", JSON.valueToTree(factors.apply(one ? ONE_ROPE : SHORT_ROPE)));
            scaling.set("long_factor", JSON.valueToTree(factors.apply(one ? ONE_ROPE : LONG_ROPE)));
            scaling.put("rope_type", "longrope").put("original_max_position_embeddings",
                    window.orElseGet(() -> config.count("max_position_embeddings")));
            if (one || length.isNumber()) { scaling.put("attention_factor", length.asDouble(1)); }
            return Optional.of(scaling);
        }
        String type = keys.path(title + ".rope.scaling.type").asString("none");
        JsonNode factor = keys.path(title + ".rope.scaling.factor");
        if (type.equals("none") || factor.asDouble(1) == 1) { return Optional.empty(); }
        scaling.put("rope_type", type).set("factor", factor);
        window.ifPresent(positions -> scaling.put("original_max_position_embeddings", positions));
        return Optional.of(scaling);
    }

    /** The GGUF name of a Hugging Face tensor; empty if this architecture has no such tensor. */
    public Optional<String> inFile(String name) {
        Optional<String> own = mixed().flatMap(each -> each.inFile(name));
        if (own.isPresent()) { return own; }
        Matcher part = OF_FOLDER.matcher(name);
        return part.matches()
                ? Stream.concat(LAYER.keySet().stream(), Stream.concat(OF_GEMMA.keySet().stream(),
                        OF_PHI.keySet().stream())).filter(each -> inLayer(each).equals(part.group(2))).findFirst()
                        .map(each -> "blk." + part.group(1) + "." + each + "." + part.group(3))
                : OUTER.entrySet().stream().filter(each -> each.getValue().equals(name)).map(Map.Entry::getKey)
                        .findFirst();
    }

    /** The GGUF keys that describe the model's architecture. */
    public ObjectNode keys(ModelSpec spec) {
        ModelSpec.Attention attention = spec.attention();
        int columns = attention.heads() * attention.headSize();
        if ((this == QWEN2 || this == PHI3) && columns != spec.size().hidden()) {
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
        ObjectNode keys = JSON.createObjectNode().put(NAME, title);
        BiConsumer<String, Number> put = (key, value) -> keys.set(title + "." + key, JSON.valueToTree(value));
        put.accept("context_length", spec.size().positions());
        put.accept("embedding_length", spec.size().hidden());
        put.accept("block_count", spec.size().layers());
        put.accept("feed_forward_length", spec.feedForward().width());
        put.accept("attention.head_count", attention.heads());
        put.accept("attention.head_count_kv", attention.keyHeads());
        put.accept("attention.key_length", attention.headSize());
        put.accept("attention.value_length", attention.headSize());
        put.accept("attention.layer_norm_rms_epsilon", (float) spec.norm().epsilon());
        put.accept("vocab_size", spec.size().vocabulary());
        attention.windows().stream().filter(window -> window > 0).findFirst()
                .ifPresent(window -> put.accept("attention.sliding_window", window));
        if (attention.scores().cap() > 0) { put.accept("attn_logit_softcapping", (float) attention.scores().cap()); }
        if (spec.multipliers().logitCap() > 0) {
            put.accept("final_logit_softcapping", (float) spec.multipliers().logitCap());
        }
        rope(spec).ifPresent(rope -> {
            put.accept("rope.dimension_count", rope.columns());
            put.accept("rope.freq_base", (float) rope.base());
            scaling(rope.scaling(), put).ifPresent(type -> keys.put(title + ".rope.scaling.type", type));
        });
        mixed().ifPresent(own -> own.keys(spec, (key, value) -> keys.set(title + "." + key, JSON.valueToTree(value))));
        return keys;
    }

    /** The rotary positions of the last layer with full attention; of the first layer if all have sliding windows. */
    private static Optional<RopeSpec> rope(ModelSpec spec) {
        List<Integer> windows = spec.attention().windows();
        return spec.attention().ropes().get(Math.max(0, windows.lastIndexOf(0)));
    }

    private static Optional<String> scaling(RopeSpec.Scaling scaling, BiConsumer<String, Number> put) {
        return switch (scaling) {
            case RopeSpec.Linear(double factor) when factor != 1 -> {
                put.accept("rope.scaling.factor", (float) factor);
                yield Optional.of("linear");
            }
            case RopeSpec.Yarn yarn -> {
                put.accept("rope.scaling.factor", (float) yarn.factor());
                put.accept("rope.scaling.original_context_length", yarn.window());
                yield Optional.of("yarn");
            }
            case RopeSpec.LongRope rope when !rope.within().equals(rope.beyond()) -> {
                put.accept("rope.scaling.attn_factor", (float) rope.length());
                put.accept("rope.scaling.original_context_length", rope.window());
                yield Optional.of("longrope");
            }
            default -> Optional.empty();
        };
    }

    /** The RoPE factor tensors of a GGUF file. Each factor divides the frequency of one pair of columns. */
    public static Map<String, List<Double>> factors(ModelSpec spec) {
        Optional<RopeSpec> rope = rope(spec);
        return switch (rope.map(RopeSpec::scaling).orElse(new RopeSpec.Linear(1))) {
            case RopeSpec.Llama3 llama -> {
                double[] plain = new RopeSpec(rope.orElseThrow().base(), rope.orElseThrow().columns(), false,
                        new RopeSpec.Linear(1)).frequencies(1);
                double[] scaled = rope.orElseThrow().frequencies(1);
                yield Map.of(ONE_ROPE, IntStream.range(0, plain.length).mapToObj(i -> plain[i] / scaled[i]).toList());
            }
            case RopeSpec.Proportional own -> Map.of(ONE_ROPE, IntStream.range(0, rope.orElseThrow().columns() / 2)
                    .mapToObj(pair -> pair < own.pairs() ? own.factor() : MixedGguf.UNROTATED).toList());
            case RopeSpec.LongRope known when known.within().equals(known.beyond()) ->
                Map.of(ONE_ROPE, known.within());
            case RopeSpec.LongRope known ->
                Map.of(SHORT_ROPE, known.within(), LONG_ROPE, known.beyond());
            default -> Map.of();
        };
    }
}
