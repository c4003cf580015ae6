package dev.hone.model.vision;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec.Norm;
import dev.hone.model.vision.VisionSpec.Block;
import dev.hone.model.vision.VisionSpec.Flat;
import dev.hone.model.vision.VisionSpec.Layers;
import dev.hone.model.vision.VisionSpec.Names;
import dev.hone.model.vision.VisionSpec.Patches;
import dev.hone.model.vision.VisionSpec.Positions;
import dev.hone.model.vision.VisionSpec.Projector;
import dev.hone.model.vision.VisionSpec.Size;
import dev.hone.model.vision.VisionSpec.Step;
import dev.hone.model.vision.VisionSpec.Windows;
import dev.hone.tensor.autograd.Activation;
import dev.hone.text.image.ImageProcessor;

/** Maps the {@code config.json} of a model that sees to a {@link VisionSpec}. Missing keys have transformers' defaults. */
public final class VisionFamilies {
    private static final Names ENCODER = new Names("encoder.layers.%d.", List.of("layer_norm1", "layer_norm2"),
            List.of("self_attn.q_proj", "self_attn.k_proj", "self_attn.v_proj"), "self_attn.out_proj",
            List.of("mlp.fc1"), "mlp.fc2");
    private static final String TOWER = "model.vision_tower.";
    private static final String PROJECTOR = "model.multi_modal_projector.";
    private static final String VISUAL = "model.visual.";
    private static final String EMBEDDER = "model.embed_vision.";
    private static final String BIDIRECTIONAL = "use_bidirectional_attention";
    private static final Norm RMS = new Norm(true, false, 1e-6, 0, true);
    private static final Norm LAYER_NORM = new Norm(false, true, 1e-6, 0, true);

    /** @param spec from the configuration of the text side */
    private record Family(Function<HubConfig, VisionSpec> spec,
            BiFunction<VisionSpec, ProcessorConfig, ImageProcessor> processor) {}

    private static final Family SMOLVLM = new Family(VisionFamilies::smolVlm, TileProcessor::of);
    private static final Family QWEN_3_5 = new Family(text -> qwen3(text, List.of(), List.of(11, 11, 10)),
            GridProcessor::of);
    private static final Map<String, Family> FAMILIES = Map.of("idefics3", SMOLVLM, "smolvlm", SMOLVLM,
            "gemma3", new Family(VisionFamilies::gemma, SquareProcessor::stretching),
            "gemma4", new Family(VisionFamilies::gemma4, BudgetProcessor::of),
            "gemma4_unified", new Family(VisionFamilies::gemma4Unified, BudgetProcessor::of),
            "llava", new Family(VisionFamilies::llava, SquareProcessor::cropping),
            "qwen2_5_vl", new Family(VisionFamilies::qwen25, GridProcessor::of),
            "qwen3_vl", new Family(text -> qwen3(text, List.of(8, 16, 24), List.of(24, 20, 20)), GridProcessor::of),
            "qwen3_5", QWEN_3_5, "qwen3_5_moe", QWEN_3_5);

    private VisionFamilies() {}

    private static Optional<Family> family(HubConfig config) {
        return config.wrapper().filter(whole -> !whole.json().path("vision_config").isNull())
                .flatMap(whole -> whole.text("model_type")).map(FAMILIES::get);
    }

    /** Whether Hone can compute the tower of a model. */
    public static boolean sees(HubConfig config) { return family(config).isPresent(); }

    /** @throws ModelException if the model reads only text */
    public static VisionSpec spec(HubConfig config) {
        return family(config).orElseThrow(() -> new ModelException("the model"
                + config.folder().map(folder -> " in " + folder).orElse("") + " reads only text: for images, expected"
                + " one of the families " + String.join(", ", new TreeSet<>(FAMILIES.keySet())))).spec.apply(config);
    }

    /** The image processor of a model that {@link #sees}. */
    public static ImageProcessor processor(HubConfig config, ProcessorConfig settings) {
        return family(config).orElseThrow().processor.apply(spec(config), settings);
    }

    private static HubConfig whole(HubConfig text) { return text.wrapper().orElseThrow(); }

    private static HubConfig vision(HubConfig text) { return whole(text).section("vision_config"); }

    private static Activation activation(HubConfig config, String key, Activation otherwise) {
        return config.text(key).map(name -> switch (name) {
            case "silu", "swish" -> Activation.SILU;
            case "gelu" -> Activation.GELU;
            case "gelu_new", "gelu_pytorch_tanh", "gelu_fast" -> Activation.GELU_TANH;
            case "quick_gelu" -> Activation.QUICK_GELU;
            case "relu" -> Activation.RELU;
            default -> throw config.wrong(key, name, "silu, gelu, gelu_pytorch_tanh, quick_gelu or relu");
        }).orElse(otherwise);
    }

    private static Size size(HubConfig vision, String headsKey, Size usual) {
        Size size = new Size(vision.count("hidden_size", usual.width()), vision.count(headsKey, usual.heads()),
                vision.count("intermediate_size", usual.inner()));
        if (size.width() % size.heads() != 0) {
            throw vision.wrong(headsKey, size.heads(), "a divisor of the tower's hidden_size " + size.width());
        }
        return size;
    }

    /** A tower like SigLIP's or CLIP's, with the defaults of its family. */
    private record Encoder(HubConfig vision, String root, boolean clip, Size usual, int usualPatch) {
        int depth() { return vision.count("num_hidden_layers", 12); }

        int side() { return vision.count("image_size", 224) / vision.count("patch_size", usualPatch); }

        double epsilon() { return vision.positive("layer_norm_eps", clip ? 1e-5 : 1e-6); }

        Patches patches(int block) {
            if (block < 1 || side() % block != 0) {
                throw vision.wrong("image_size", vision.count("image_size", 224), "a whole number of image tokens");
            }
            return new Patches(root + "embeddings.patch_embedding", vision.count("patch_size", usualPatch), 0, !clip,
                    block,
                    Optional.of(
                            new Positions(root + "embeddings.position_embedding.weight", side(), Positions.Kind.FIXED)),
                    Optional.of(root + "embeddings.class_embedding").filter(name -> clip),
                    Optional.of(root + "pre_layrnorm").filter(name -> clip), Optional.empty());
        }

        /** The layers with the last norm. */
        Layers layers() { return layers(List.of(depth()), Optional.of(root + "post_layernorm"), false); }

        Layers layers(List<Integer> outputs, Optional<String> lastNorm, boolean keepsClassRow) {
            return new Layers(new Names(root + ENCODER.prefix(), ENCODER.norms(), ENCODER.qkv(), ENCODER.output(),
                    ENCODER.in(), ENCODER.out()), size(vision, "num_attention_heads", usual),
                    new Norm(false, true, epsilon(), 0, true),
                    activation(vision, "hidden_act", clip ? Activation.QUICK_GELU : Activation.GELU_TANH), outputs,
                    lastNorm, 0, Optional.empty(), keepsClassRow, Block.PLAIN);
        }
    }

    private static VisionSpec smolVlm(HubConfig text) {
        Encoder tower = new Encoder(vision(text), "model.vision_model.", false, new Size(1152, 16, 3072), 32);
        return new VisionSpec(tower.patches(whole(text).count("scale_factor", 2)), tower.layers(),
                List.of(new Projector(1, List.of(new Step.Concatenate(),
                        new Step.Project("model.connector.modality_projection.proj", text.count("hidden_size"),
                                false)))),
                false, List.of());
    }

    private static VisionSpec gemma(HubConfig text) {
        Encoder tower = new Encoder(vision(text), TOWER, false, new Size(768, 12, 3072), 16);
        int tokens = (int) Math.sqrt(whole(text).count("mm_tokens_per_image", 256));
        return new VisionSpec(tower.patches(tower.side() / tokens), tower.layers(),
                List.of(new Projector(1, List.of(new Step.Average(),
                        new Step.Normalise(PROJECTOR + "mm_soft_emb_norm",
                                new Norm(true, false, tower.epsilon(), 1, true)),
                        new Step.Multiply(PROJECTOR + "mm_input_projection_weight", text.count("hidden_size"))))),
                true, List.of());
    }

    private static VisionSpec gemma4(HubConfig text) {
        HubConfig vision = vision(text);
        Size size = new Size(vision.count("hidden_size", 768), vision.count("num_attention_heads", 12),
                vision.count("intermediate_size", 3072), vision.count("num_key_value_heads", 12),
                vision.count("head_dim", 64));
        double epsilon = vision.positive("rms_norm_eps", 1e-6);
        Positions positions = new Positions(TOWER + "patch_embedder.position_embedding_table",
                vision.count("position_embedding_size", 10_240), Positions.Kind.AXES_FIRST);
        Patches patches = new Patches(TOWER + "patch_embedder.input_proj", vision.count("patch_size", 16), 0, false,
                vision.count("pooling_kernel_size", 3), Optional.of(positions), Optional.empty(), Optional.empty(),
                Optional.of(new Flat(true, List.of())));
        Names names = new Names(TOWER + ENCODER.prefix(), List.of("input_layernorm", "pre_feedforward_layernorm"),
                ENCODER.qkv().stream().map(name -> name + ".linear").toList(), "self_attn.o_proj.linear",
                List.of("mlp.gate_proj.linear", "mlp.up_proj.linear"), "mlp.down_proj.linear");
        Block block = new Block(false, List.of("post_attention_layernorm", "post_feedforward_layernorm"),
                List.of("self_attn.q_norm", "self_attn.k_norm"), vision.flag("use_clipped_linears", false), true);
        Layers layers = new Layers(names, size, new Norm(true, false, epsilon, 0, true),
                activation(vision, "hidden_activation", Activation.GELU_TANH),
                List.of(vision.count("num_hidden_layers", 16)),
                Optional.empty(), vision.section("rope_parameters").positive("rope_theta", 100), Optional.empty(),
                false, block);
        Step standardise = new Step.Standardise(Math.sqrt(size.width()),
                vision.flag("standardize", false) ? List.of(TOWER + "std_bias", TOWER + "std_scale") : List.of());
        Projector projector = new Projector(1, List.of(new Step.Average(), standardise, new Step.Rms(epsilon),
                new Step.Project(EMBEDDER + "embedding_projection", text.count("hidden_size"), false)));
        return new VisionSpec(patches, layers, List.of(projector), text.text(BIDIRECTIONAL).isPresent(), List.of());
    }

    /** A tower without layers: each patch becomes a token. */
    private static VisionSpec gemma4Unified(HubConfig text) {
        HubConfig vision = vision(text);
        Positions positions = new Positions(EMBEDDER + "pos_embedding", vision.count("mm_posemb_size", 1120),
                Positions.Kind.AXES_SECOND);
        Patches patches = new Patches(EMBEDDER + "patch_dense",
                vision.count("patch_size", 16) * vision.count("pooling_kernel_size", 3),
                0, true, 1, Optional.of(positions), Optional.empty(), Optional.of(EMBEDDER + "pos_norm"),
                Optional.of(new Flat(false, List.of(EMBEDDER + "patch_ln1", EMBEDDER + "patch_ln2"))));
        Layers none = new Layers(ENCODER, new Size(vision.count("mm_embed_dim", 3840), 1, 0),
                new Norm(false, true, 1e-5, 0, true),
                Activation.GELU, List.of(0), Optional.empty(), 0, Optional.empty(), false, Block.PLAIN);
        Projector projector = new Projector(1, List.of(new Step.Rms(vision.positive("rms_norm_eps", 1e-6)),
                new Step.Project(EMBEDDER + "multimodal_embedder.embedding_projection", text.count("hidden_size"),
                        false)));
        boolean causal = whole(text).json().path("text_config").path(BIDIRECTIONAL).isNull();
        return new VisionSpec(patches, none, List.of(projector), !causal, List.of());
    }

    private static VisionSpec llava(HubConfig text) {
        HubConfig whole = whole(text);
        vision(text).requireOneOf("model_type", "clip_vision_model", "siglip_vision_model");
        whole.requireOneOf("vision_feature_select_strategy", "default", "full");
        boolean clip = !vision(text).text("model_type").equals(Optional.of("siglip_vision_model"));
        boolean full = whole.text("vision_feature_select_strategy").equals(Optional.of("full"));
        if (!clip && !full) { throw whole.wrong("vision_feature_select_strategy", "default", "full for this tower"); }
        Encoder tower = new Encoder(vision(text), TOWER, clip, new Size(768, 12, 3072), clip ? 32 : 16);
        String key = "vision_feature_layer";
        List<Integer> named = whole.numbers(key).isEmpty() ? List.of((int) whole.number(key, -2)) : whole.numbers(key);
        List<Integer> outputs = named.stream().map(layer -> layer < 0 ? tower.depth() + 1 + layer : layer).toList();
        if (outputs.stream().anyMatch(layer -> layer < 0 || layer > tower.depth())) {
            throw whole.wrong(key, named, "one of the tower's " + tower.depth() + " layers");
        }
        boolean bias = whole.flag("multimodal_projector_bias", true);
        int width = text.count("hidden_size");
        return new VisionSpec(tower.patches(1), tower.layers(outputs, Optional.empty(), clip && full),
                List.of(new Projector(outputs.size(), List.of(new Step.Project(PROJECTOR + "linear_1", width, bias),
                        new Step.Activate(activation(whole, "projector_hidden_act", Activation.GELU)),
                        new Step.Project(PROJECTOR + "linear_2", width, bias)))),
                false, List.of());
    }

    private static Patches qwenPatches(HubConfig vision, int usualSize, Optional<Positions> positions) {
        return new Patches(VISUAL + "patch_embed.proj", vision.count("patch_size", usualSize),
                vision.count("temporal_patch_size", 2), positions.isPresent(), vision.count("spatial_merge_size", 2),
                positions, Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static Names qwenNames(List<String> in, String out) {
        return new Names(VISUAL + "blocks.%d.", List.of("norm1", "norm2"), List.of("attn.qkv"), "attn.proj", in, out);
    }

    private static double ropeBase(HubConfig vision) {
        return vision.section("rope_parameters").positive("rope_theta", 10_000);
    }

    /** Two steps that normalise and concatenate, then a network with one inner layer. */
    private static Projector merger(Step first, Step second, String in, String out, int inner, HubConfig text) {
        return new Projector(1, List.of(first, second, new Step.Project(in, inner, true),
                new Step.Activate(Activation.GELU), new Step.Project(out, text.count("hidden_size"), true)));
    }

    private static List<Integer> listed(HubConfig config, String key, List<Integer> otherwise) {
        return config.has(key) ? config.numbers(key) : otherwise;
    }

    /** The number of rotary pairs for time, rows and columns. The text side's configuration no longer has them. */
    private static List<Integer> sections(HubConfig text, List<Integer> usual) {
        HubConfig textConfig = whole(text).has("text_config") ? whole(text).section("text_config") : whole(text);
        HubConfig rope = textConfig.section(textConfig.named("rope_parameters", "rope_scaling"));
        List<Integer> sections = listed(rope, "mrope_section", usual);
        if (sections.size() != 3) { throw rope.wrong("mrope_section", sections, "three numbers"); }
        return sections;
    }

    private static VisionSpec qwen25(HubConfig text) {
        HubConfig vision = vision(text);
        Patches patches = qwenPatches(vision, 14, Optional.empty());
        Size size = size(vision, "num_heads", new Size(3584, 16, 3420));
        Windows windows = new Windows(Math.max(1, vision.count("window_size", 112) / patches.block() / patches.size()),
                listed(vision, "fullatt_block_indexes", List.of(7, 15, 23, 31)));
        List<Integer> sections = sections(text, List.of(16, 24, 24));
        String merger = VISUAL + "merger.";
        return new VisionSpec(patches,
                new Layers(qwenNames(List.of("mlp.gate_proj", "mlp.up_proj"), "mlp.down_proj"), size, RMS,
                        activation(vision, "hidden_act", Activation.SILU), List.of(vision.count("depth", 32)),
                        Optional.empty(), ropeBase(vision), Optional.of(windows), false, Block.PLAIN),
                List.of(merger(new Step.Normalise(merger + "ln_q", RMS), new Step.Concatenate(), merger + "mlp.0",
                        merger + "mlp.2", size.width() * patches.block() * patches.block(), text)),
                false, IntStream.range(0, 3).boxed()
                        .flatMap(axis -> Collections.nCopies(sections.get(axis), axis).stream()).toList());
    }

    /** @param usualDeep the default layers of DeepStack; empty for a family without it */
    private static VisionSpec qwen3(HubConfig text, List<Integer> usualDeep, List<Integer> usualSections) {
        HubConfig vision = vision(text);
        Patches patches = qwenPatches(vision, 16, Optional.of(new Positions(VISUAL + "pos_embed.weight",
                (int) Math.sqrt(vision.count("num_position_embeddings", 2304)), Positions.Kind.INTERPOLATED)));
        Size size = size(vision, "num_heads", new Size(1152, 16, 4304));
        int inner = size.width() * patches.block() * patches.block();
        List<Integer> outputs = new ArrayList<>(List.of(vision.count("depth", 27)));
        String last = VISUAL + "merger.";
        List<Projector> projectors = new ArrayList<>(List.of(merger(new Step.Normalise(last + "norm", LAYER_NORM),
                new Step.Concatenate(), last + "linear_fc1", last + "linear_fc2", inner, text)));
        for (int layer : usualDeep.isEmpty() ? usualDeep : listed(vision, "deepstack_visual_indexes", usualDeep)) {
            String prefix = VISUAL + "deepstack_merger_list." + (outputs.size() - 1) + ".";
            outputs.add(layer + 1);
            projectors.add(merger(new Step.Concatenate(), new Step.Normalise(prefix + "norm", LAYER_NORM),
                    prefix + "linear_fc1", prefix + "linear_fc2", inner, text));
        }
        List<Integer> sections = sections(text, usualSections);
        int pairs = 3 * Math.max(sections.get(1), sections.get(2));
        return new VisionSpec(patches,
                new Layers(qwenNames(List.of("mlp.linear_fc1"), "mlp.linear_fc2"), size, LAYER_NORM,
                        activation(vision, "hidden_act", Activation.GELU_TANH), outputs, Optional.empty(),
                        ropeBase(vision), Optional.empty(), false, Block.PLAIN),
                projectors, false,
                IntStream.range(0, pairs).mapToObj(pair -> pair < 3 * sections.get(pair % 3) ? pair % 3 : 0).toList());
    }
}
