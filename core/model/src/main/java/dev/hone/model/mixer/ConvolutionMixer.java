package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** The gated short convolution of LFM2: C ⊙ conv(B ⊙ u), where one projection computes B, C and u. */
record ConvolutionMixer(Linear in, Convolution convolution, Linear out) implements Mixer {
    static ConvolutionMixer make(ParameterSource source, String prefix, ModelSpec model,
            LayerSpec.GatedConvolution spec) {
        long hidden = model.size().hidden();
        Start start = Start.normal(model.initialDeviation());
        return new ConvolutionMixer(
                Linear.make(source, Linear.Shape.of(prefix + "in_proj", 3 * hidden, hidden, spec.bias()), start),
                Convolution.make(source, prefix + "conv", hidden, spec.taps(), spec.bias()),
                Linear.make(source, Linear.Shape.of(prefix + "out_proj", hidden, hidden, spec.bias()), start));
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        History history = context.history();
        List<Tensor> parts = RowOps.split(tape, in.apply(tape, x), channels(), channels(), channels());
        Tensor mixed = convolution.apply(tape, RowOps.multiply(tape, parts.get(0), parts.get(2)), history);
        return RowOps.multiply(tape, parts.get(1), mixed);
    }

    private long channels() { return convolution.channels(); }

    @Override public Stream<State> states() { return Stream.of(convolution.window()); }

    @Override
    public Cost cost() { return new Cost(9 * channels(), 6 * channels(), 4 * convolution.window().count()); }

    @Override public Stream<Linear> linears() { return Stream.of(in, out); }

    @Override public Stream<Parameter> others() { return convolution.parameters(); }
}
