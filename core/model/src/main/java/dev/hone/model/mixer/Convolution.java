package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.recurrent.CausalConvolution;

/**
 * The parameters of a {@link CausalConvolution}.
 *
 * @param weight [C, 1, W]
 * @param dilation the distance between the rows that it reads
 */
record Convolution(State window, Parameter weight, Optional<Parameter> bias, int dilation) {
    static Convolution make(ParameterSource source, String name, long channels, int taps, boolean bias) {
        return new Convolution(new State(State.Kind.WINDOW, taps - 1L, channels),
                source.make(name + ".weight", Start.uniform(1 / Math.sqrt(taps)), channels, 1, taps),
                bias ? Optional.of(source.make(name + ".bias", Start.constant(0), channels)) : Optional.empty(), 1);
    }

    static Convolution dilated(ParameterSource source, String name, long channels, int taps, int dilation) {
        return new Convolution(new State(State.Kind.WINDOW, (taps - 1L) * dilation, channels),
                source.make(name + ".weight", Start.constant(0), channels, 1, taps), Optional.empty(), dilation);
    }

    /** The weight with zeros for the rows between its taps. */
    private Tensor everyTap() {
        Tensor stored = weight.value();
        if (dilation == 1) { return stored; }
        Tensor all = Tensors.zeros(stored.dtype(), stored.device(), channels(), 1, window.shape[0] + 1);
        all.indexCopyInPlace(2, taps(all), stored);
        return all;
    }

    private Tensor taps(Tensor all) { return Tensors.range(0, all.size(2), dilation, all.device()); }

    long channels() { return window.shape[1]; }

    /** [T, C] → [T, C]. */
    Tensor apply(Tape tape, Tensor x, History history) {
        Kernels.Result result = history.convolve(x, everyTap(), window);
        bias.ifPresent(shift -> result.value().addInPlace(shift.value()));
        if (!tape.requiresGrad(x) && parameters().noneMatch(Parameter::trainable)) { return result.value(); }
        return tape.record(result.value(), gradient -> {
            List<Tensor> by = result.gradient().apply(gradient);
            tape.addGradient(x, by.getFirst());
            if (weight.trainable()) {
                weight.accumulate(dilation == 1 ? by.getLast() : by.getLast().indexSelect(2, taps(by.getLast())));
            }
            bias.filter(Parameter::trainable).ifPresent(shift -> shift.accumulate(gradient.sum(0, false)));
        });
    }

    Stream<Parameter> parameters() { return Stream.concat(Stream.of(weight), bias.stream()); }
}
