package dev.hone.model.gguf;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.vision.ImageSizes;
import dev.hone.model.vision.VisionFamilies;
import dev.hone.model.vision.VisionSpec;
import dev.hone.model.vision.VisionSpec.Step;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.gguf.GgufWriter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.text.image.ImageProcessor;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The tower and projector of a model that sees, as the second GGUF file that llama.cpp calls mmproj. The names of the
 * tensors follow from their roles in the {@link VisionSpec}.
 */
public final class ProjectorFile {
    private static final String WEIGHT = ".weight";
    private static final String BIAS = ".bias";
    /** llama.cpp recognises E2B and E4B by their width, and reads their image tokens in one direction. */
    private static final Set<Integer> CAUSAL_GEMMA4_WIDTHS = Set.of(1536, 2560);

    private enum Type {
        IDEFICS3("idefics3", "idefics3 smolvlm", "mm.model.fc"),
        GEMMA3("gemma3", "gemma3", "mm.soft_emb_norm mm.input_projection"),
        GEMMA4("gemma4v", "gemma4", "mm.input_projection"),
        GEMMA4_UNIFIED("gemma4uv", "gemma4_unified", "mm.input_projection"),
        LLAVA("mlp", "llava", "mm.0 mm.2"),
        QWEN25("qwen2.5vl_merger", "qwen2_5_vl", "v.post_ln mm.0 mm.2"),
        QWEN3("qwen3vl_merger", "qwen3_vl qwen3_5 qwen3_5_moe", "v.post_ln mm.0 mm.2");

        private final String title;
        private final String families;
        private final String steps;

        /** @param steps GGUF's names for the steps of the projector that have weights */
        Type(String title, String families, String steps) {
            this.title = title;
            this.families = families;
            this.steps = steps;
        }
    }

    private final Type type;
    private final VisionSpec spec;
    private final Function<String, Optional<SafetensorsEntry>> tensors;
    private final ObjectNode keys = JsonMapper.shared().createObjectNode();
    private final List<GgufWriter.Entry> entries = new ArrayList<>();

    /**
     * @param tensors finds a tensor of the model, in float32
     * @throws ModelException if llama.cpp cannot compute this tower
     */
    public ProjectorFile(HubConfig config, ImageProcessor processor,
            Function<String, Optional<SafetensorsEntry>> tensors) {
        String family = config.wrapper().orElseThrow().modelType();
        this.type = Stream.of(Type.values()).filter(each -> words(each.families).contains(family)).findFirst()
                .orElseThrow(() -> new ModelException("Hone writes no projector file for the family " + family));
        this.spec = VisionFamilies.spec(config);
        this.tensors = tensors;
        int depth = Collections.max(spec.layers().outputs());
        towerKeys(config.count("hidden_size"), depth);
        processorKeys(processor);
        if (type == Type.GEMMA4_UNIFIED) {
            normalisedPatches();
        } else {
            patches();
        }
        for (int layer = 0; layer < depth; layer++) { layer(layer); }
        spec.layers().lastNorm().ifPresent(name -> module("v.post_ln", name));
        projector(spec.projectors().getFirst(), "", type.steps);
        for (int deep = 1; deep < spec.projectors().size(); deep++) {
            projector(spec.projectors().get(deep), "v.deepstack." + (spec.layers().outputs().get(deep) - 1) + ".",
                    "norm fc1 fc2");
        }
    }

    private static List<String> words(String text) { return List.of(text.split(" ", -1)); }

    private static void require(boolean supported, String what) {
        if (!supported) { throw new ModelException("llama.cpp computes this tower only with " + what); }
    }

    private void put(String key, Object value) {
        keys.set("clip.vision." + key, JsonMapper.shared().valueToTree(value));
    }

    private void towerKeys(int hidden, int depth) {
        VisionSpec.Layers layers = spec.layers();
        VisionSpec.Patches patches = spec.patches();
        require(layers.activation() != Activation.RELU, "a GELU or SiLU as hidden_act");
        require(!layers.keepsClassRow(), "the default vision_feature_select_strategy");
        require(type == Type.QWEN3 || type == Type.GEMMA4 || layers.size().inner() != layers.size().width(),
                "an intermediate_size other than its hidden_size");
        require(layers.size().keyHeads() * layers.size().headSize() == layers.size().width()
                && layers.size().keyHeads() == layers.size().heads(), "heads that together have its hidden_size");
        require(type != Type.GEMMA4 || layers.ropeBase() == 100, "rope_theta 100");
        keys.put("general.architecture", "clip").put("general.type", "mmproj").put("general.file_type", 1)
                .put("clip.has_vision_encoder", true).put("clip.projector_type", type.title)
                .put("clip.use_silu", layers.activation() == Activation.SILU)
                .put("clip.use_gelu", Set.of(Activation.GELU, Activation.GELU_TANH).contains(layers.activation()));
        put("projection_dim", hidden);
        put("patch_size", patches.size());
        // a tower without a square of learned positions reads any size, but the key is required
        put("image_size", patches.size() * patches.positions().filter(any -> patches.flat().isEmpty())
                .map(VisionSpec.Positions::side).orElse(40));
        put("embedding_length", layers.size().width());
        put("feed_forward_length", layers.size().inner());
        put("block_count", depth);
        put("attention.head_count", layers.size().heads());
        put("attention.layer_norm_epsilon", (float) layers.norm().epsilon());
        put(hasImagePositions() ? "spatial_merge_size" : "projector.scale_factor", patches.block());
        require(!hasImagePositions() || patches.block() == 2 && patches.frames() == 2 && layers.ropeBase() == 10_000,
                "spatial_merge_size 2, temporal_patch_size 2 and rope_theta 10000");
        if (type == Type.LLAVA) { put("feature_layer", layers.outputs()); }
        if (type == Type.QWEN3) {
            List<Integer> deep = layers.outputs().subList(1, layers.outputs().size());
            put("is_deepstack_layers", IntStream.rangeClosed(1, depth).mapToObj(deep::contains).toList());
        }
        layers.windows().ifPresent(windows -> {
            int period = windows.except().isEmpty() ? depth + 1 : windows.except().getFirst() + 1;
            require(IntStream.range(0, depth).filter(layer -> (layer + 1) % period == 0).boxed().toList()
                    .equals(windows.except()), "evenly spaced fullatt_block_indexes");
            require(windows.side() == 112 / patches.block() / patches.size(), "window_size 112");
            put("n_wa_pattern", period);
        });
    }

    private void processorKeys(ImageProcessor processor) {
        put("image_mean", processor.mean().stream().map(value -> (float) (value / 255)).toList());
        put("image_std", processor.deviation().stream().map(value -> (float) (value / 255)).toList());
        ImageSizes.longestEdge(processor).ifPresent(edge -> put("preproc_image_size", edge));
        ImageSizes.leastPixels(processor).ifPresent(pixels -> put("image_min_pixels", pixels));
        ImageSizes.mostPixels(processor).ifPresent(pixels -> put("image_max_pixels", pixels));
    }

    private void patches() {
        VisionSpec.Patches patches = spec.patches();
        long[] shape = {spec.layers().size().width(), 3, patches.size(), patches.size()};
        if (patches.flat().isPresent()) { // as a convolution, whose channels come before its pixels
            changed("v.patch_embd.weight", patches.name() + WEIGHT, shape,
                    values -> values.reshape(shape[0], -1, 3).transpose(1, 2).reshape(shape));
        } else if (patches.frames() == 0) {
            module("v.patch_embd", patches.name());
        } else { // one convolution for each frame
            changed("v.patch_embd.weight", patches.name() + WEIGHT, shape, values -> values.select(2, 0));
            changed("v.patch_embd.weight.1", patches.name() + WEIGHT, shape, values -> values.select(2, 1));
            if (patches.bias()) { add("v.patch_embd.bias", tensor(patches.name() + BIAS)); }
        }
        patches.positions().ifPresent(positions -> add("v.position_embd.weight", tensor(positions.name())));
        patches.classRow().ifPresent(name -> add("v.class_embd", tensor(name)));
        patches.norm().ifPresent(name -> module("v.pre_ln", name));
    }

    /** The input of a tower without layers: a linear layer between norms. */
    private void normalisedPatches() {
        VisionSpec.Patches patches = spec.patches();
        List<String> norms = patches.flat().orElseThrow().norms();
        channelsFirst("v.patch_norm.1" + WEIGHT, norms.getFirst() + WEIGHT);
        channelsFirst("v.patch_norm.1" + BIAS, norms.getFirst() + BIAS);
        channelsFirst("v.patch_embd" + WEIGHT, patches.name() + WEIGHT);
        add("v.patch_embd" + BIAS, tensor(patches.name() + BIAS));
        module("v.patch_norm.2", norms.getLast());
        VisionSpec.Positions positions = patches.positions().orElseThrow();
        changed("v.position_embd" + WEIGHT, positions.name(),
                new long[]{2, positions.side(), spec.layers().size().width()}, values -> values.transpose(0, 1));
        module("v.patch_norm.3", patches.norm().orElseThrow());
    }

    /** Reorders the last axis from [pixels, channels] to [channels, pixels]. */
    private void channelsFirst(String role, String name) {
        long[] shape = tensor(name).shape();
        changed(role, name, shape,
                values -> values.reshape(-1, shape[shape.length - 1] / 3, 3).transpose(1, 2).reshape(shape));
    }

    private void layer(int layer) {
        VisionSpec.Names names = spec.layers().names();
        String block = "v.blk." + layer + ".";
        String prefix = names.prefix().replace("%d", Integer.toString(layer));
        module(block + "ln1", prefix + names.norms().getFirst());
        module(block + "ln2", prefix + names.norms().getLast());
        if (type == Type.QWEN3) {
            module(block + "attn_qkv", prefix + names.qkv().getFirst());
        } else {
            for (int part = 0; part < 3; part++) { projection(block + "attn_" + "qkv".charAt(part), prefix, part); }
        }
        VisionSpec.Block details = spec.layers().block();
        if (!details.headNorms().isEmpty()) {
            module(block + "attn_q_norm", prefix + details.headNorms().getFirst());
            module(block + "attn_k_norm", prefix + details.headNorms().getLast());
        }
        if (!details.outputNorms().isEmpty()) {
            module(block + "attn_post_norm", prefix + details.outputNorms().getFirst());
            module(block + "ffn_post_norm", prefix + details.outputNorms().getLast());
        }
        module(block + "attn_out", prefix + names.output());
        if (names.in().size() == 2) { module(block + "ffn_gate", prefix + names.in().getFirst()); }
        module(block + "ffn_up", prefix + names.in().getLast());
        module(block + "ffn_down", prefix + names.out());
    }

    /** Adds queries, keys or values, which the model may compute with one matrix. */
    private void projection(String role, String prefix, int part) {
        List<String> names = spec.layers().names().qkv();
        if (names.size() > 1) {
            module(role, prefix + names.get(part));
            return;
        }
        for (String ending : List.of(WEIGHT, BIAS)) {
            add(role + ending, TextFile.rows(tensor(prefix + names.getFirst() + ending), role, part, 3));
        }
    }

    private void projector(VisionSpec.Projector projector, String prefix, String steps) {
        Iterator<String> roles = words(steps).stream().map(prefix::concat).iterator();
        for (Step step : projector.steps()) {
            switch (step) {
                case Step.Normalise norm when norm.norm().constant() != 0 -> changed(roles.next() + WEIGHT,
                        norm.name() + WEIGHT, tensor(norm.name() + WEIGHT).shape(),
                        values -> values.add(norm.norm().constant()));
                case Step.Normalise norm -> module(roles.next(), norm.name());
                case Step.Project project -> {
                    require(type != Type.LLAVA || project.bias(), "multimodal_projector_bias");
                    module(roles.next(), project.name());
                }
                case Step.Standardise standard when !standard.buffers().isEmpty() -> {
                    add("v.std_bias", tensor(standard.buffers().getFirst()));
                    add("v.std_scale", tensor(standard.buffers().getLast()));
                }
                case Step.Rms(double epsilon) -> put("attention.layer_norm_epsilon", (float) epsilon);
                case Step.Multiply multiply -> add(roles.next() + WEIGHT, tensor(multiply.name()));
                case Step.Activate(Activation function) ->
                    require(function == Activation.GELU || function == Activation.GELU_TANH, "GELU in its projector");
                default -> {
                } // the other steps have no weights
            }
        }
    }

    private SafetensorsEntry tensor(String name) {
        return tensors.apply(name).orElseThrow(() -> new ModelException("the model's files have no tensor " + name));
    }

    private void module(String role, String name) {
        add(role + WEIGHT, tensor(name + WEIGHT));
        tensors.apply(name + BIAS).ifPresent(bias -> add(role + BIAS, bias));
        if (spec.layers().block().clipped() && name.endsWith(".linear")) {
            for (String limit : List.of(".input_min", ".input_max", ".output_min", ".output_max")) {
                changed(role + limit, name.replace(".linear", limit), new long[]{1}, value -> value.reshape(1));
            }
        }
    }

    private void changed(String role, String name, long[] shape, UnaryOperator<Tensor> change) {
        SafetensorsEntry tensor = tensor(name);
        add(role, HubFolder.entry(role, DType.FLOAT32, shape, () -> change.apply(HubFolder.values(tensor))));
    }

    private void add(String name, SafetensorsEntry tensor) {
        boolean matrix = tensor.shape().length == 2 && !name.contains("_embd");
        entries.add(new GgufWriter.Entry(matrix ? GgmlType.F16 : GgmlType.F32,
                new SafetensorsEntry(name, DType.FLOAT32, tensor.shape(), tensor.source())));
    }

    /** Whether the language model rotates image tokens by their row and column. */
    public boolean hasImagePositions() { return !spec.axes().isEmpty(); }

    /** Adds what the language model's file needs to read this projector's rows. */
    public void complete(ObjectNode textKeys) {
        if (!hasImagePositions()) { return; }
        String prefix = textKeys.path("general.architecture").asString("") + ".";
        int pairs = textKeys.path(prefix + "rope.dimension_count").asInt(0) / 2;
        List<Integer> axes = spec.axes().subList(0, Math.min(pairs, spec.axes().size()));
        // If the axes alternate, llama.cpp does not rotate the pairs that uneven sections leave over, even for text.
        // These are the slowest pairs. With even sections they take a row or column instead of the time.
        int rows = type == Type.QWEN3 ? (pairs + 1) / 3 : Collections.frequency(axes, 1);
        int columns = type == Type.QWEN3 ? pairs / 3 : Collections.frequency(axes, 2);
        textKeys.putArray(prefix + "rope.dimension_sections").add(pairs - rows - columns).add(rows).add(columns).add(0);
        textKeys.put(prefix + "n_deepstack_layers", spec.projectors().size() - 1);
    }

    /** Says how llama.cpp sees differently from the model. */
    public Optional<String> warning() {
        boolean bidirectional = type == Type.GEMMA3 || type == Type.GEMMA4_UNIFIED || type == Type.GEMMA4
                && !CAUSAL_GEMMA4_WIDTHS.contains(keys.path("clip.vision.projection_dim").asInt());
        if (bidirectional != spec.bidirectional()) {
            return Optional.of("llama.cpp ignores this model's use_bidirectional_attention, so its answers about images"
                    + " can differ");
        }
        return spec.patches().classRow().map(any -> "llama.cpp pads this model's images and gives their patches other"
                + " positions than transformers, so its answers about images can differ");
    }

    public void write(Path file) { GgufWriter.write(file, keys, entries); }
}
