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
}
