package dev.hone.model.family;

import module java.base;

/**
 * The tensor names of a model family.
 *
 * @param stored alternative names in model folders
 * @param words the token embedding
 * @param wordsNorm norm of the token embeddings, without the ending, if the decoder has one
 * @param norm the norm after the last layer, or after an encoder's embedding, without the ending
 * @param head the decoder's output head, even if it shares the embedding's table
 * @param inOut whether matrices are stored as [in, out]
 * @param encoder the encoder of an encoder-decoder; {@code layer} is then the decoder's
 */
public record TensorNames(StoredNames stored, String words, Optional<String> wordsNorm, Optional<String> positions,
        Optional<String> types, String norm, Optional<String> head, Layer layer, boolean inOut,
        Optional<Encoder> encoder) {
    public static final String HEAD = "lm_head.weight";
    /** The table of the embeddings for each layer, after the root. */
    public static final String LAYER_INPUTS = "embed_tokens_per_layer.weight";

    /** The table of ERNIE's task types, after the root. */
    public static final String TASK_TYPES = "embeddings.task_type_embeddings.weight";
    private static final Norms FIRST = Norms.before("input_layernorm");
    private static final Norms SECOND = Norms.before("post_attention_layernorm");
    private static final List<String> QKV = List.of("self_attn.q_proj", "self_attn.k_proj", "self_attn.v_proj");
    private static final List<String> QK_NORMS = List.of("self_attn.q_norm", "self_attn.k_norm");

    TensorNames(StoredNames stored, String words, Optional<String> wordsNorm, Optional<String> positions,
            Optional<String> types, String norm, Optional<String> head, Layer layer, boolean inOut) {
        this(stored, words, wordsNorm, positions, types, norm, head, layer, inOut, Optional.empty());
    }

    /**
     * The additional tensors of an encoder-decoder.
     *
     * @param norm the norm after the encoder's last layer, without the ending
     * @param distances the table of relative position biases, in the first layer of encoder and decoder
     * @param reading the decoder's cross-attention
     */
    public record Encoder(Layer layer, String norm, String distances, Reading reading) {}

    /**
     * Cross-attention.
     *
     * @param projections queries, keys and values
     */
    public record Reading(Norms norms, List<String> projections, String output) {}

    /**
     * The tensors of a layer, without the ending {@code .weight} or {@code .bias}.
     *
     * @param prefix of all names, with {@code %d} for the layer index
     * @param projections queries, keys and values: one name each, or one joint projection. Latent attention has a down-
     *     and an up-projection for queries, then the same for keys and values
     * @param headNorms norms of queries and keys
     * @param output the projection after attention
     * @param stateMixer prefix of the tensors that take the place of attention in some layers
     */
    public record Layer(String prefix, Norms attention, List<String> projections, List<String> headNorms, String output,
            Norms feedForward, Inner inner, String stateMixer) {
        Layer(String prefix, Norms attention, List<String> projections, List<String> headNorms, String output,
                Norms feedForward, Inner inner) {
            this(prefix, attention, projections, headNorms, output, feedForward, inner, "");
        }

        Layer norms(Norms first, Norms second) {
            return new Layer(prefix, first, projections, headNorms, output, second, inner, stateMixer);
        }

        Layer inner(Inner other) {
            return new Layer(prefix, attention, projections, headNorms, output, feedForward, other, stateMixer);
        }

        Layer joint(String projection) {
            return new Layer(prefix, attention, List.of(projection), headNorms, output, feedForward, inner, stateMixer);
        }

        Layer stateMixer(String other) {
            return new Layer(prefix, attention, projections, headNorms, output, feedForward, inner, other);
        }
    }

    /**
     * A feed-forward network.
     *
     * @param in gate and up projection, with separate names or one joint name; or the only inner projection
     */
    public record Inner(List<String> in, String out, Optional<Experts> experts) {
        Inner(List<String> in, String out) { this(in, out, Optional.empty()); }

        Inner(String in, String out) { this(List.of(in), out); }
    }

    /**
     * A mixture of experts.
     *
     * @param each one expert, with {@code %d} for its index
     * @param shared the expert for all tokens
     * @param sharedGate gate of the shared expert; empty if it has no gate
     */
    public record Experts(String router, Inner each, Inner shared, String sharedGate) {
        /** Experts whose files stack the matrices, see {@link ExpertLayout}. */
        static Experts stacked(String router, String parent, Inner shared, String sharedGate) {
            String each = parent + "experts.%d.";
            return new Experts(router, new Inner(each + ExpertLayout.GATE_UP, each + ExpertLayout.DOWN), shared,
                    sharedGate);
        }

        public Inner expert(int index) {
            return new Inner(each.in.stream().map(name -> name.formatted(index)).toList(), each.out.formatted(index));
        }
    }

    /** The norms of one half of a layer: on its input, on its output, and on the sum with the residual. */
    public record Norms(Optional<String> before, Optional<String> after, Optional<String> ofSum) {
        static final Norms NONE = new Norms(Optional.empty(), Optional.empty(), Optional.empty());

        static Norms before(String name) { return new Norms(Optional.of(name), Optional.empty(), Optional.empty()); }

        static Norms after(String name) { return new Norms(Optional.empty(), Optional.of(name), Optional.empty()); }

        public static Norms around(String before, String after) {
            return new Norms(Optional.of(before), Optional.of(after), Optional.empty());
        }

        static Norms ofSum(String name) { return new Norms(Optional.empty(), Optional.empty(), Optional.of(name)); }
    }

    static final TensorNames LLAMA = decoder("model.", "embed_tokens", "norm", HEAD,
            new Layer("layers.%d.", FIRST, QKV, QK_NORMS, "self_attn.o_proj", SECOND,
                    new Inner(List.of("mlp.gate_proj", "mlp.up_proj"), "mlp.down_proj")));
    static final TensorNames MIXTRAL = experts(new Experts("block_sparse_moe.gate",
            new Inner(List.of("block_sparse_moe.experts.%d.w1", "block_sparse_moe.experts.%d.w3"),
                    "block_sparse_moe.experts.%d.w2"),
            new Inner(List.of(), ""), ""));
    static final TensorNames QWEN_MOE = experts(new Experts("mlp.gate",
            new Inner(List.of("mlp.experts.%d.gate_proj", "mlp.experts.%d.up_proj"), "mlp.experts.%d.down_proj"),
            new Inner(List.of("mlp.shared_expert.gate_proj", "mlp.shared_expert.up_proj"),
                    "mlp.shared_expert.down_proj"),
            "mlp.shared_expert_gate"));
    static final TensorNames DEEPSEEK = deepseek("self_attn.q_a_proj");
    /** DeepSeek models that compute queries directly from the hidden state. */
    static final TensorNames DEEPSEEK_PLAIN = deepseek("self_attn.q_proj");
    static final TensorNames GEMMA = LLAMA.with(layer -> layer.norms(
            Norms.around("input_layernorm", "post_attention_layernorm"),
            Norms.around("pre_feedforward_layernorm", "post_feedforward_layernorm")));
    static final TensorNames OLMO2 = LLAMA.with(layer -> layer.norms(Norms.after("post_attention_layernorm"),
            Norms.after("post_feedforward_layernorm")));
    static final TensorNames COHERE = LLAMA.with(layer -> layer.norms(FIRST, Norms.NONE));
    static final TensorNames GLM = LLAMA.with(layer -> layer.inner(new Inner("mlp.gate_up_proj", "mlp.down_proj")));
    static final TensorNames GLM4 = GLM.with(layer -> layer.norms(
            Norms.around("input_layernorm", "post_self_attn_layernorm"),
            Norms.around("post_attention_layernorm", "post_mlp_layernorm")));
    static final TensorNames PHI3 = GLM.with(layer -> layer.joint("self_attn.qkv_proj"));
    static final TensorNames STARCODER2 = LLAMA.with(layer -> layer.inner(new Inner("mlp.c_fc", "mlp.c_proj")));
    static final TensorNames PHI = decoder("model.", "embed_tokens", "final_layernorm", HEAD, new Layer("layers.%d.",
            FIRST, QKV, List.of(), "self_attn.dense", Norms.NONE, new Inner("mlp.fc1", "mlp.fc2")));
    static final TensorNames OPT = new TensorNames(stored("model.", HEAD), "model.decoder.embed_tokens.weight",
            Optional.empty(), Optional.of("model.decoder.embed_positions.weight"), Optional.empty(),
            "model.decoder.final_layer_norm", Optional.of(HEAD),
            new Layer("model.decoder.layers.%d.", Norms.before("self_attn_layer_norm"), QKV, List.of(),
                    "self_attn.out_proj", Norms.before("final_layer_norm"), new Inner("fc1", "fc2")),
            false);

    static final TensorNames GPT2 = positioned(new Layer("transformer.h.%d.", Norms.before("ln_1"),
            List.of("attn.c_attn"), List.of(), "attn.c_proj", Norms.before("ln_2"),
            new Inner("mlp.c_fc", "mlp.c_proj")),
            true);
    static final TensorNames GPT_NEO = positioned(new Layer("transformer.h.%d.", Norms.before("ln_1"),
            List.of("attn.attention.q_proj", "attn.attention.k_proj", "attn.attention.v_proj"), List.of(),
            "attn.attention.out_proj", Norms.before("ln_2"), new Inner("mlp.c_fc", "mlp.c_proj")), false);
    static final TensorNames GPT_NEOX = decoder("gpt_neox.", "embed_in", "final_layer_norm", "embed_out.weight",
            joint("layers.%d.", FIRST, "attention", SECOND));

    static final TensorNames FALCON = decoder("transformer.", "word_embeddings", "ln_f", HEAD,
            joint("h.%d.", FIRST, "self_attention", SECOND));
    static final TensorNames FALCON_PARALLEL = FALCON.with(layer -> layer.norms(FIRST, Norms.NONE));
    static final TensorNames FALCON_TWO_NORMS = FALCON
            .with(layer -> layer.norms(Norms.before("ln_attn"), Norms.before("ln_mlp")));
    static final TensorNames CHATGLM = decoder("transformer.", "embedding.word_embeddings", "encoder.final_layernorm",
            "transformer.output_layer.weight", joint("encoder.layers.%d.", FIRST, "self_attention", SECOND));
    static final TensorNames BLOOM = new TensorNames(FALCON.stored, FALCON.words,
            Optional.of("transformer.word_embeddings_layernorm"), FALCON.positions, FALCON.types, FALCON.norm,
            FALCON.head, FALCON.layer, false);

    static final TensorNames RWKV = recurrent(decoder("rwkv.", "embeddings", "ln_out", "head.weight",
            new Layer("blocks.%d.", Norms.before("ln1"),
                    List.of("attention.receptance", "attention.key", "attention.value"), List.of(), "attention.output",
                    Norms.before("ln2"),
                    new Inner(List.of("feed_forward.key", "feed_forward.receptance"), "feed_forward.value"))),
            "rwkv.blocks.0.pre_ln");
    /** RWKV 5 and 6. */
    static final TensorNames RWKV_GATED = RWKV.with(layer -> new Layer(layer.prefix, layer.attention,
            Stream.concat(layer.projections.stream(), Stream.of("attention.gate")).toList(), layer.headNorms,
            layer.output, layer.feedForward, layer.inner));
    static final TensorNames RWKV7 = recurrent(decoder("model.", "embeddings", "norm", HEAD,
            new Layer("layers.%d.", Norms.before("attn_norm"), List.of("attn.r_proj", "attn.k_proj", "attn.v_proj"),
                    List.of(), "attn.o_proj", Norms.before("ffn_norm"), new Inner("ffn.key", "ffn.value"))),
            "model.layers.0.pre_norm");

    static final TensorNames T5 = t5("wi");
    static final TensorNames T5_GATED = t5("wi_0", "wi_1");

    static final TensorNames BERT = encoder("bert.", List.of("cls."), true, bertLayer("bert."));
    static final TensorNames ROBERTA = encoder("roberta.", List.of("lm_head.", "roberta.pooler.", "pooler."), true,
            bertLayer("roberta."));
    static final TensorNames ERNIE = encoder("ernie.", List.of("cls."), true, bertLayer("ernie."));
    static final TensorNames MODERNBERT = new TensorNames(
            new StoredNames("model.", List.of("decoder.", "head."), List.of(), Map.of()),
            "model.embeddings.tok_embeddings.weight", Optional.of("model.embeddings.norm"), Optional.empty(),
            Optional.empty(), "model.final_norm", Optional.empty(),
            new Layer("model.layers.%d.", Norms.before("attn_norm"), List.of("attn.Wqkv"), List.of(), "attn.Wo",
                    Norms.before("mlp_norm"), new Inner("mlp.Wi", "mlp.Wo")),
            false);
    static final TensorNames DISTILBERT = encoder("distilbert.",
            List.of("vocab_transform.", "vocab_layer_norm.", "vocab_projector."), false,
            new Layer("distilbert.transformer.layer.%d.", Norms.ofSum("sa_layer_norm"),
                    List.of("attention.q_lin", "attention.k_lin", "attention.v_lin"), List.of(), "attention.out_lin",
                    Norms.ofSum("output_layer_norm"), new Inner("ffn.lin1", "ffn.lin2")));

    static final TensorNames MPNET = encoder("mpnet.", List.of("lm_head.", "mpnet.pooler.", "pooler."), false,
            new Layer("mpnet.encoder.layer.%d.", Norms.ofSum("attention.LayerNorm"), qkv("attention.attn."), List.of(),
                    "attention.attn.o", Norms.ofSum("output.LayerNorm"),
                    new Inner("intermediate.dense", "output.dense")));

    /** The files of DeBERTa v3 also have a position table that only its pretraining has read. */
    static TensorNames deberta(boolean positions, boolean types) {
        Layer bert = bertLayer("deberta.");
        TensorNames names = encoder("deberta.", List.of("cls.", "lm_predictions.", "mask_predictions.",
                "deberta.embeddings.position_embeddings.", "deberta.embeddings.word_embeddings._"), types,
                new Layer(bert.prefix, bert.attention, bert.projections.stream().map(name -> name + "_proj").toList(),
                        List.of(), bert.output, bert.feedForward, bert.inner));
        return new TensorNames(names.stored, names.words, names.wordsNorm, names.positions.filter(_ -> positions),
                names.types, names.norm, names.head, names.layer, false);
    }

    TensorNames with(UnaryOperator<Layer> change) { return with(change.apply(layer)); }

    /** A copy with experts beside the dense network's names. */
    TensorNames with(Experts experts, ExpertLayout layout) {
        return with(layer.inner(new Inner(layer.inner.in, layer.inner.out, Optional.of(experts))))
                .with(new StoredNames(stored.root(), stored.foreign(), stored.ignored(), stored.older(), stored.kept(),
                        layout));
    }

    /** A copy whose files may have more tensors, see {@link StoredNames#kept}. */
    TensorNames keeping(List<String> kept) {
        return with(new StoredNames(stored.root(), stored.foreign(), stored.ignored(), stored.older(), kept,
                stored.experts()));
    }

    TensorNames with(StoredNames other) {
        return new TensorNames(other, words, wordsNorm, positions, types, norm, head, layer, inOut, encoder);
    }

    /** A copy whose layers have no norm before attention. */
    public TensorNames withoutFirstNorm() { return with(layer.norms(Norms.NONE, layer.feedForward)); }

    /** A copy with other layer names. */
    public TensorNames with(Layer other) {
        return new TensorNames(stored, words, wordsNorm, positions, types, norm, head, other, inOut, encoder);
    }

    private static TensorNames t5(String... in) {
        String inner = ".DenseReluDense.";
        IntFunction<Inner> mlp = part -> new Inner(Stream.of(in).map(name -> part + inner + name).toList(),
                part + inner + "wo");
        Layer writing = new Layer("decoder.block.%d.layer.", Norms.before("0.layer_norm"), qkv("0.SelfAttention."),
                List.of(), "0.SelfAttention.o", Norms.before("2.layer_norm"), mlp.apply(2));
        Layer reading = new Layer("encoder.block.%d.layer.", writing.attention, writing.projections, List.of(),
                writing.output, Norms.before("1.layer_norm"), mlp.apply(1));
        return new TensorNames(
                new StoredNames("", List.of(HEAD), List.of("coder.embed_tokens.weight",
                        "EncDecAttention.relative_attention_bias.weight"), Map.of()),
                "shared.weight", Optional.empty(), Optional.empty(), Optional.empty(), "decoder.final_layer_norm",
                Optional.of(HEAD), writing, false,
                Optional.of(new Encoder(reading, "encoder.final_layer_norm",
                        "0.SelfAttention.relative_attention_bias.weight",
                        new Reading(Norms.before("1.layer_norm"), qkv("1.EncDecAttention."), "1.EncDecAttention.o"))));
    }

    private static List<String> qkv(String attention) {
        return Stream.of("q", "k", "v").map(attention::concat).toList();
    }

    /** Adds a norm on the token embeddings. */
    private static TensorNames recurrent(TensorNames names, String wordsNorm) {
        return new TensorNames(names.stored, names.words, Optional.of(wordsNorm), names.positions, names.types,
                names.norm, names.head, names.layer, names.inOut, names.encoder);
    }

    private static TensorNames deepseek(String queries) {
        return experts(new Experts("mlp.gate",
                new Inner(List.of("mlp.experts.%d.gate_proj", "mlp.experts.%d.up_proj"), "mlp.experts.%d.down_proj"),
                new Inner(List.of("mlp.shared_experts.gate_proj", "mlp.shared_experts.up_proj"),
                        "mlp.shared_experts.down_proj"),
                "")).with(
                        layer -> new Layer(layer.prefix, layer.attention,
                                List.of(queries, "self_attn.q_b_proj", "self_attn.kv_a_proj_with_mqa",
                                        "self_attn.kv_b_proj"),
                                List.of("self_attn.q_a_layernorm", "self_attn.kv_a_layernorm"), layer.output,
                                layer.feedForward, layer.inner));
    }

    private static TensorNames experts(Experts experts) { return LLAMA.with(experts, ExpertLayout.SEPARATE); }

    private static StoredNames stored(String root, String head) {
        return new StoredNames(root, List.of(head), List.of(".attn.bias", ".attn.masked_bias", ".attention.bias",
                ".attention.masked_bias", "rotary_emb.inv_freq", "rotary_pos_emb.inv_freq"), Map.of());
    }

    /** A decoder without learned positions. The names of all tensors except the head's start with {@code root}. */
    static TensorNames decoder(String root, String words, String norm, String head, Layer layer) {
        return new TensorNames(stored(root, head), root + words + ".weight", Optional.empty(), Optional.empty(),
                Optional.empty(), root + norm, Optional.of(head),
                new Layer(root + layer.prefix, layer.attention, layer.projections, layer.headNorms, layer.output,
                        layer.feedForward, layer.inner, layer.stateMixer),
                false);
    }

    /** A decoder with GPT-2's names for token and position embeddings. */
    private static TensorNames positioned(Layer layer, boolean inOut) {
        return new TensorNames(stored("transformer.", HEAD), "transformer.wte.weight", Optional.empty(),
                Optional.of("transformer.wpe.weight"), Optional.empty(), "transformer.ln_f", Optional.of(HEAD), layer,
                inOut);
    }

    /** A layer with one joint projection for queries, keys and values. */
    private static Layer joint(String prefix, Norms first, String attention, Norms second) {
        return new Layer(prefix, first, List.of(attention + ".query_key_value"), List.of(), attention + ".dense",
                second, new Inner("mlp.dense_h_to_4h", "mlp.dense_4h_to_h"));
    }

    private static TensorNames encoder(String root, List<String> foreign, boolean types, Layer layer) {
        return new TensorNames(
                new StoredNames(root, foreign, List.of("embeddings.position_ids", "embeddings.token_type_ids"),
                        Map.of("LayerNorm.weight", "LayerNorm.gamma", "LayerNorm.bias", "LayerNorm.beta")),
                root + "embeddings.word_embeddings.weight", Optional.empty(),
                Optional.of(root + "embeddings.position_embeddings.weight"),
                types ? Optional.of(root + "embeddings.token_type_embeddings.weight") : Optional.empty(),
                root + "embeddings.LayerNorm", Optional.empty(), layer, false);
    }

    private static Layer bertLayer(String root) {
        return new Layer(root + "encoder.layer.%d.", Norms.ofSum("attention.output.LayerNorm"),
                List.of("attention.self.query", "attention.self.key", "attention.self.value"), List.of(),
                "attention.output.dense", Norms.ofSum("output.LayerNorm"),
                new Inner("intermediate.dense", "output.dense"));
    }
}
