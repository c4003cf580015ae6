package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/** One weight of a module: the model's own tensor, dense or quantised, or a copy that an adapter trains instead. */
public final class ModuleWeight {
    private final WeightStorage weight;
    private final List<String> names;
    private Optional<Parameter> copy = Optional.empty();

    public ModuleWeight(WeightStorage weight) {
        this(weight, weight.slices().stream().map(Parameter.Slice::name).toList());
    }

    public ModuleWeight(Parameter parameter) { this(new WeightStorage.Dense(parameter)); }

    /** @param names the checkpoint names, for a tensor that this module shares with another one */
    public ModuleWeight(WeightStorage weight, List<String> names) {
        this.weight = weight;
        this.names = names;
    }

    /** The model's own weight, dense or quantised. */
    public WeightStorage weight() { return weight; }

    /** The model's own weight, for embeddings, norms, biases and heads, which are always dense. */
    public Parameter parameter() {
        if (weight instanceof WeightStorage.Dense(Parameter parameter)) { return parameter; }
        throw new IllegalStateException(names + " is quantised, so it is not a parameter");
    }

    /** The model's own weight if it is dense. */
    public Stream<Parameter> parameters() {
        return weight instanceof WeightStorage.Dense(Parameter parameter) ? Stream.of(parameter) : Stream.empty();
    }

    /** The model's own weight if it is quantised. */
    public Stream<QuantisedWeight> quantised() {
        return weight instanceof QuantisedWeight codes ? Stream.of(codes) : Stream.empty();
    }

    /** The tensors that store the model's own weight. */
    List<Tensor> tensors() {
        return Stream.concat(parameters().map(Parameter::value), quantised()
                .flatMap(codes -> codes.matrices().stream()).flatMap(codes -> codes.tensors().stream())).toList();
    }

    /** The dense weight that the module currently uses. For quantised weights, use {@link #codes}. */
    Parameter now() { return copy.orElseGet(this::parameter); }

    Stream<Parameter> current() { return copy.map(Stream::of).orElseGet(this::parameters); }

    Optional<QuantisedWeight> codes() {
        return copy.isEmpty() && weight instanceof QuantisedWeight codes ? Optional.of(codes) : Optional.empty();
    }

    /** The checkpoint name of each slice of the model's own weight. */
    public List<String> names() { return names; }

    public List<String> modules() { return names.stream().map(ModuleWeight::module).toList(); }

    /** A tensor's name without {@code .weight} or {@code .bias}. */
    public static String module(String name) { return name.substring(0, name.lastIndexOf('.')); }

    /** Replaces the weight with a copy, or restores it if {@code other} is empty. */
    public void replace(Optional<Parameter> other) { copy = other; }
}
