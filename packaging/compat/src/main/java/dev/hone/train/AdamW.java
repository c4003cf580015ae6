package dev.hone.train;

import module java.base;
import dev.hone.tensor.Parameter;
import dev.hone.train.optim.Optimizer;

/** @deprecated Use {@link Optimizer} with {@link dev.hone.train.optim.AdamW}. */
@Deprecated
public final class AdamW implements AutoCloseable {
    private final Optimizer optimizer;

    public record Options(double beta1, double beta2, double epsilon, double weightDecay) {}

    public AdamW(List<Parameter> parameters, Options options) {
        optimizer = new Optimizer(parameters.stream().map(Parameter::current).toList(), new dev.hone.train.optim.AdamW(
                options.beta1, options.beta2, options.epsilon, options.weightDecay));
    }

    public void step(double learningRate, double gradientScale) { optimizer.step(learningRate, gradientScale); }

    @Override public void close() { optimizer.close(); }
}
