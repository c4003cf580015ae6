package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.autograd.Parameter;

/** Frees the weights of a model, except for those that it has borrowed from another model. */
public final class WeightOwner implements AutoCloseable {
    private final ModuleTree modules;
    private final Supplier<List<QuantisedWeight>> quantised;
    private Set<Object> borrowed = Set.of();

    public WeightOwner(ModuleTree modules, Supplier<List<QuantisedWeight>> quantised) {
        this.modules = modules;
        this.quantised = quantised;
    }

    private Set<Object> all() {
        return Stream.concat(modules.own().stream(), quantised.get().stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Leaves the weights that both models use to the other one. */
    public void borrow(WeightOwner other) {
        borrowed = all();
        borrowed.retainAll(other.all());
    }

    /** Parameters and quantised matrices. */
    public Set<Object> borrowed() { return borrowed; }

    @Override public void close() {
        modules.active().ifPresent(ModuleTree.ActiveAdapter::close);
        modules.own().stream().filter(parameter -> !borrowed.contains(parameter)).forEach(Parameter::close);
        quantised.get().stream().filter(weight -> !borrowed.contains(weight)).forEach(QuantisedWeight::close);
    }
}
