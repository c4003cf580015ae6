package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.TensorInfo;

/** Stored tensors, some of which are replaced with others that are computed from them when they are read. */
public final class DerivedTensors implements StoredTensors {
    private final StoredTensors stored;
    private final Set<String> names;
    private final Map<String, Derived> derived = new HashMap<>();

    /**
     * A computed tensor.
     *
     * @param sources the stored tensors that it replaces
     * @param values computes it in the open scope
     * @param codes reads it as a quantised matrix, which the caller owns; empty if it is stored as numbers
     */
    public record Derived(DType dtype, long[] shape, List<String> sources, Supplier<Tensor> values,
            Function<Device, Optional<QuantisedMatrix>> codes) {
        public Derived(DType dtype, long[] shape, List<String> sources, Supplier<Tensor> values) {
            this(dtype, shape, sources, values, device -> Optional.empty());
        }
    }

    /** Closing this object closes {@code stored}. */
    public DerivedTensors(StoredTensors stored) {
        this.stored = stored;
        this.names = new LinkedHashSet<>(stored.names());
    }

    public void put(String name, Derived tensor) {
        tensor.sources.stream().filter(source -> !derived.containsKey(source)).forEach(names::remove);
        names.add(name);
        derived.put(name, tensor);
    }

    /** Leaves out a stored tensor. */
    public void hide(String name) { names.remove(name); }

    @Override public Collection<String> names() { return names; }

    @Override public boolean contains(String name) { return names.contains(name); }

    @Override public TensorInfo info(String name) {
        Derived tensor = derived.get(name);
        return tensor == null ? stored.info(name) : new TensorInfo(name, tensor.dtype, tensor.shape, 0, 0);
    }

    @Override public Tensor read(String name) {
        Derived tensor = derived.get(name);
        return tensor == null ? stored.read(name) : Scope.tidy(tensor.values);
    }

    @Override public Optional<QuantisedMatrix> blocks(String name, Device device) {
        Derived tensor = derived.get(name);
        try (Scope scope = Scope.open()) {
            return tensor == null ? stored.blocks(name, device) : tensor.codes.apply(device);
        }
    }

    @Override public void giveBack(String name) {
        Derived tensor = derived.get(name);
        (tensor == null ? List.of(name) : tensor.sources).forEach(stored::giveBack);
    }

    @Override public void close() { stored.close(); }
}
