package dev.hone.rollout.chat;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;

/** Copies the weights of a model folder into an open model. */
final class ReloadedWeights {
    private ReloadedWeights() {}

    /** Reads the whole folder into main memory first, so that a damaged file changes no weight. */
    static void copy(Path folder, Decoder model) {
        requireDense(model, "the open model");
        try (Decoder other = Decoder.load(folder, model.dtype(), Device.CPU); Scope scope = Scope.open()) {
            requireDense(other, "the model in " + folder);
            List<Parameter> current = model.modules().own();
            List<Parameter> read = other.modules().own();
            for (int i = 0; i < Math.max(current.size(), read.size()); i++) {
                if (!describe(read, i).equals(describe(current, i))) {
                    throw new ModelException(folder + " contains another model: found " + describe(read, i)
                            + ", expected " + describe(current, i) + ". Open the model that these weights belong to");
                }
            }
            for (int i = 0; i < current.size(); i++) { current.get(i).value().copyFrom(read.get(i).value()); }
        }
    }

    private static String describe(List<Parameter> all, int index) {
        return index < all.size()
                ? all.get(index).name() + " " + Arrays.toString(all.get(index).value().shape())
                : "no further tensor";
    }

    private static void requireDense(Decoder model, String name) {
        if (!model.quantised().isEmpty()) {
            throw new ModelException(name + " is quantised, but only dense weights can be reloaded: use a model"
                    + " without quantisation, or load an adapter");
        }
    }
}
