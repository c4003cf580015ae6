package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.ModelSpec.Memory;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.TokenPrefix;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.autograd.Parameter;

/** The parameters of a {@link StateSpec}: [H, K, K] for each layer, from keys to values. */
record InitialStates(Decoder decoder, List<Parameter> states) implements AdapterPart, TokenPrefix.States {
    /** @throws ModelException if the model has no states of this shape */
    static InitialStates make(Backbone model, AdapterBuilder builder) {
        ModelSpec spec = model.spec();
        if (!(model instanceof Decoder decoder && spec.architecture() instanceof Recurrent recurrent)
                || recurrent.memory() == Memory.AVERAGES) {
            throw new ModelException("state tuning learns the matrix states of RWKV 5, 6 and 7, which a "
                    + model.config().modelType() + " model does not have: expected train_mode prompt_tuning or lora");
        }
        long size = spec.attention().headSize();
        return new InitialStates(decoder, IntStream.range(0, spec.size().layers()).mapToObj(
                layer -> builder.makeWide("initial_states." + layer, Start.constant(0), model.width() / size, size,
                        size))
                .toList());
    }

    @Override public void turn(boolean on) { decoder.virtual(on ? Optional.of(this) : Optional.empty()); }

    @Override public Stream<Parameter> parameters() { return states.stream(); }
}
