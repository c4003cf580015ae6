package dev.hone.model.family;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;

/**
 * The names of a family's tensors in GGUF files. GGUF names a tensor by its role, and the family's {@link TensorNames}
 * say which tensor has each role. So a family needs no second list of names.
 */
public final class GgufNames {
    /** Stands for the index of a layer or of an expert in a name. */
    private static final String INDEX = "%d";
    private static final Pattern PLACE = Pattern.compile(INDEX);
    private static final String BLOCK = "blk.%d.";
    private static final String WEIGHT = ".weight";
    private static final Pattern JOINT = Pattern
            .compile("(\\.experts\\.[^.]+\\.|\\.shared_mlp\\.)(?:gate_up_proj|input_linear)");
    private static final Pattern NUMBER = Pattern.compile("(?<=\\.)\\d+(?=\\.)");
    /** The tensors of state mixers, which have the same names in all families. */
    private static final String MIXERS = """
            attn_qkv.weight=in_proj_qkv.weight attn_gate.weight=in_proj_z.weight ssm_beta.weight=in_proj_b.weight
            ssm_alpha.weight=in_proj_a.weight ssm_conv1d.weight=conv1d.weight ssm_a=A_log ssm_dt.bias=dt_bias
            ssm_norm.weight=norm.weight ssm_out.weight=out_proj.weight ssm_in.weight=in_proj.weight
            ssm_conv1d.bias=conv1d.bias ssm_d=D""";
    private static final String CONVOLUTION = """
            shortconv.conv.weight=conv.weight shortconv.in_proj.weight=in_proj.weight
            shortconv.out_proj.weight=out_proj.weight""";
    /** Sinks, layer inputs and parallel experts also have the same names in all families. */
    private static final String LAYER_PARTS = """
            attn_sinks.weight=self_attn.sinks layer_output_scale.weight=layer_scalar
            inp_gate.weight=per_layer_input_gate.weight proj.weight=per_layer_projection.weight
            post_norm.weight=post_per_layer_input_norm.weight ffn_gate_inp.scale=router.scale
            ffn_down_exps.scale=router.per_expert_scale ffn_norm.weight=pre_feedforward_layernorm.weight
            pre_ffw_norm_2.weight=pre_feedforward_layernorm_2.weight
            post_ffw_norm_1.weight=post_feedforward_layernorm_1.weight
            post_ffw_norm_2.weight=post_feedforward_layernorm_2.weight""";
    private static final String LAYER_INPUTS = """
            per_layer_token_embd.weight=embed_tokens_per_layer.weight
            per_layer_model_proj.weight=per_layer_model_projection.weight
            per_layer_proj_norm.weight=per_layer_projection_norm.weight""";

    private final Map<String, String> toModel = new HashMap<>();
    private final Map<String, String> toFile = new HashMap<>();

    public GgufNames(HubConfig config) {
        TensorNames names = Families.decoder(config).names();
        GgufArchitecture architecture = GgufArchitecture.of(config);
        boolean convolves = architecture.has(GgufArchitecture.Trait.CONVOLUTIONS);
        tensor("token_embd.weight", names.words());
        names.positions().ifPresent(name -> tensor("position_embd.weight", name));
        names.head().ifPresent(name -> tensor("output.weight", name));
        module(convolves ? "token_embd_norm" : "output_norm", names.norm());
        TensorNames.Layer layer = names.layer();
        String prefix = layer.prefix();
        String second = architecture.has(GgufArchitecture.Trait.POST_ATTENTION_NORM)
                ? "post_attention_norm"
                : "ffn_norm";
        layer.attention().before().ifPresent(name -> module(BLOCK + "attn_norm", prefix + name));
        layer.attention().after().ifPresent(name -> module(BLOCK + "post_attention_norm", prefix + name));
        layer.feedForward().before().ifPresent(name -> module(BLOCK + second, prefix + name));
        layer.feedForward().after().ifPresent(name -> module(BLOCK + "post_ffw_norm", prefix + name));
        modules(layer.projections().size() == 1 ? List.of("attn_qkv") : List.of("attn_q", "attn_k", "attn_v"), prefix,
                layer.projections());
        modules(List.of("attn_q_norm", "attn_k_norm"), prefix, layer.headNorms());
        module(BLOCK + "attn_output", prefix + layer.output());
        network("", prefix, layer.inner());
        // without experts, Granite's dense network has the name of its shared expert
        boolean dense = config.json().path("num_local_experts").asInt(1) == 0;
        layer.inner().experts().filter(_ -> !dense).ifPresent(experts -> experts(prefix, experts));
        if (!layer.stateMixer().isEmpty()) {
            pairs(convolves ? CONVOLUTION : MIXERS, BLOCK, prefix + layer.stateMixer());
        }
        pairs(LAYER_PARTS, BLOCK, prefix);
        pairs(LAYER_INPUTS, "", names.stored().root());
    }

    private void experts(String prefix, TensorNames.Experts experts) {
        module(BLOCK + "ffn_gate_inp", prefix + experts.router());
        List<String> in = experts.each().in();
        if (in.size() == 1) { module(BLOCK + "ffn_gate_up_exps", prefix + in.getFirst()); }
        network("_exps", prefix, experts.each());
        if (!experts.shared().in().isEmpty()) {
            network("_shexp", prefix, experts.shared());
            module(BLOCK + "ffn_gate_inp_shexp", prefix + experts.sharedGate());
        }
    }

    private void network(String ending, String prefix, TensorNames.Inner inner) {
        List<String> in = inner.in().stream().flatMap(name -> separated(prefix + name).stream()).toList();
        if (in.size() == 2) { module(BLOCK + "ffn_gate" + ending, in.getFirst()); }
        module(BLOCK + "ffn_up" + ending, in.getLast());
        module(BLOCK + "ffn_down" + ending, prefix + inner.out());
    }

    /** The names of gate and up, if files can store the halves of this tensor separately; else only its own name. */
    public static List<String> separated(String name) {
        Matcher joint = JOINT.matcher(name);
        return joint.find()
                ? List.of(joint.replaceFirst("$1gate_proj"), joint.replaceFirst("$1up_proj"))
                : List.of(name);
    }

    private void modules(List<String> roles, String prefix, List<String> modules) {
        for (int i = 0; i < modules.size(); i++) { module(BLOCK + roles.get(i), prefix + modules.get(i)); }
    }

    private void module(String role, String module) {
        tensor(role + WEIGHT, module + WEIGHT);
        tensor(role + ".bias", module + ".bias");
    }

    private void pairs(String pairs, String inFile, String inModel) {
        for (String pair : pairs.split("\\s+", -1)) {
            int sign = pair.indexOf('=');
            tensor(inFile + pair.substring(0, sign), inModel + pair.substring(sign + 1));
        }
    }

    private void tensor(String inFile, String inModel) {
        if (toModel.putIfAbsent(inFile, inModel) == null) { toFile.put(inModel, inFile); }
    }

    /** The GGUF name of a model's tensor; empty if GGUF has none. All experts of a layer share one stacked tensor. */
    public Optional<String> inFile(String name) { return translated(toFile, name); }

    /**
     * The model's name of a GGUF tensor. An unknown name stays as it is.
     *
     * @param expert the index for a tensor that {@linkplain #isStacked is stacked}
     */
    public String inModel(String name, int expert) {
        return translated(toModel, name).map(found -> found.replace(INDEX, Integer.toString(expert))).orElse(name);
    }

    /** Whether the first axis of a GGUF tensor counts experts. */
    public boolean isStacked(String name) { return translated(toModel, name).orElse("").contains(INDEX); }

    /** Whether a GGUF tensor belongs to the configuration. */
    public static boolean isConfiguration(String name) { return name.startsWith("rope_"); }

    private static Optional<String> translated(Map<String, String> names, String name) {
        Matcher number = NUMBER.matcher(name);
        String layer = number.find() ? number.group() : "";
        return Optional.ofNullable(names.get(number.replaceAll(INDEX)))
                .map(found -> PLACE.matcher(found).replaceFirst(layer));
    }
}
