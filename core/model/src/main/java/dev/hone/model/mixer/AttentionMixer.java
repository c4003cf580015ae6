package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;

/**
 * Attention with one projection for queries, keys and values.
 *
 * @param shape the heads of this rank
 * @param projection computes the queries with their gates, then the keys and the values, as far as the layer has them
 * @param headNorms of the queries, then of the keys, as far as the layer has them
 * @param sinks [H], the score of a key without a value in each head
 * @param split set in a rank's part
 */
record AttentionMixer(ModelSpec model, int index, LayerSpec.SelfAttention spec, AttentionShape shape, Linear projection,
        List<NormLayer> headNorms, Optional<Parameter> sinks, Optional<Indexer> indexer, Linear out,
        Optional<TensorParallel> split) implements Mixer {
    static Mixer make(Making making, LayerSpec.SelfAttention spec) {
        ModelSpec model = making.spec();
        ModelSpec.Attention all = model.attention();
        ParameterSource source = making.source();
        List<String> names = making.names().layer().projections().stream().map(making.prefix()::concat).toList();
        List<String> normNames = making.names().layer().headNorms().stream().map(making.prefix()::concat).toList();
        AttentionShape shape = new AttentionShape(all.heads(), spec.keyHeads(), spec.headSize(), List.of(),
                all.interleaved(), all.scores());
        if (all.latent().isPresent()) { return LatentAttention.make(making, shape, names, normNames); }
        long[] blocks = blocks(spec, shape, making.index());
        List<Long> outputs = names.size() == 1
                ? List.of(LongStream.of(blocks).sum())
                : LongStream.of(blocks).boxed().toList();
        Linear projection = Linear.make(source, new Linear.Shape(names.subList(0, outputs.size()), outputs,
                model.size().hidden(), all.bias(), making.names().inOut()), making.start());
        List<NormLayer> norms = new ArrayList<>();
        for (int i = 0; all.headNorm() != ModelSpec.HeadNorm.NONE && i < Math.min(2, blocks.length); i++) {
            long width = all.headNorm() == ModelSpec.HeadNorm.EACH ? spec.headSize() : blocks[i];
            norms.add(NormLayer.make(source, normNames.get(i), width, model.norm()));
        }
        Optional<Parameter> sinks = all.scores().sinks()
                ? Optional.of(source.make(making.prefix() + "self_attn.sinks", Start.constant(0), all.heads()))
                : Optional.empty();
        return new AttentionMixer(model, making.index(), spec, shape, projection, norms, sinks,
                spec.indexer().map(sizes -> Indexer.make(making, sizes)),
                output(making, (long) all.heads() * spec.headSize()), Optional.empty());
    }

    static Linear output(Making making, long inputs) {
        return Linear.make(making.source(), new Linear.Shape(List.of(making.prefix() + making.names().layer().output()),
                List.of((long) making.spec().size().hidden()), inputs, making.spec().attention().outputBias(),
                making.names().inOut()), making.back());
    }

    /** The widths of the projection's results. */
    private static long[] blocks(LayerSpec.SelfAttention spec, AttentionShape shape, int index) {
        long queries = (spec.gated() ? 2L : 1L) * shape.heads() * shape.size();
        long keys = (long) shape.keyHeads() * shape.size();
        if (spec.source() != index) { return new long[]{queries}; }
        return spec.values() == LayerSpec.Values.NORMALISED_KEYS
                ? new long[]{queries, keys}
                : new long[]{queries, keys, keys};
    }

    /** Whether attention reads the result of the projection as it is. */
    private boolean isPlain() { return headNorms.isEmpty() && changesOnlyNorms(); }

    /** Normalises all heads in one op, if the device has one and no other layer reads the keys. */
    private Optional<Tensor> fusedNorms(Tape tape, Tensor qkv) {
        if (model.attention().headNorm() != ModelSpec.HeadNorm.EACH || !changesOnlyNorms()) { return Optional.empty(); }
        for (LayerSpec later : model.layers().subList(Math.min(index + 1, model.layers().size()),
                model.layers().size())) {
            if (later.mixer().orElse(null) instanceof LayerSpec.SelfAttention other && other.source() == index) {
                return Optional.empty();
            }
        }
        return NormLayer.fusedHeads(tape, qkv, shape, headNorms.getFirst(), headNorms.getLast());
    }

    private boolean changesOnlyNorms() {
        return sinks.isEmpty() && indexer.isEmpty() && !spec.gated()
                && spec.queryScale().isEmpty()
                && spec.values() == LayerSpec.Values.PROJECTED && spec.source() == index;
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        Tensor projected = projection.apply(tape, x);
        if (isPlain()) { return attend(tape, projected, context); }
        Optional<Tensor> normalised = fusedNorms(tape, projected);
        if (normalised.isPresent()) { return attend(tape, normalised.get(), context); }
        long width = (long) shape.heads() * shape.size();
        List<Tensor> parts = RowOps.split(tape, projected, blocks(spec, shape, index));
        tape.free(projected);
        Tensor queries = parts.getFirst();
        Optional<Tensor> gates = Optional.empty();
        if (spec.gated()) { // each head has its query, then its gate
            List<Tensor> both = RowOps.split(tape, RowOps.rows(tape, queries, 2L * shape.size()), shape.size(),
                    shape.size());
            queries = RowOps.rows(tape, both.getFirst(), width);
            gates = Optional.of(RowOps.rows(tape, both.getLast(), width));
        }
        List<Tensor> keysValues = spec.source() == index
                ? List.of(normed(tape, 1, parts.get(1)), values(tape, parts.getLast()))
                : context.shared();
        context.share(keysValues);
        List<Tensor> all = new ArrayList<>(List.of(scaled(tape, normed(tape, 0, queries), context)));
        all.addAll(keysValues);
        if (sinks.isPresent()) { all.add(sinkColumns(tape, sinks.get(), x.size(0))); }
        Tensor qkv = RowOps.join(tape, all);
        Tensor found = indexer.isPresent() ? context.attendSelected(qkv, x) : attend(tape, qkv, context);
        return gates.isEmpty()
                ? found
                : Ops.recomputed(tape, List.of(found, gates.get()), List.of(),
                        given -> given.getFirst().mul(given.getLast().sigmoid()));
    }

    private static Tensor attend(Tape tape, Tensor qkv, Context context) {
        Tensor found = context.attend(qkv);
        tape.free(qkv);
        return found;
    }

    private Tensor sinkColumns(Tape tape, Parameter scores, long rows) {
        int first = split.map(ranks -> ranks.first(spec.keyHeads()) * shape.group()).orElse(0);
        return Ops.recomputed(tape, List.of(), List.of(scores),
                given -> given.getFirst().narrow(0, first, shape.heads()).unsqueeze(0).expand(rows, shape.heads()));
    }

    private Tensor normed(Tape tape, int which, Tensor x) {
        return switch (model.attention().headNorm()) {
            case NONE -> x;
            case EACH -> RowOps.normalise(tape, headNorms.get(which), x, shape.size());
            case ALL -> split.isPresent()
                    ? split.get().normalise(headNorms.get(which), x, spec.keyHeads())
                    : headNorms.get(which).apply(tape, x);
        };
    }

    private Tensor values(Tape tape, Tensor projected) {
        if (spec.values() == LayerSpec.Values.PROJECTED) { return projected; }
        return Ops.recomputed(tape, List.of(projected), List.of(), given -> {
            Tensor x = given.getFirst();
            return RowOps.rms(x.view(-1, spec.headSize()), model.norm().epsilon()).view(x.shape()).to(x.dtype());
        });
    }

    /** The factor of a position can come before the rotation, because the rotation is linear. */
    private Tensor scaled(Tape tape, Tensor queries, Context context) {
        if (spec.queryScale().isEmpty()) { return queries; }
        LayerSpec.QueryScale scale = spec.queryScale().get();
        return RowOps.scale(tape, queries, Scope.tidy(() -> {
            Tensor windows = context.positions().to(DType.FLOAT32).add(0.5).div(scale.window()).to(DType.INT64);
            return windows.to(DType.FLOAT32).add(1).log().mul(scale.beta()).add(1).to(queries.dtype()).unsqueeze(1);
        }));
    }

    @Override public Optional<AttentionShape> heads() { return Optional.of(shape); }

    @Override public Optional<Source> source() {
        long keys = (long) shape.keyHeads() * shape.size();
        return spec.source() == index ? Optional.empty() : Optional.of(new Source(spec.source(), List.of(keys, keys)));
    }

    /** Attention saves its heads and its result. Changed heads are also saved before and after the change. */
    @Override public Cost cost() {
        long queries = (long) shape.heads() * shape.size();
        long heads = queries + 2L * shape.keyHeads() * shape.size();
        return new Cost((isPlain() ? 1 : 3) * heads + (spec.gated() ? 5 : 1) * queries, 2 * heads + queries, 0);
    }

    @Override public boolean replays() { return indexer.isEmpty(); }

    @Override public Mixer part(TensorParallel ranks) {
        int units = shape.keyHeads();
        long[] blocks = shape.interleaved() ? new long[]{projection.outputs()} : blocks(spec, shape, index);
        return new AttentionMixer(model, index, spec, shape.heads(ranks.first(units), ranks.count(units)),
                ranks.columns(projection, units, blocks), headNorms, sinks, indexer, ranks.rows(out, units),
                Optional.of(ranks));
    }

    @Override public Stream<Linear> linears() {
        return Stream.concat(indexer.stream().map(Indexer::projection), Stream.of(projection, out));
    }

    @Override public Stream<NormLayer> norms() {
        return Stream.concat(headNorms.stream(),
                indexer.stream().flatMap(each -> Stream.of(each.queryNorm(), each.keyNorm())));
    }

    @Override public Stream<Parameter> others() { return sinks.stream(); }
}
