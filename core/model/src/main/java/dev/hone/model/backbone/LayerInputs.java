package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Embedding;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/**
 * The inputs that each layer of Gemma 4 gets besides the hidden states: a second embedding of the token, plus a
 * projection of the first one.
 *
 * @param table [V, L·P]
 */
record LayerInputs(int size, Embedding table, Linear projection, NormLayer norm) {
    static Optional<LayerInputs> make(ParameterSource source, ModelSpec spec, String root) {
        if (spec.layerInputs().isEmpty()) { return Optional.empty(); }
        ModelSpec.LayerInputs inputs = spec.layerInputs().get();
        long width = (long) spec.size().layers() * inputs.size();
        Start start = Start.normal(spec.initialDeviation());
        return Optional.of(new LayerInputs(inputs.size(),
                new Embedding(source.make(root + TensorNames.LAYER_INPUTS, start, inputs.vocabulary(), width)),
                Linear.make(source::make,
                        Linear.Shape.of(root + "per_layer_model_projection", width, spec.size().hidden(), false),
                        start),
                NormLayer.make(source, root + "per_layer_projection_norm", inputs.size(), spec.norm())));
    }

    /**
     * Appends the inputs of all layers to the embedded tokens, [T, D] → [T, D + L·P].
     *
     * @param padding the id that image tokens have; its row does not train, as in transformers
     */
    Tensor append(Tape tape, Tensor embedded, Tensor ids, int padding) {
        Tensor projected = Ops.scale(tape, projection.apply(tape, embedded), 1 / Math.sqrt(embedded.size(1)));
        Tensor rows = table.rows(tape, ids);
        Tensor trained = tape.record(rows.copy(), rows,
                gradient -> tape.addGradient(rows, gradient.maskedFill(ids.eq(padding).unsqueeze(1), 0)));
        Tensor sum = tape.add(Ops.scale(tape, RowOps.normalise(tape, norm, projected, size), Math.sqrt(0.5)),
                Ops.scale(tape, trained, Math.sqrt(size / 2.0)));
        return RowOps.join(tape, List.of(embedded, sum));
    }

    /** The end of a layer, which adds the layer's input to the hidden states through a gate. */
    record Gate(Linear gate, Activation activation, Linear out, NormLayer norm) {
        static Gate make(ParameterSource source, String prefix, ModelSpec spec, int size) {
            long hidden = spec.size().hidden();
            Start start = Start.normal(spec.initialDeviation());
            return new Gate(
                    Linear.make(source, Linear.Shape.of(prefix + "per_layer_input_gate", size, hidden, false), start),
                    spec.feedForward().activation(),
                    Linear.make(source, Linear.Shape.of(prefix + "per_layer_projection", hidden, size, false), start),
                    NormLayer.make(source, prefix + "post_per_layer_input_norm", hidden, spec.norm()));
        }

        Gate part(TensorParallel split) { return new Gate(split.whole(gate), activation, split.whole(out), norm); }

        /** @param input [T, P] */
        Tensor apply(Tape tape, Tensor x, Tensor input) {
            Tensor gated = RowOps.multiply(tape, activation.apply(tape, gate.apply(tape, x)), input);
            return tape.add(x, norm.apply(tape, out.apply(tape, gated)));
        }
    }
}
