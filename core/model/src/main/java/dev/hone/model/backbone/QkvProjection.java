package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/** Projects rows to the queries, keys and values of attention. */
sealed interface QkvProjection {
    /** [T, D] → [T, (H + 2·Hkv)·K]. */
    Tensor apply(Tape tape, Tensor x);

    /** Removes padding columns from the attention output, [T, H·K] → [T, H·V]. */
    default Tensor values(Tape tape, Tensor heads) { return heads; }

    Stream<Linear> linears();

    Stream<NormLayer> norms();

    static QkvProjection make(ParameterSource source, String prefix, TensorNames names, ModelSpec spec, Start start) {
        ModelSpec.Attention attention = spec.attention();
        List<String> projections = names.layer().projections().stream().map(prefix::concat).toList();
        List<String> norms = names.layer().headNorms().stream().map(prefix::concat).toList();
        long hidden = spec.size().hidden();
        if (attention.latent().isPresent()) {
            return Latent.make(source, projections, norms, spec, attention.latent().get(), start);
        }
        long queries = (long) attention.heads() * attention.headSize();
        long keys = (long) attention.keyHeads() * attention.headSize();
        List<Long> outputs = projections.size() == 1 ? List.of(queries + 2 * keys) : List.of(queries, keys, keys);
        return new Joint(
                Linear.make(source, new Shape(projections, outputs, hidden, attention.bias(), names.inOut()), start),
                NormLayer.OfHeads.make(source, norms, spec), attention);
    }

    /** One joint projection for queries, keys and values. */
    record Joint(Linear projection, Optional<NormLayer.OfHeads> headNorms,
            ModelSpec.Attention spec) implements QkvProjection {
        @Override public Tensor apply(Tape tape, Tensor x) {
            Tensor qkv = projection.apply(tape, x);
            return headNorms.map(norms -> norms.apply(tape, qkv, spec)).orElse(qkv);
        }

        /** The projection for this rank's heads. */
        Joint part(TensorParallel split, ModelSpec.Attention own) {
            long queries = (long) spec.heads() * spec.headSize();
            long keys = (long) spec.keyHeads() * spec.headSize();
            return new Joint(spec.interleaved()
                    ? split.columns(projection, spec.keyHeads(), queries + 2 * keys)
                    : split.columns(projection, spec.keyHeads(), queries, keys, keys), headNorms, own);
        }

        @Override public Stream<Linear> linears() { return Stream.of(projection); }

        @Override public Stream<NormLayer> norms() { return headNorms.stream().flatMap(NormLayer.OfHeads::norms); }
    }

    /**
     * Projections through low-rank rows ({@link ModelSpec.Latent}). In each head, the columns with rotary positions
     * come first.
     *
     * @param queries one direct projection, or two: to a low-rank row, which is then normalised, and from it to the
     *     queries
     */
    record Latent(ModelSpec.Attention attention, ModelSpec.Latent spec, List<Linear> queries,
            Optional<NormLayer> queryNorm, Linear into, NormLayer norm, Linear outOf) implements QkvProjection {
        static Latent make(ParameterSource source, List<String> names, List<String> norms, ModelSpec spec,
                ModelSpec.Latent latent, Start start) {
            ModelSpec.Attention attention = spec.attention();
            long hidden = spec.size().hidden();
            long heads = attention.heads();
            long columns = heads * attention.headSize();
            boolean bias = attention.bias();
            // in transformers, rms_norm_eps does not apply to these norms
            ModelSpec.Norm norm = new ModelSpec.Norm(true, false, 1e-6, 0, true);
            List<Linear> queries = new ArrayList<>();
            boolean direct = latent.queryRank() == 0;
            queries.add(Linear.make(source,
                    Shape.of(names.get(0), direct ? columns : latent.queryRank(), hidden, !direct && bias), start));
            if (!direct) {
                queries.add(Linear.make(source, Shape.of(names.get(1), columns, latent.queryRank(), false), start));
            }
            return new Latent(attention, latent, List.copyOf(queries),
                    direct
                            ? Optional.empty()
                            : Optional.of(NormLayer.make(source, norms.get(0), latent.queryRank(), norm)),
                    Linear.make(source, Shape.of(names.get(2), (long) latent.keyRank() + latent.turned(), hidden, bias),
                            start),
                    NormLayer.make(source, norms.get(1), latent.keyRank(), norm),
                    Linear.make(source,
                            Shape.of(names.get(3),
                                    heads * (attention.headSize() - latent.turned() + latent.value()), latent.keyRank(),
                                    false),
                            start));
        }

        @Override public Tensor apply(Tape tape, Tensor x) {
            Tensor short1 = queries.getFirst().apply(tape, x);
            Tensor query = queryNorm.map(each -> queries.getLast().apply(tape, each.apply(tape, short1)))
                    .orElse(short1);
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
            long plain = attention.headSize() - (long) spec.turned();
            Tensor queryHeads = query.reshape(rows, heads, attention.headSize());
            Tensor others = keysValues.reshape(rows, heads, plain + spec.value());
            Tensor values = others.narrow(2, plain, spec.value());
            Tensor filling = Tensors.zeros(values.dtype(), values.device(), rows, heads,
                    attention.headSize() - (long) spec.value());
            return Tensors.cat(List.of(
                    Tensors.cat(List.of(queryHeads.narrow(2, plain, spec.turned()), queryHeads.narrow(2, 0, plain)), 2),
                    Tensors.cat(List.of(turned.unsqueeze(1).expand(rows, heads, spec.turned()),
                            others.narrow(2, 0, plain)), 2),
                    Tensors.cat(List.of(values, filling), 2)), 1).reshape(rows, -1);
        }

        @Override public Tensor values(Tape tape, Tensor heads) {
            if (spec.value() == attention.headSize()) { return heads; }
            return Ops.composed(tape, List.of(heads),
                    given -> given.getFirst().reshape(heads.size(0), attention.heads(), attention.headSize())
                            .narrow(2, 0, spec.value()).reshape(heads.size(0), -1));
        }

        @Override public Stream<Linear> linears() { return Stream.concat(queries.stream(), Stream.of(into, outOf)); }

        @Override public Stream<NormLayer> norms() { return Stream.concat(queryNorm.stream(), Stream.of(norm)); }
    }
}
