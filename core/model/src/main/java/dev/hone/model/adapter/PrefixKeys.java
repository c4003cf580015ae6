package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.TokenPrefix;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.KeysValues;

/**
 * Prefix tuning (arXiv 2101.00190): learned keys and values before every sequence, in each layer. These keys have no
 * rotary positions. They are either parameters or computed from learned rows e by a two-layer network (the
 * reparametrisation of section 4.3): W₂ tanh(W₁ e + b₁) + b₂. Each layer has its part of W₂ and b₂.
 *
 * <p>As in PEFT, all layers have parameters of one shape. A layer with fewer or smaller heads reads their beginning.
 */
record PrefixKeys(Decoder decoder, Optional<Projection> projection,
        List<Layer> layers) implements AdapterPart, TokenPrefix.PerLayer {
    /**
     * PEFT's name for the learned tensor. Checkpoints also contain the parameters whose names start with
     * {@link #PARTS}.
     */
    static final String STORED = "prompt_embeddings";
    static final String PARTS = "prompt_encoder.";
    private static final String ROWS = PARTS + "embedding.weight";
    private static final String FIRST = PARTS + "transform.0.";
    private static final String LAYER = PARTS + "layers.%d.%s";

    /**
     * The parameters of one layer: its keys and values, or the second projection that computes them.
     *
     * @param weight [n, 2·Hkv·K], or W₂ [2·Hkv·K, E]
     * @param bias b₂ [2·Hkv·K], only with a projection
     */
    record Layer(Parameter weight, Optional<Parameter> bias) {
        Stream<Parameter> parameters() { return Stream.concat(Stream.of(weight), bias.stream()); }
    }

    /** The shared first half of the network: e [n, Hkv·K], W₁ [E, Hkv·K] and b₁ [E]. */
    record Projection(Parameter rows, Parameter weight, Parameter bias) {
        /** tanh(W₁ e + b₁), [n, E]. */
        Tensor inner(Function<Parameter, Tensor> values) {
            return values.apply(bias).addMatmul(values.apply(rows), values.apply(weight).t()).tanh();
        }
    }

    static PrefixKeys make(Decoder decoder, PrefixSpec spec, AdapterBuilder builder) {
        long width = width(decoder);
        long tokens = spec.virtualTokens();
        int layers = decoder.spec().size().layers();
        if (spec.projection().isPresent() && (builder.seed().isPresent() || builder.isStored(ROWS))) {
            int inner = spec.projection().getAsInt();
            Start first = Start.uniform(1 / Math.sqrt(width));
            Start second = Start.uniform(1 / Math.sqrt(inner));
            return new PrefixKeys(decoder, Optional.of(new Projection(
                    builder.makeWide(ROWS, Start.normal(1), tokens, width),
                    builder.makeWide(FIRST + "weight", first, inner, width),
                    builder.makeWide(FIRST + "bias", first, inner))),
                    layers(layers, layer -> new Layer(
                            builder.makeWide(LAYER.formatted(layer, "weight"), second, 2 * width, inner), Optional.of(
                                    builder.makeWide(LAYER.formatted(layer, "bias"), second, 2 * width)))));
        }
        if (builder.seed().isPresent()) {
            return new PrefixKeys(decoder, Optional.empty(), layers(layers, layer -> new Layer(builder.makeWide(
                    LAYER.formatted(layer, "weight"), Start.normal(1), tokens, 2 * width), Optional.empty())));
        }
        Parameter whole = builder.makeWide(STORED, Start.normal(1), tokens, 2 * width * layers);
        List<Layer> perLayer = layers(layers,
                layer -> new Layer(new Parameter(LAYER.formatted(layer, "weight"), Scope.tidy(
                        () -> whole.value().narrow(1, layer * 2 * width, 2 * width).copy())), Optional.empty()));
        whole.close();
        return new PrefixKeys(decoder, Optional.empty(), perLayer);
    }

    private static long width(Decoder decoder) {
        AttentionShape widest = decoder.spec().widestHeads();
        return (long) widest.keyHeads() * widest.size();
    }

    private static List<Layer> layers(int count, IntFunction<Layer> layer) {
        return IntStream.range(0, count).mapToObj(layer).toList();
    }

    @Override public int count() {
        return (int) projection.map(Projection::rows).orElse(layers.getFirst().weight()).value().size(0);
    }

    @Override public Stream<Parameter> layer(int index) { return layers.get(index).parameters(); }

    @Override public TokenPrefix.Pass pass(Tape tape) {
        return new Pass(this, tape, projection.map(shared -> inner(tape, shared)));
    }

    private static Tensor inner(Tape tape, Projection shared) {
        Tensor inner = shared.inner(Parameter::value);
        if (!shared.weight().trainable()) { return inner; }
        return tape.record(inner, gradient -> {
            Tensor byProduct = gradient.mul(inner.mul(inner).neg().add(1));
            shared.weight().accumulate(byProduct.t().matmul(shared.rows().value()));
            shared.bias().accumulate(byProduct.sum(0, false));
            shared.rows().accumulate(byProduct.matmul(shared.weight().value()));
        });
    }

    /**
     * One forward pass and its backward pass.
     *
     * @param tape of the whole pass; single layers may run on other tapes
     */
    private record Pass(PrefixKeys prefix, Tape tape, Optional<Tensor> inner) implements TokenPrefix.Pass {
        @Override public KeysValues keys(int layer) {
            Tensor both = prefix.both(layer, inner, Parameter::value).to(prefix.decoder.dtype());
            long width = both.size(1) / 2;
            return new KeysValues(byHead(both.narrow(1, 0, width), layer).contiguous(),
                    byHead(both.narrow(1, width, width), layer).contiguous());
        }

        /** A view of a layer's heads in rows of the widest shape, [Hkv, n, K]. */
        private Tensor byHead(Tensor rows, int layer) {
            ModelSpec spec = prefix.decoder.spec();
            LayerSpec.SelfAttention heads = (LayerSpec.SelfAttention) spec.layers().get(layer).mixer().orElseThrow();
            return rows.view(rows.size(0), spec.widestHeads().keyHeads(), -1).narrow(1, 0, heads.keyHeads())
                    .narrow(2, 0, heads.headSize()).transpose(0, 1);
        }

        @Override public void addGradient(int layer, KeysValues owed) {
            Layer prefixLayer = prefix.layers.get(layer);
            if (!prefixLayer.weight().trainable()) { return; }
            Tensor gradient = Tensors.cat(List.of(byRow(owed.keys(), layer), byRow(owed.values(), layer)), 1)
                    .to(prefixLayer.weight().value().dtype()); // [n, 2·Hkv·K]
            inner.ifPresentOrElse(rows -> {
                prefixLayer.weight().accumulate(gradient.t().matmul(rows));
                prefixLayer.bias().ifPresent(bias -> bias.accumulate(gradient.sum(0, false)));
                tape.addGradient(rows, gradient.matmul(prefixLayer.weight().value()));
            }, () -> prefixLayer.weight().accumulate(gradient));
        }

        private Tensor byRow(Tensor heads, int layer) {
            Tensor rows = Tensors.zeros(heads.dtype(), heads.device(), heads.size(1), width(prefix.decoder));
            byHead(rows, layer).copyFrom(heads);
            return rows;
        }
    }

    /** Keys and values of one layer, [n, 2·Hkv·K]. */
    private Tensor both(int layer, Optional<Tensor> inner, Function<Parameter, Tensor> values) {
        Layer prefixLayer = layers.get(layer);
        Tensor weight = values.apply(prefixLayer.weight());
        return inner.map(rows -> values.apply(prefixLayer.bias().orElseThrow()).addMatmul(rows, weight.t()))
                .orElse(weight);
    }

    /** The computed keys and values of all layers in one tensor, [n, layers·2·Hkv·K]. */
    @Override public Stream<Stored> stored() {
        long columns = layers.size() * 2L * width(decoder);
        return Stream.of(new Stored(STORED, new long[]{count(), columns}, values -> {
            Optional<Tensor> inner = projection.map(shared -> shared.inner(values));
            return Tensors.cat(IntStream.range(0, layers.size()).mapToObj(layer -> both(layer, inner, values)).toList(),
                    1);
        }));
    }

    /** Includes all parameters, so that resumed training is bit-identical. */
    @Override public Stream<Stored> kept() { return Stream.concat(stored(), AdapterPart.each(parameters())); }

    @Override public void turn(boolean on) { decoder.virtual(on ? Optional.of(this) : Optional.empty()); }

    @Override public Stream<Parameter> parameters() {
        return Stream.concat(projection.stream().flatMap(each -> Stream.of(each.rows(), each.weight(), each.bias())),
                layers.stream().flatMap(Layer::parameters));
    }
}
