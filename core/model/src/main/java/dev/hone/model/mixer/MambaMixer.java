package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.GatedRecurrence;

/**
 * Mamba-2 (arXiv 2405.21060). In the terms of {@link GatedRecurrence}, C is the query, B the key, and Δ the rate.
 *
 * @param in projects to the gate, the inputs with B and C, and the time steps
 * @param skip D, [H], multiplies the input of each head that passes the state by
 * @param norm the weights of the norm on each group
 */
record MambaMixer(LayerSpec.Mamba spec, State matrices, double epsilon, Linear in, Convolution convolution, Decay decay,
        Parameter skip,
        Parameter norm, Linear out) implements Mixer {
    static MambaMixer make(ParameterSource source, String prefix, ModelSpec model, LayerSpec.Mamba spec) {
        long hidden = model.size().hidden();
        long inner = (long) spec.heads() * spec.headSize();
        long channels = inner + 2L * spec.groups() * spec.stateSize();
        Start start = Start.normal(model.initialDeviation());
        return new MambaMixer(spec, new State(State.Kind.CHUNKED, recurrence(spec).state()), model.norm().epsilon(),
                Linear.make(source,
                        Linear.Shape.of(prefix + "in_proj", inner + channels + spec.heads(), hidden, spec.bias()),
                        start),
                Convolution.make(source, prefix + "conv1d", channels, spec.taps(), spec.convolutionBias()),
                Decay.make(source, prefix, spec.heads()), source.make(prefix + "D", Start.constant(1), spec.heads()),
                source.make(prefix + "norm.weight", Start.constant(1), inner),
                Linear.make(source, Linear.Shape.of(prefix + "out_proj", hidden, inner, spec.bias()), start));
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        History history = context.history();
        List<Tensor> parts = RowOps.split(tape, in.apply(tape, x), inner(), channels(), spec.heads());
        Tensor mixed = Activation.SILU.apply(tape, convolution.apply(tape, parts.get(1), history));
        Tensor read = Ops.recomputed(tape, List.of(mixed, parts.get(2)),
                List.of(decay.logRate(), decay.stepBias(), skip), given -> read(given, history));
        Tensor gated = RowOps.multiply(tape, read, Activation.SILU.apply(tape, parts.get(0)));
        return Ops.recomputed(tape, List.of(gated), List.of(norm),
                given -> normed(given.getFirst(), given.getLast()));
    }

    private long inner() { return (long) spec.heads() * spec.headSize(); }

    /** @param given the convolved rows, the time steps, the parameters of the decay, and D */
    private Tensor read(List<Tensor> given, History history) {
        DType dtype = given.getFirst().dtype();
        Tensor mixed = given.getFirst().to(dtype.wide());
        long rows = mixed.size(0);
        long keys = (long) spec.groups() * spec.stateSize();
        Tensor values = mixed.narrow(1, 0, inner()).view(rows, spec.heads(), spec.headSize());
        Tensor steps = Decay.steps(given.get(1), given.get(3)).clamp(spec.leastStep(), spec.mostStep());
        GatedRecurrence.Inputs inputs = new GatedRecurrence.Inputs(
                mixed.narrow(1, inner() + keys, keys).view(rows, spec.groups(), spec.stateSize()),
                mixed.narrow(1, inner(), keys).view(rows, spec.groups(), spec.stateSize()), values,
                Decay.logDecays(steps, given.get(2)), steps);
        return history.recur(recurrence(spec), inputs, matrices).add(values.mul(given.get(4).unsqueeze(1)))
                .reshape(rows, inner()).to(dtype);
    }

    private Tensor normed(Tensor x, Tensor weight) {
        return RowOps.rms(x.view(x.size(0), spec.groups(), -1), epsilon).view(x.shape()).mul(weight).to(x.dtype());
    }

    private long channels() { return convolution.channels(); }

    private static GatedRecurrence recurrence(LayerSpec.Mamba spec) {
        return new GatedRecurrence(spec.groups(), spec.heads(), spec.stateSize(), spec.headSize(), false);
    }

    @Override public Stream<State> states() { return Stream.of(convolution.window(), matrices); }

    @Override public Cost cost() {
        return Cost.ofRecurrence(spec.groups(), spec.heads(), spec.stateSize(), spec.headSize(), spec.taps());
    }

    @Override public Stream<Linear> linears() { return Stream.of(in, out); }

    @Override public Stream<Parameter> others() {
        return Stream.concat(convolution.parameters(), Stream.of(decay.logRate(), decay.stepBias(), skip, norm));
    }
}
