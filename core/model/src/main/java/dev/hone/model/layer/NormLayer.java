package dev.hone.model.layer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * A normalisation with weights [D].
 *
 * @param rms true for root-mean-square norm, false for layer norm
 * @param constant is added to the weights
 */
public record NormLayer(ModuleWeight weight, Optional<ModuleWeight> bias, boolean rms, double constant,
        double epsilon) {
    public Tensor apply(Tape tape, Tensor x) {
        return rms
                ? Ops.rmsNorm(tape, x, weight.now(), constant, epsilon)
                : Ops.layerNorm(tape, x, weight.now(), bias.map(ModuleWeight::now), epsilon);
    }

    Stream<ModuleWeight> helds() { return Stream.concat(Stream.of(weight), bias.stream()); }

    public Stream<Parameter> parameters() { return helds().flatMap(ModuleWeight::parameters); }

    public static NormLayer make(ParameterSource source, String name, long width, ModelSpec.Norm norm) {
        return new NormLayer(make(source, name + ".weight", width, 1 - norm.constant()),
                norm.bias() ? Optional.of(make(source, name + ".bias", width, 0)) : Optional.empty(), norm.rms(),
                norm.constant(), norm.epsilon());
    }

    private static ModuleWeight make(ParameterSource source, String name, long width, double start) {
        return new ModuleWeight(source.make(List.of(new ParameterSource.Part(name, width)), Start.constant(start)));
    }

    /** Norms of queries and keys. They normalise each head separately, with weights [K], or all heads as one row. */
    public record OfHeads(NormLayer queries, NormLayer keys) {
        public static Optional<OfHeads> make(ParameterSource source, List<String> names, ModelSpec spec) {
            ModelSpec.Attention attention = spec.attention();
            long size = attention.headSize();
            return switch (attention.headNorm()) {
                case NONE -> Optional.empty();
                case EACH -> Optional.of(make(source, names, size, size, spec.norm()));
                case ALL -> Optional.of(make(source, names, attention.heads() * size, attention.keyHeads() * size,
                        spec.norm()));
            };
        }

        private static OfHeads make(ParameterSource source, List<String> names, long queries, long keys,
                ModelSpec.Norm norm) {
            return new OfHeads(NormLayer.make(source, names.getFirst(), queries, norm),
                    NormLayer.make(source, names.getLast(), keys, norm));
        }

        /** Normalises the query and key columns of the joint projection, [T, (H + 2·Hkv)·K]. */
        public Tensor apply(Tape tape, Tensor qkv, ModelSpec.Attention spec) {
            Tape inner = tape.inner();
            long rows = qkv.size(0);
            long queryColumns = (long) spec.heads() * spec.headSize();
            long keyColumns = (long) spec.keyHeads() * spec.headSize();
            boolean each = spec.headNorm() == ModelSpec.HeadNorm.EACH;
            long querySize = each ? spec.headSize() : queryColumns;
            long keySize = each ? spec.headSize() : keyColumns;
            Tensor queryIn = inner.track(qkv.narrow(1, 0, queryColumns).reshape(-1, querySize));
            Tensor keyIn = inner.track(qkv.narrow(1, queryColumns, keyColumns).reshape(-1, keySize));
            Tensor queryOut = queries.apply(inner, queryIn);
            Tensor keyOut = keys.apply(inner, keyIn);
            Tensor joined = qkv.copy();
            joined.narrow(1, 0, queryColumns).copyFrom(queryOut.view(rows, queryColumns));
            joined.narrow(1, queryColumns, keyColumns).copyFrom(keyOut.view(rows, keyColumns));
            return tape.record(joined, gradient -> {
                Tensor whole = gradient.copy();
                inner.addGradient(keyOut,
                        gradient.narrow(1, queryColumns, keyColumns).reshape(-1, keySize).copy());
                inner.backward(queryOut, gradient.narrow(1, 0, queryColumns).reshape(-1, querySize));
                whole.narrow(1, 0, queryColumns).copyFrom(inner.gradient(queryIn).view(rows, queryColumns));
                whole.narrow(1, queryColumns, keyColumns).copyFrom(inner.gradient(keyIn).view(rows, keyColumns));
                tape.addGradient(qkv, whole);
            });
        }

        public Stream<NormLayer> norms() { return Stream.of(queries, keys); }
    }
}
