package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;

/**
 * Attention through low-rank rows ({@link ModelSpec.Latent}). In each head, the columns with rotary positions come first.
 *
 * @param queries one direct projection, or two: to a low-rank row, which is then normalised, and from it to the queries
 */
record LatentAttention(AttentionShape attention, ModelSpec.Latent spec, List<Linear> queries,
        Optional<NormLayer> queryNorm, Linear into, NormLayer norm, Linear outOf, Linear out) implements Mixer {
    static LatentAttention make(Making making, AttentionShape attention, List<String> names, List<String> norms) {
        ParameterSource source = making.source();
        ModelSpec spec = making.spec();
        ModelSpec.Latent latent = spec.attention().latent().orElseThrow();
        Start start = making.start();
        long hidden = spec.size().hidden();
        long heads = attention.heads();
        long columns = heads * attention.size();
        boolean bias = spec.attention().bias();
        // in transformers, rms_norm_eps does not apply to these norms
        ModelSpec.Norm norm = new ModelSpec.Norm(true, false, 1e-6, 0, true);
        List<Linear> queries = new ArrayList<>();
        boolean direct = latent.queryRank() == 0;
        queries.add(Linear.make(source,
                Linear.Shape.of(names.get(0), direct ? columns : latent.queryRank(), hidden, !direct && bias), start));
        if (!direct) {
            queries.add(Linear.make(source, Linear.Shape.of(names.get(1), columns, latent.queryRank(), false), start));
        }
        return new LatentAttention(attention, latent, List.copyOf(queries),
                direct
                        ? Optional.empty()
                        : Optional.of(NormLayer.make(source, norms.get(0), latent.queryRank(), norm)),
                Linear.make(source,
                        Linear.Shape.of(names.get(2), (long) latent.keyRank() + latent.turned(), hidden, bias),
                        start),
                NormLayer.make(source, norms.get(1), latent.keyRank(), norm),
                Linear.make(source,
                        Linear.Shape.of(names.get(3),
                                heads * (attention.size() - latent.turned() + latent.value()), latent.keyRank(),
                                false),
                        start),
                AttentionMixer.output(making, heads * latent.value()));
    }

    private Tensor project(Tape tape, Tensor x) {
        Tensor projected = queries.getFirst().apply(tape, x);
        Tensor query = queryNorm.map(each -> queries.getLast().apply(tape, each.apply(tape, projected)))
                .orElse(projected);
        Tensor both = into.apply(tape, x);
        Tensor latent = Ops.composed(tape, List.of(both),
                given -> given.getFirst().narrow(1, 0, spec.keyRank()).contiguous());
        Tensor keysValues = outOf.apply(tape, norm.apply(tape, latent));
        return Ops.composed(tape, List.of(query, both, keysValues), given -> joined(given.get(0),
                given.get(1).narrow(1, spec.keyRank(), spec.turned()), given.get(2)));
    }

    private Tensor joined(Tensor query, Tensor turned, Tensor keysValues) {
        long rows = query.size(0);
        long heads = attention.heads();
        long plain = attention.size() - (long) spec.turned();
        Tensor queryHeads = query.reshape(rows, heads, attention.size());
        Tensor others = keysValues.reshape(rows, heads, plain + spec.value());
        Tensor values = others.narrow(2, plain, spec.value());
        Tensor filling = Tensors.zeros(values.dtype(), values.device(), rows, heads,
                attention.size() - (long) spec.value());
        return Tensors.cat(List.of(
                Tensors.cat(List.of(queryHeads.narrow(2, plain, spec.turned()), queryHeads.narrow(2, 0, plain)), 2),
                Tensors.cat(List.of(turned.unsqueeze(1).expand(rows, heads, spec.turned()),
                        others.narrow(2, 0, plain)), 2),
                Tensors.cat(List.of(values, filling), 2)), 1).reshape(rows, -1);
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        Tensor qkv = project(tape, x);
        Tensor heads = context.attend(qkv);
        tape.free(qkv);
        if (spec.value() == attention.size()) { return heads; }
        return Ops.composed(tape, List.of(heads),
                given -> given.getFirst().reshape(heads.size(0), attention.heads(), attention.size())
                        .narrow(2, 0, spec.value()).reshape(heads.size(0), -1));
    }

    @Override public Optional<AttentionShape> heads() { return Optional.of(attention); }

    @Override public Cost cost() {
        long heads = (long) attention.heads() * attention.size();
        return new Cost(7 * heads + 2L * spec.queryRank() + 3L * spec.keyRank(), 7 * heads, 0);
    }

    @Override public boolean replays() { return true; }

    /** Every rank computes the low-rank rows. */
    @Override public Mixer part(TensorParallel split) {
        int heads = attention.heads();
        Linear last = split.columns(queries.getLast(), heads, queries.getLast().outputs());
        return new LatentAttention(attention.heads(split.first(heads), split.count(heads)), spec,
                queries.size() == 1 ? List.of(last) : List.of(split.whole(queries.getFirst()), last), queryNorm,
                split.whole(into), norm, split.columns(outOf, heads, outOf.outputs()), split.rows(out, heads));
    }

    @Override
    public Stream<Linear> linears() { return Stream.concat(queries.stream(), Stream.of(into, outOf, out)); }

    @Override public Stream<NormLayer> norms() { return Stream.concat(queryNorm.stream(), Stream.of(norm)); }

    @Override public Stream<Parameter> others() { return Stream.empty(); }
}
