package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.model.recurrent.StateMixer;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * A layer of a {@link MixedStack}, as its {@link LayerSpec} describes it. It has attention or a state mixer or neither.
 *
 * @param scalar [1], multiplies the output; it gets no gradient
 */
record MixedLayer(ModelSpec spec, ResidualNorms mixerNorms, Optional<AttentionMixer> attention,
        Optional<StateMixer> stateMixer, ResidualNorms feedForwardNorms, Optional<Mlp> mlp,
        Optional<LayerInputs.Gate> inputGate, Optional<Parameter> scalar) implements Layer {
    static MixedLayer make(int index, ModelSpec spec, ModelSpec.Architecture.Mixed mixed, TensorNames.Layer names,
            ParameterSource source) {
        LayerSpec layer = mixed.layers().get(index);
        String prefix = names.prefix().formatted(index);
        Start start = Start.normal(spec.initialDeviation());
        boolean feeds = layer.width() > 0
                || spec.feedForward().experts().filter(experts -> experts.layers().get(index)).isPresent();
        LayerSpec.Mixer mixer = layer.mixer().orElse(null);
        return new MixedLayer(spec,
                mixer == null ? ResidualNorms.NONE : ResidualNorms.make(source, prefix, names.attention(), spec),
                mixer instanceof LayerSpec.SelfAttention own
                        ? Optional.of(AttentionMixer.make(source, names, index, spec, own))
                        : Optional.empty(),
                mixer instanceof LayerSpec.StateMixer own
                        ? Optional.of(StateMixer.make(source, prefix + names.stateMixer(), spec, own))
                        : Optional.empty(),
                feeds ? ResidualNorms.make(source, prefix, names.feedForward(), spec) : ResidualNorms.NONE,
                feeds
                        ? Optional.of(new Mlp.Making(source, prefix, spec, false, start, start).mlp(names.inner(),
                                index, layer.width()))
                        : Optional.empty(),
                mixed.inputs().map(inputs -> LayerInputs.Gate.make(source, prefix, spec, inputs.size())),
                mixed.scaled()
                        ? Optional.of(source.make(prefix + "layer_scalar", Start.constant(1), 1))
                        : Optional.empty());
    }

    /**
     * [T, D] → [T, D].
     *
     * @param mixer runs this layer's attention or state mixer
     * @param input the layer's part of the {@link LayerInputs}
     */
    Tensor forward(Tape tape, Tensor x, UnaryOperator<Tensor> mixer, Optional<Tensor> input, ForwardOptions options) {
        Tensor rows = x;
        if (attention.isPresent() || stateMixer.isPresent()) {
            rows = mixerNorms.add(tape, rows, mixer.apply(mixerNorms.input(tape, rows)), spec);
        }
        if (mlp.isPresent()) {
            Tape.Piece inner = (on, own) -> mlp.get().apply(on, feedForwardNorms.input(on, own), options.routerLoss());
            Tensor change = options.recomputedInner() ? tape.checkpoint(rows, inner) : inner.run(tape, rows);
            rows = feedForwardNorms.add(tape, rows, change, spec);
        }
        if (inputGate.isPresent()) { rows = inputGate.get().apply(tape, rows, input.orElseThrow()); }
        return scalar.isPresent() ? RowOps.scale(tape, rows, scalar.get().value()) : rows;
    }

    @Override public Stream<Linear> linears() {
        return Stream.of(attention.stream().flatMap(AttentionMixer::linears),
                stateMixer.stream().flatMap(StateMixer::linears), mlp.stream().flatMap(Mlp::linears),
                inputGate.stream().flatMap(own -> Stream.of(own.gate(), own.out()))).flatMap(stream -> stream);
    }

    @Override public Stream<Linear> routers() { return mlp.stream().flatMap(Mlp::routers); }

    @Override public Stream<NormLayer> norms() {
        return Stream.of(mixerNorms.all(), attention.stream().flatMap(AttentionMixer::norms),
                stateMixer.stream().flatMap(StateMixer::norms), feedForwardNorms.all(),
                mlp.stream().flatMap(Mlp::norms), inputGate.stream().map(LayerInputs.Gate::norm))
                .flatMap(stream -> stream);
    }

    /** The parameters that get a gradient, other than projections and norms. */
    private Stream<Parameter> learned() {
        return Stream.of(attention.stream().flatMap(own -> own.sinks().stream()),
                stateMixer.stream().flatMap(StateMixer::others), mlp.stream().flatMap(Mlp::learned))
                .flatMap(stream -> stream);
    }

    @Override public Stream<Parameter> parameters() {
        return Stream.of(norms().flatMap(NormLayer::parameters), learned(), linears().flatMap(Linear::parameters),
                mlp.stream().flatMap(Mlp::others), scalar.stream()).flatMap(stream -> stream);
    }

    @Override public Stream<Parameter> current() { return Stream.concat(Layer.super.current(), learned()); }
}
