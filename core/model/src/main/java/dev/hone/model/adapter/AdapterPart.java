package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * One part of an adapter. It changes one module, several modules that are computed as one product, or the start of
 * every sequence.
 */
interface AdapterPart extends AutoCloseable {
    /** Activates or deactivates this part in the model. */
    void turn(boolean on);

    /** The trainable parameters. */
    Stream<Parameter> parameters();

    /** The tensors that PEFT's file format contains. */
    default Stream<Stored> stored() { return each(parameters()); }

    /** The tensors for a checkpoint: the {@link #stored} ones and every parameter. */
    default Stream<Stored> kept() { return stored(); }

    /** One tensor for each named slice of the parameters. */
    static Stream<Stored> each(Stream<Parameter> parameters) {
        return parameters.flatMap(parameter -> parameter.slices().stream().map(slice -> {
            long[] shape = parameter.value().shape();
            shape[0] = slice.rows();
            return new Stored(slice.name(), shape, weights -> parameter.part(weights.apply(parameter), slice));
        }));
    }

    /** A tensor to save, computed from the values of the parameters. */
    record Stored(String name, long[] shape, Function<Function<Parameter, Tensor>, Tensor> value) {}

    @Override default void close() { parameters().forEach(Parameter::close); }

    /** A change to one of the model's tensors. It can be merged into that tensor. */
    interface Change extends AdapterPart {
        /** The changed tensor of the model. */
        ModuleWeight held();

        /**
         * The model's tensor with this change merged: same shape, in float32 or wider.
         *
         * @param weights returns the value of each parameter of the model and the adapter
         */
        Tensor merged(Function<Parameter, Tensor> weights);

        /** One of the matrices that a quantised projection joins, with this change merged. */
        default Tensor merged(int matrix, Function<Parameter, Tensor> weights) {
            Parameter.Slice slice = held().weight().slices().get(matrix);
            return merged(weights).narrow(0, slice.start(), slice.rows());
        }

        /**
         * Whether the change applies to both the embedding and the head of a model that shares one table between them.
         */
        default boolean ofBoth() { return false; }
    }

    /** A trainable copy of the table that embedding and head share. It replaces the table in both. */
    record SharedCopy(ModuleWeight held, ModuleWeight head, String headName, Parameter copy) implements Change {
        @Override public void turn(boolean on) {
            Optional<Parameter> other = on ? Optional.of(copy) : Optional.empty();
            held.replace(other);
            head.replace(other);
        }

        @Override public Stream<Parameter> parameters() { return Stream.of(copy); }

        /** PEFT stores the table under both names. */
        @Override public Stream<Stored> stored() {
            return Stream.concat(AdapterPart.each(parameters()),
                    Stream.of(new Stored(headName, copy.value().shape(), weights -> weights.apply(copy))));
        }

        @Override public Tensor merged(Function<Parameter, Tensor> weights) { return weights.apply(copy); }

        @Override public boolean ofBoth() { return true; }
    }

    /**
     * A trainable copy that replaces one of a module's tensors (PEFT's {@code modules_to_save}). The copy is dense even
     * if the module is quantised.
     */
    record Copy(ModuleWeight held, Parameter copy) implements Change {
        @Override public void turn(boolean on) { held.replace(on ? Optional.of(copy) : Optional.empty()); }

        @Override public Stream<Parameter> parameters() { return Stream.of(copy); }

        @Override public Tensor merged(Function<Parameter, Tensor> weights) { return weights.apply(copy); }
    }
}
