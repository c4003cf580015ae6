package dev.hone.model.family;

import tools.jackson.databind.node.ObjectNode;
import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelSpec;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * One more ordinary layer in the folder of an encoder, which puts the normalised mean of all tokens at the first token.
 * transformers reads only the first token, and so gives the scores of a model that pools the mean. Hone writes this
 * layer, and skips it when it opens the folder.
 *
 * <p>Queries and keys are zero, so attention is uniform. Values and output are a multiple of the identity, so the mean
 * outweighs the residual. The feed-forward is zero.
 *
 * <p>A bias for distances also reaches this layer. Queries and keys are then a constant whose products are so large that
 * float32 rounds the bias away. These products overflow in float16.
 */
public final class MeanLayer {
    private static final String KEY = "score_pooler_layer";
    /** The residual keeps 1/1024 of its weight. A larger factor could overflow in float16. */
    private static final double FACTOR = 32;
    private static final double ABOVE_BIAS = 1 << 15;

    private MeanLayer() {}

    /** Whether the family is an encoder whose layers end with a norm. */
    public static boolean fits(HubConfig config) {
        return Families.isEncoder(config)
                && !Families.of(config).spec().apply(config).norm().first();
    }

    /** Whether the last layer in the files is this one. */
    public static boolean isIn(HubConfig config) { return config.flag(KEY, false); }

    private static String layersKey(HubConfig config) { return config.named("num_hidden_layers", "n_layers"); }

    /** Makes a configuration count this layer, or only the others. */
    public static ObjectNode counted(ObjectNode json, boolean counted) {
        HubConfig config = HubConfig.of(json.deepCopy(), "the configuration to save");
        if (isIn(config) == counted) { return json; }
        json.put(layersKey(config), config.count(layersKey(config)) + (counted ? 1 : -1));
        return counted ? json.put(KEY, true) : json.without(KEY);
    }

    /** The family without this layer. */
    static Families.Family skipped(Families.Family family, HubConfig config) {
        TensorNames names = family.names();
        StoredNames stored = names.stored();
        String prefix = names.layer().prefix().formatted(config.count(layersKey(config)) - 1);
        StoredNames skipping = new StoredNames(stored.root(),
                Stream.concat(stored.foreign().stream(), Stream.of(prefix)).toList(),
                stored.ignored(), stored.older());
        return new Families.Family(each -> family.spec().apply(each.with(counted(each.json(), false))),
                names.with(skipping), family.label(), family.head());
    }

    /** The tensors of the layer that follows the layers of this model. */
    public static List<SafetensorsEntry> tensors(HubConfig config, ModelSpec spec, TensorNames.Layer names,
            DType dtype) {
        String prefix = names.prefix().formatted(spec.size().layers());
        long width = spec.size().hidden();
        long inner = spec.layers().getLast().width();
        List<SafetensorsEntry> entries = new ArrayList<>();
        BiConsumer<String, SafetensorsEntry> add = (module, weight) -> {
            entries.add(weight);
            entries.add(constant(prefix + module + ".bias", 0, dtype, weight.shape()[0]));
        };
        RelativePositions relative = RelativePositions.of(config).orElse(null);
        List<String> scoring = new ArrayList<>(names.projections().subList(0, 2));
        if (relative instanceof RelativePositions.Disentangled embedded) { scoring.addAll(embedded.projections()); }
        for (String module : scoring) {
            entries.add(constant(prefix + module + ".weight", 0, dtype, width, width));
            entries.add(constant(prefix + module + ".bias", relative instanceof RelativePositions.Bias ? ABOVE_BIAS : 0,
                    dtype, width));
        }
        for (String module : List.of(names.projections().getLast(), names.output())) {
            add.accept(module, HubFolder.entry(prefix + module + ".weight", dtype, new long[]{width, width},
                    () -> identity(width).mul(FACTOR)));
        }
        String in = names.inner().in().getFirst();
        add.accept(in, constant(prefix + in + ".weight", 0, dtype, inner, width));
        add.accept(names.inner().out(), constant(prefix + names.inner().out() + ".weight", 0, dtype, width, inner));
        for (TensorNames.Norms norms : List.of(names.attention(), names.feedForward())) {
            String module = norms.ofSum().orElseThrow();
            add.accept(module, constant(prefix + module + ".weight", 1, dtype, width));
        }
        return entries;
    }

    /** [width, width] float32 on the CPU. */
    public static Tensor identity(long width) {
        Tensor positions = Tensors.range(width);
        return positions.unsqueeze(0).eq(positions.unsqueeze(1)).to(DType.FLOAT32);
    }

    private static SafetensorsEntry constant(String name, double value, DType dtype, long... shape) {
        return HubFolder.entry(name, dtype, shape, () -> Tensors.full(value, DType.FLOAT32, shape));
    }
}
