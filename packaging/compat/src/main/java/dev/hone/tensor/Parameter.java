package dev.hone.tensor;

import module java.base;

/** @deprecated Use {@link dev.hone.tensor.autograd.Parameter}. */
@Deprecated
public record Parameter(dev.hone.tensor.autograd.Parameter current) {
    public static List<Parameter> of(List<dev.hone.tensor.autograd.Parameter> parameters) {
        return parameters.stream().map(Parameter::new).toList();
    }

    public String name() { return current.name(); }

    public Tensor value() { return current.value(); }

    public void clearGradient() { current.clearGradient(); }
}
