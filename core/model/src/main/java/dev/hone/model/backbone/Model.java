package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import tools.jackson.databind.node.ObjectNode;

/**
 * A model that can be trained and saved: a decoder with its language-model head, a reward model, an actor with its
 * critics, or a policy with token values.
 */
public interface Model extends AutoCloseable {
    /** A model and the name of the folder that it is saved in. */
    record Part(String name, Model model) {}

    /** The models to save. The first one is the main result of the run. */
    default List<Part> parts() { return List.of(new Part("model", this)); }

    /** The projections, tables and norms by name. */
    ModuleTree modules();

    /** The part of the model that turns tokens into hidden states. */
    Backbone backbone();

    /** All parameters in the order of the forward pass, each once, followed by the active adapter's. */
    List<Parameter> parameters();

    /**
     * The parameters that train. With an active adapter, these are the adapter's, because the model's own are frozen.
     */
    default List<Parameter> trainableParameters() {
        return parameters().stream().filter(Parameter::trainable).toList();
    }

    default Optional<ModuleTree.ActiveAdapter> adapter() { return modules().active(); }

    /** The frozen quantised matrices. */
    default List<QuantisedWeight> quantised() { return backbone().quantised(); }

    /** The type of the computations in forward and backward. */
    default DType dtype() { return backbone().dtype(); }

    /** The number of trainable values. */
    default long parameterCount() {
        return trainableParameters().stream().mapToLong(parameter -> parameter.value().count()).sum();
    }

    /** Frozen parameters that belong in checkpoints. */
    default List<Parameter> followers() { return List.of(); }

    /** The parameters that the heads currently use. An active adapter may have replaced them with copies. */
    List<Parameter> heads();

    /** The number of heads with a score for each token of the vocabulary. */
    default int vocabularyHeads() { return 1; }

    /** The number of layers that tokens pass through in addition to the layers of the {@linkplain #parts parts}. */
    default int extraLayers() { return 0; }

    /** Writes additional files to the folder of the first of the {@link #parts}. */
    default void saveExtraFiles(Path folder, Function<Parameter, Tensor> weights) {}

    /** The configuration to save with the weights. */
    ObjectNode savedConfig();

    @Override void close();
}
