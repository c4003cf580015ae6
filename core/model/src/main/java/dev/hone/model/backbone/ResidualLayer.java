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
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.mixer.ChannelMix;
import dev.hone.model.mixer.Indexer;
import dev.hone.model.mixer.Mixer;
import dev.hone.model.mixer.NGramInput;
import dev.hone.model.mixer.State;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;

/**
 * A layer as its {@link LayerSpec} describes it: a mixer and a feed-forward, each with a residual connection.
 *
 * @param scalar [1], multiplies the output; it gets no gradient
 */
record ResidualLayer(int index, ModelSpec spec, Optional<NGramInput> nGrams, ResidualNorms mixerNorms,
        Optional<Mixer> mixer,
        ResidualNorms feedForwardNorms, Optional<Mlp> mlp, Optional<LayerInputs.Gate> inputGate,
        Optional<Parameter> scalar) implements Layer {
    /** What a pass gives to one layer. */
    @FunctionalInterface
    interface Context extends Mixer.Context {
        /** The layer's part of the {@link LayerInputs}. */
        default Tensor input() { throw new IllegalStateException("this pass has no inputs for each layer"); }

        /** Selects the rows whose results are needed. */
        default Tensor needed(Tensor rows) { return rows; }
    }

    /** Creates a layer. This method defines the names, shapes and initial values of its tensors. */
    static ResidualLayer make(int index, ModelSpec spec, TensorNames names, ParameterSource source) {
        LayerSpec layer = spec.layers().get(index);
        Mixer.Making making = new Mixer.Making(source, spec, names, index);
        String prefix = making.prefix();
        boolean feeds = layer.width() > 0 || spec.hasExperts(index);
        return new ResidualLayer(index, spec,
                spec.streams().flatMap(ModelSpec.Streams::nGrams).filter(all -> all.layers().contains(index))
                        .map(all -> new NGramInput(making, all)),
                layer.mixer().isEmpty()
                        ? ResidualNorms.NONE
                        : ResidualNorms.make(source, prefix, names.layer().attention(), spec),
                layer.mixer().map(making::mixer),
                feeds ? ResidualNorms.make(source, prefix, names.layer().feedForward(), spec) : ResidualNorms.NONE,
                feeds ? Optional.of(mlp(making, layer)) : Optional.empty(),
                spec.layerInputs().map(inputs -> LayerInputs.Gate.make(source, prefix, spec, inputs.size())),
                spec.architecture() instanceof ModelSpec.Architecture.Mixed mixed && mixed.scaled()
                        ? Optional.of(source.make(prefix + "layer_scalar", Start.constant(1), 1))
                        : Optional.empty());
    }

    private static Mlp mlp(Mixer.Making making, LayerSpec layer) {
        if (layer.mixer().orElse(null) instanceof ModelSpec.Architecture.Recurrent recurrent) {
            return new Mlp.Shifting(ChannelMix.make(making, recurrent.memory()));
        }
        return new Mlp.Making(making.source(), making.prefix(), making.spec(), making.names().inOut(), making.start(),
                making.back()).mlp(making.names().layer().inner(), making.index(), layer.width());
    }

    /** This rank's part of the layer. The sizes of the model must allow the split. */
    ResidualLayer part(TensorParallel split) {
        return new ResidualLayer(index, spec, nGrams, mixerNorms, mixer.map(whole -> whole.part(split)),
                feedForwardNorms,
                mlp.map(whole -> whole.part(split)), inputGate.map(whole -> whole.part(split)), scalar);
    }

    /** Prepares the input of {@link #forward}. The first layer copies the embedding into every stream. */
    Tensor enter(Tape tape, Tensor x, Tensor ids, Context context) {
        Tensor streams = index == 0 && spec.streams().isPresent()
                ? RowOps.join(tape, Collections.nCopies(spec.streams().get().count(), x))
                : x;
        return nGrams.isEmpty() ? streams : nGrams.get().apply(tape, streams, ids, context.history());
    }

    /** From [T, D] to the {@linkplain Context#needed needed} rows. */
    Tensor forward(Tape tape, Tensor x, Context context, ForwardOptions options) {
        return forward(tape, x, context, middle -> middle, options);
    }

    /** @param between runs between the mixer and the feed-forward if they are not parallel */
    Tensor forward(Tape tape, Tensor x, Context context, UnaryOperator<Tensor> between, ForwardOptions options) {
        boolean parallel = spec.feedForward().parallel();
        Tensor read = mixerNorms.input(tape, x);
        Tensor residual = context.needed(x);
        Tensor rows = residual;
        if (mixer.isPresent()) {
            Tensor mixed = context.needed(mixer.get().mix(tape, read, context));
            rows = between.apply(mixerNorms.add(tape, residual, mixer.get().out().apply(tape, mixed), spec));
        }
        if (mlp.isPresent()) {
            Tensor middle = rows;
            // a parallel feed-forward without an input norm reads the normalised input of the mixer
            Tensor input = !parallel
                    ? middle
                    : feedForwardNorms.ofInput().isPresent() ? residual : context.needed(read);
            Tape.Piece inner = (on, given) -> mlp.get().apply(on, feedForwardNorms.input(on, given), context,
                    options.routerLoss());
            Tensor change = options.recomputedInner() ? tape.checkpoint(input, inner) : inner.run(tape, input);
            rows = feedForwardNorms.add(tape, middle, change, spec);
            if (parallel) { tape.free(middle); }
        }
        if (inputGate.isPresent()) { rows = inputGate.get().apply(tape, rows, context.needed(context.input())); }
        return scalar.isPresent() ? RowOps.scale(tape, rows, scalar.get().value()) : rows;
    }

    /** Whether the feed-forward needs every row: for its state, or for the balance of its experts. */
    boolean needsAllRows(ForwardOptions options) {
        return mlp.stream().flatMap(Mlp::states).findAny().isPresent()
                || spec.hasExperts(index) && options.routerLoss().isPresent();
    }

    Stream<State> states() {
        return Stream.of(nGrams.stream().flatMap(NGramInput::states), mixer.stream().flatMap(Mixer::states),
                mlp.stream().flatMap(Mlp::states)).flatMap(stream -> stream);
    }

    boolean replays(DType dtype, Device device) {
        return mixer.map(Mixer::replays).orElse(true) && mlp.map(half -> half.replays(dtype, device)).orElse(true);
    }

    /** Counts the values that {@link #forward} saves on the tape. Backward does not read the other results. */
    @Override public TokenCost cost(boolean residualDropout) {
        long hidden = spec.size().hidden();
        long width = spec.layers().get(index).width();
        long inner = mlp.map(half -> half instanceof Mlp.Shifting ? 5 * hidden : hidden).orElse(0L);
        if (spec.hasExperts(index)) {
            ModelSpec.Experts experts = spec.feedForward().experts().orElseThrow();
            width += (long) experts.chosen() * experts.width() + experts.shared();
            inner += 2 * hidden * experts.chosen() + 2L * experts.count(); // each expert's rows and result; the scores
        }
        long active = (spec.feedForward().gated() ? 3 : 2) * width; // the inputs and the output of the activation
        // the input, its norm, and the sum in the middle unless the halves are parallel
        long rows = (spec.feedForward().parallel() ? 2 : 3) * hidden + (residualDropout ? 4 * hidden : 0);
        // the rows between layers carry half of the layers' inputs on average, split and joined
        rows += spec.layerInputs().map(inputs -> (spec.size().layers() + 4L) * inputs.size() + 5 * hidden).orElse(0L);
        if (!spec.norm().first()) { rows += 3 * hidden + width; } // plain ops save their inputs
        // each half saves several streams four times: their sum, two norms, and the gates
        rows += spec.streams().map(ModelSpec.Streams::count).orElse(0) * hidden * (nGrams.isPresent() ? 17 : 8);
        Mixer.Cost mixing = mixer.map(Mixer::cost).orElse(Mixer.Cost.NONE);
        return new TokenCost(1, spec.size().hidden(), mixer.flatMap(Mixer::heads).map(AttentionShape::heads).orElse(0),
                rows + mixing.saved() + inner + active, inner + active, Math.max(width, hidden),
                2 * hidden + Math.max(active, mixing.working()), mixing.state());
    }

    @Override public Stream<Linear> linears() {
        return Stream.of(mixer.stream().flatMap(Mixer::linears), mlp.stream().flatMap(Mlp::linears),
                mixerNorms.linears(), feedForwardNorms.linears(), nGrams.stream().flatMap(NGramInput::linears),
                inputGate.stream().flatMap(end -> Stream.of(end.gate(), end.out()))).flatMap(stream -> stream);
    }

    @Override public Stream<Linear> routers() {
        return Stream.concat(mixer.flatMap(Mixer::indexer).map(Indexer::projection).stream(),
                mlp.stream().flatMap(Mlp::routers));
    }

    @Override public Stream<NormLayer> norms() {
        return Stream.of(mixerNorms.all(), mixer.stream().flatMap(Mixer::norms), feedForwardNorms.all(),
                mlp.stream().flatMap(Mlp::norms), nGrams.stream().flatMap(NGramInput::norms),
                inputGate.stream().map(LayerInputs.Gate::norm))
                .flatMap(stream -> stream);
    }

    /** The parameters that get a gradient, other than projections and norms. */
    private Stream<Parameter> learned() {
        return Stream.of(nGrams.stream().flatMap(NGramInput::others), mixer.stream().flatMap(Mixer::others),
                mlp.stream().flatMap(Mlp::learned)).flatMap(stream -> stream);
    }

    /** Stored optimizer states depend on the order, which differs between the architectures. */
    @Override public Stream<Parameter> parameters() {
        if (spec.architecture() instanceof ModelSpec.Architecture.Mixed
                || spec.architecture() instanceof ModelSpec.Architecture.Recurrent) {
            return Stream.of(norms().flatMap(NormLayer::parameters), learned(), linears().flatMap(Linear::parameters),
                    mlp.stream().flatMap(Mlp::others), scalar.stream()).flatMap(stream -> stream);
        }
        Mixer attention = mixer.orElseThrow();
        return Stream.of(mixerNorms.before(),
                attention.linears().filter(each -> each != attention.out()).flatMap(Linear::parameters),
                attention.norms().flatMap(NormLayer::parameters), learned(), attention.out().parameters(),
                mixerNorms.behind(),
                feedForwardNorms.before(), mlp.orElseThrow().linears().flatMap(Linear::parameters),
                mlp.orElseThrow().others(), feedForwardNorms.behind()).flatMap(stream -> stream);
    }

    @Override public Stream<Parameter> current() { return Stream.concat(Layer.super.current(), learned()); }
}
