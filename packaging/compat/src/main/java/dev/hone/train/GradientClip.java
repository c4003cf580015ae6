package dev.hone.train;

import module java.base;
import dev.hone.tensor.Parameter;

/** @deprecated Use {@link dev.hone.train.optim.GradientClip}. */
@Deprecated
public final class GradientClip {
    private GradientClip() {}

    public static double norm(Collection<Parameter> parameters) {
        return dev.hone.train.optim.GradientClip.norm(parameters.stream().map(Parameter::current).toList());
    }

    public static double factor(double norm, double maxNorm) {
        return dev.hone.train.optim.GradientClip.factor(norm, maxNorm);
    }
}
