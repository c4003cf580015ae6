package dev.hone.model.layer;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.fused.FusedOps;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.Kernels;

/**
 * A normalisation with weights [D].
 *
 * @param rms true for root-mean-square norm, false for layer norm
 * @param constant is added to the weights
 * @param streams the number of adjacent blocks in a row that an RMSNorm normalises separately
 */
public record NormLayer(ModuleWeight weight, Optional<ModuleWeight> bias, boolean rms, double constant,
        double epsilon, int streams) {
    public Tensor apply(Tape tape, Tensor x) {
        if (streams > 1) {
            return Ops.recomputed(tape, List.of(x), List.of(weight.now()), given -> {
                Tensor rows = given.getFirst();
                Tensor normed = RowOps.rms(rows.reshape(rows.size(0), streams, -1), epsilon).view(rows.shape());
                return normed.mul(given.getLast().to(normed.dtype()).add(constant)).to(rows.dtype());
            });
        }
        return rms
                ? Ops.rmsNorm(tape, x, weight.now(), constant, epsilon)
                : Ops.layerNorm(tape, x, weight.now(), bias.map(ModuleWeight::now), epsilon);
    }

    /** Normalises each query head and key head of qkv in one op; empty if the device has none for these heads. */
    public static Optional<Tensor> fusedHeads(Tape tape, Tensor qkv, AttentionShape shape, NormLayer queries,
            NormLayer keys) {
        if (!queries.rms) { return Optional.empty(); }
        List<Parameter> weights = List.of(queries.weight.now(), keys.weight.now());
        boolean trainable = weights.stream().anyMatch(Parameter::trainable);
        Optional<Kernels.Result> fused = Kernels.of(qkv.device()).fusedHeadNorms(qkv, shape,
                new FusedOps.HeadNorms(weights.getFirst().value(), weights.getLast().value(), queries.constant,
                        queries.epsilon, trainable));
        if (fused.isEmpty() || !trainable && !tape.requiresGrad(qkv)) { return fused.map(Kernels.Result::value); }
        return Optional.of(tape.record(fused.get().value(), gradient -> {
            List<Tensor> by = fused.get().gradient().apply(gradient);
            for (int i = 0; i < weights.size(); i++) {
                if (weights.get(i).trainable()) { weights.get(i).accumulate(by.get(1 + i)); }
            }
            tape.addGradient(qkv, by.getFirst());
        }));
    }

    Stream<ModuleWeight> helds() { return Stream.concat(Stream.of(weight), bias.stream()); }

    public Stream<Parameter> parameters() { return helds().flatMap(ModuleWeight::parameters); }

    public static NormLayer make(ParameterSource source, String name, long width, ModelSpec.Norm norm) {
        return make(source, name, width, norm, 1);
    }

    /** A norm of the residual stream, or of each if there are several. */
    public static NormLayer ofStreams(ParameterSource source, String name, ModelSpec spec) {
        int streams = spec.streams().map(ModelSpec.Streams::count).orElse(1);
        return make(source, name, (long) streams * spec.size().hidden(), spec.norm(), streams);
    }

    private static NormLayer make(ParameterSource source, String name, long width, ModelSpec.Norm norm, int streams) {
        return new NormLayer(make(source, name + ".weight", width, 1 - norm.constant()),
                norm.bias() ? Optional.of(make(source, name + ".bias", width, 0)) : Optional.empty(), norm.rms(),
                norm.constant(), norm.epsilon(), streams);
    }

    private static ModuleWeight make(ParameterSource source, String name, long width, double start) {
        return new ModuleWeight(source.make(List.of(new ParameterSource.Part(name, width)), Start.constant(start)));
    }
}
