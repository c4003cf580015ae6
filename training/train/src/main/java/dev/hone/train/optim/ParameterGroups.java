package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.autograd.Parameter;

/**
 * The parameters of an optimizer and their options.
 *
 * @param parameters frozen ones are ignored
 * @param rates factor for the learning rate of a parameter
 * @param inner whether a parameter is inside a layer, not in embeddings or heads
 * @param memory for the optimizer state
 * @param shards assigns parameters to ranks
 */
public record ParameterGroups(List<Parameter> parameters, ToDoubleFunction<Parameter> rates, Predicate<Parameter> inner,
        OptimizerMemory memory, Shards shards) {
    public ParameterGroups { parameters = List.copyOf(parameters); }

    /** Parameters with equal learning rates, treated as parts of a layer, with state on their device. */
    public static ParameterGroups of(List<Parameter> parameters) {
        return new ParameterGroups(parameters, parameter -> 1, parameter -> true, OptimizerMemory.RESIDENT,
                Shards.NONE);
    }
}
