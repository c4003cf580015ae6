package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * Attention in a layer of a {@link MixedStack}.
 *
 * @param projection computes the queries with their gates, then the keys and the values, as far as the layer has them
 * @param sinks [H], the score of a key without a value in each head
 */
record AttentionMixer(LayerSpec.SelfAttention spec, int heads, double epsilon, Linear projection,
        Optional<NormLayer> queryNorm, Optional<NormLayer> keyNorm, Optional<Parameter> sinks, Linear output) {
    static AttentionMixer make(ParameterSource source, TensorNames.Layer names, int index, ModelSpec model,
            LayerSpec.SelfAttention spec) {
        ModelSpec.Attention all = model.attention();
        String prefix = names.prefix().formatted(index);
        long hidden = model.size().hidden();
        long queries = (long) all.heads() * spec.headSize();
        long keys = (long) spec.keyHeads() * spec.headSize();
        boolean ownKeys = spec.source() == index;
        int parts = !ownKeys ? 1 : spec.values() == LayerSpec.Values.NORMALISED_KEYS ? 2 : 3;
        Start start = Start.normal(model.initialDeviation());
        Linear.Shape shape = new Linear.Shape(names.projections().stream().limit(parts).map(prefix::concat).toList(),
                List.of(spec.gated() ? 2 * queries : queries, keys, keys).subList(0, parts), hidden, all.bias(), false);
        IntFunction<Optional<NormLayer>> norm = which -> all.headNorm() == ModelSpec.HeadNorm.NONE
                ? Optional.empty()
                : Optional.of(NormLayer.make(source, prefix + names.headNorms().get(which), spec.headSize(),
                        model.norm()));
        return new AttentionMixer(spec, all.heads(), model.norm().epsilon(), Linear.make(source, shape, start),
                norm.apply(0), ownKeys ? norm.apply(1) : Optional.empty(),
                all.scores().sinks()
                        ? Optional.of(source.make(prefix + "self_attn.sinks", Start.constant(0), all.heads()))
                        : Optional.empty(),
                Linear.make(source, Linear.Shape.of(prefix + names.output(), hidden, queries, all.outputBias()),
                        start));
    }

    /**
     * The result of the layer's attention.
     *
     * @param rows [T, D]
     * @param keysValues the keys before their rotation and the values, each [T, Hkv·K]
     */
    record Attended(Tensor rows, List<Tensor> keysValues) {}

    /**
     * Computes attention.
     *
     * @param shared the keys and values of an earlier layer; empty if this layer computes its own
     * @param positions [T] int64
     * @param attention from the joined queries, keys and values to [T, H·K]
     */
    Attended apply(Tape tape, Tensor x, List<Tensor> shared, Tensor positions, UnaryOperator<Tensor> attention) {
        long width = (long) heads * spec.headSize();
        List<Tensor> parts = RowOps.split(tape, projection.apply(tape, x),
                projection.held().weight().slices().stream().mapToLong(Parameter.Slice::rows).toArray());
        Tensor queries = parts.getFirst();
        Optional<Tensor> gates = Optional.empty();
        if (spec.gated()) { // each head has its query, then its gate
            List<Tensor> both = RowOps.split(tape, RowOps.rows(tape, queries, 2L * spec.headSize()), spec.headSize(),
                    spec.headSize());
            queries = RowOps.rows(tape, both.getFirst(), width);
            gates = Optional.of(RowOps.rows(tape, both.getLast(), width));
        }
        List<Tensor> keysValues = shared.isEmpty()
                ? List.of(normed(tape, keyNorm, parts.get(1)), values(tape, parts.getLast()))
                : shared;
        List<Tensor> all = new ArrayList<>(List.of(scaled(tape, normed(tape, queryNorm, queries), positions)));
        all.addAll(keysValues);
        long rows = x.size(0);
        sinks.ifPresent(own -> all.add(Ops.recomputed(tape, List.of(), List.of(own),
                given -> given.getFirst().unsqueeze(0).expand(rows, heads))));
        Tensor qkv = RowOps.join(tape, all);
        Tensor found = attention.apply(qkv);
        tape.free(qkv);
        if (gates.isPresent()) {
            found = Ops.recomputed(tape, List.of(found, gates.get()), List.of(),
                    given -> given.getFirst().mul(given.getLast().sigmoid()));
        }
        return new Attended(output.apply(tape, found), keysValues);
    }

    private Tensor normed(Tape tape, Optional<NormLayer> norm, Tensor x) {
        return norm.map(own -> RowOps.normalise(tape, own, x, spec.headSize())).orElse(x);
    }

    private Tensor values(Tape tape, Tensor projected) {
        if (spec.values() == LayerSpec.Values.PROJECTED) { return projected; }
        return Ops.recomputed(tape, List.of(projected), List.of(), given -> {
            Tensor x = given.getFirst();
            return RowOps.rms(x.view(-1, spec.headSize()), epsilon).view(x.shape()).to(x.dtype());
        });
    }

    /** The factor of a position can come before the rotation, because the rotation is linear. */
    private Tensor scaled(Tape tape, Tensor queries, Tensor positions) {
        if (spec.queryScale().isEmpty()) { return queries; }
        LayerSpec.QueryScale scale = spec.queryScale().get();
        return RowOps.scale(tape, queries, Scope.tidy(() -> {
            Tensor windows = positions.to(DType.FLOAT32).add(0.5).div(scale.window()).to(DType.INT64);
            return windows.to(DType.FLOAT32).add(1).log().mul(scale.beta()).add(1).to(queries.dtype()).unsqueeze(1);
        }));
    }

    Stream<Linear> linears() { return Stream.of(projection, output); }

    Stream<NormLayer> norms() { return Stream.concat(queryNorm.stream(), keyNorm.stream()); }
}
