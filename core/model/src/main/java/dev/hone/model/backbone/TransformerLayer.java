package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** A transformer layer: attention and feed-forward, each with a residual connection. */
record TransformerLayer(int index, ModelSpec spec, ResidualNorms attentionNorms, QkvProjection projection,
        Linear output, ResidualNorms feedForwardNorms, Mlp mlp) implements Layer {
    /** Creates a layer. This method defines the names, shapes and initial values of its tensors. */
    static TransformerLayer make(int index, ModelSpec spec, TensorNames names, ParameterSource source) {
        ModelSpec.Attention attention = spec.attention();
        TensorNames.Layer layer = names.layer();
        String prefix = layer.prefix().formatted(index);
        long hidden = spec.size().hidden();
        Start start = Start.normal(spec.initialDeviation());
        // GPT-2 uses smaller initial values for projections into the residual stream
        Start back = spec.norm().rms() || !spec.norm().first()
                ? start
                : Start.normal(spec.initialDeviation() / Math.sqrt(2.0 * spec.size().layers()));
        return new TransformerLayer(index, spec, ResidualNorms.make(source, prefix, layer.attention(), spec),
                QkvProjection.make(source, prefix, names, spec, start),
                Linear.make(source, new Shape(List.of(prefix + layer.output()), List.of(hidden),
                        (long) attention.heads() * attention.valueSize(), attention.outputBias(), names.inOut()), back),
                ResidualNorms.make(source, prefix, layer.feedForward(), spec),
                new Mlp.Making(source, prefix, spec, names.inOut(), start, back).mlp(layer.inner(), index,
                        spec.feedForward().width()));
    }

    /** This rank's part of the layer. {@link ModelSpec#splits} must allow the split. */
    TransformerLayer part(TensorParallel split, ModelSpec own) {
        return new TransformerLayer(index, own, attentionNorms,
                ((QkvProjection.Joint) projection).part(split, own.attention()),
                split.rows(output, spec.attention().keyHeads()), feedForwardNorms,
                ((Mlp.Dense) mlp).part(split));
    }

    /** [T, D] → [T, D]. */
    Tensor forward(Tape tape, Tensor x, Attending attending, ForwardOptions options) {
        return forward(tape, x, attending, middle -> middle, options);
    }

    /** @param between runs between attention and feed-forward if they are not parallel, [T, D] → [T, D] */
    Tensor forward(Tape tape, Tensor x, Attending attending, UnaryOperator<Tensor> between, ForwardOptions options) {
        boolean parallel = spec.feedForward().parallel();
        Tensor read = attentionNorms.input(tape, x);
        Tensor qkv = projection.apply(tape, read);
        Tensor heads = attending.attend(tape, qkv, index);
        tape.free(qkv);
        Tensor middle = between
                .apply(attentionNorms.add(tape, x, output.apply(tape, projection.values(tape, heads)), spec));
        // a parallel feed-forward without an input norm reads the normalised input of attention
        Tensor other = !parallel ? middle : feedForwardNorms.ofInput().isPresent() ? x : read;
        Tape.Piece inner = (on, rows) -> mlp.apply(on, feedForwardNorms.input(on, rows), options.routerLoss());
        Tensor change = options.recomputedInner() ? tape.checkpoint(other, inner) : inner.run(tape, other);
        Tensor sum = feedForwardNorms.add(tape, middle, change, spec);
        if (parallel) { tape.free(middle); }
        return sum;
    }

    static List<TransformerLayer> all(ModelSpec spec, TensorNames names, ParameterSource source) {
        return IntStream.range(0, spec.size().layers()).mapToObj(layer -> make(layer, spec, names, source)).toList();
    }

    @Override public Stream<Linear> linears() {
        return Stream.of(projection.linears(), Stream.of(output), mlp.linears()).flatMap(stream -> stream);
    }

    @Override public Stream<Linear> routers() { return mlp.routers(); }

    @Override public Stream<NormLayer> norms() {
        return Stream.of(attentionNorms.all(), projection.norms(), feedForwardNorms.all()).flatMap(stream -> stream);
    }

    @Override public Stream<Parameter> parameters() {
        return Stream.of(attentionNorms.ofInput().stream().flatMap(NormLayer::parameters),
                projection.linears().flatMap(Linear::parameters), projection.norms().flatMap(NormLayer::parameters),
                output.parameters(), behind(attentionNorms),
                feedForwardNorms.ofInput().stream().flatMap(NormLayer::parameters),
                mlp.linears().flatMap(Linear::parameters), mlp.others(), behind(feedForwardNorms))
                .flatMap(stream -> stream);
    }

    private static Stream<Parameter> behind(ResidualNorms norms) {
        return Stream.concat(norms.ofOutput().stream(), norms.ofSum().stream()).flatMap(NormLayer::parameters);
    }
}
