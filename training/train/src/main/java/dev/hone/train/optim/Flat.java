package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;

/** The trainable parameters as one vector of K elements. */
public final class Flat {
    private final List<Parameter> parameters;

    public Flat(List<Parameter> parameters) { this.parameters = List.copyOf(parameters); }

    private List<Parameter> trained() { return parameters.stream().filter(Parameter::trainable).toList(); }

    /** [K] a copy of the values. */
    public Tensor values() {
        return Tensors.cat(trained().stream().map(parameter -> parameter.value().reshape(-1)).toList(), 0);
    }

    /** [K] a copy of the gradients; 0 for parameters without a gradient. */
    public Tensor gradient() {
        return Tensors.cat(trained().stream().map(
                parameter -> parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value())).reshape(-1))
                .toList(), 0);
    }

    /** @param values [K] new values */
    public void set(Tensor values) {
        long from = 0;
        for (Parameter parameter : trained()) {
            long count = parameter.value().count();
            parameter.value().copyFrom(values.narrow(0, from, count).reshape(parameter.value().shape()));
            from += count;
        }
    }

    public void clear() { parameters.forEach(Parameter::clearGradient); }
}
