package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.recurrent.GatedRecurrence;

/**
 * The decay of each head of a {@link GatedRecurrence}: log α = −exp(A)·Δ, with the time step Δ = softplus(t + bias).
 *
 * @param logRate A, [H]
 * @param stepBias [H]
 */
record Decay(Parameter logRate, Parameter stepBias) {
    /** New heads get rates from 1 to 16 and time steps from 0.001 to 0.1, as in Mamba-2. */
    static Decay make(ParameterSource source, String prefix, int heads) {
        double last = Math.max(1, heads - 1);
        return new Decay(source.make(prefix + "A_log", Start.each(head -> Math.log(1 + 15 * head / last)), heads),
                source.make(prefix + "dt_bias",
                        Start.each(head -> Math.log(Math.expm1(0.001 * Math.pow(100, head / last)))), heads));
    }

    /** Δ from t [T, H], in float32 or wider. */
    static Tensor steps(Tensor projected, Tensor stepBias) {
        return projected.to(projected.dtype().wide()).add(stepBias).neg().logSigmoid().neg();
    }

    /** log α from Δ. */
    static Tensor logDecays(Tensor steps, Tensor logRate) {
        return steps.mul(logRate.to(steps.dtype()).exp().neg());
    }

    List<Parameter> parameters() { return List.of(logRate, stepBias); }
}
