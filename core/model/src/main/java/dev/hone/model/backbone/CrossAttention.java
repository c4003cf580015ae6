package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** Cross-attention of an encoder-decoder, between the self-attention and the feed-forward of a decoder layer. */
record CrossAttention(ModelSpec spec, ResidualNorms norms, Linear queries, Linear keysValues, Linear output) {
    static CrossAttention make(String prefix, ModelSpec spec, TensorNames.Reading names, ParameterSource source) {
        long hidden = spec.size().hidden();
        long width = (long) spec.attention().heads() * spec.attention().headSize();
        Start start = Start.normal(spec.initialDeviation());
        List<String> projections = names.projections().stream().map(prefix::concat).toList();
        return new CrossAttention(spec, ResidualNorms.make(source, prefix, names.norms(), spec),
                Linear.make(source, Shape.of(projections.getFirst(), width, hidden, false), start),
                Linear.make(source, new Shape(projections.subList(1, 3), List.of(width, width), hidden, false, false),
                        start),
                Linear.make(source, Shape.of(prefix + names.output(), hidden, width, false), start));
    }

    /**
     * Adds the result of cross-attention to the decoder's rows.
     *
     * @param x [R, D]
     * @param attention from queries [R, H·K] to [R, H·K]
     */
    Tensor forward(Tape tape, Tensor x, UnaryOperator<Tensor> attention) {
        Tensor found = attention.apply(queries.apply(tape, norms.input(tape, x)));
        return norms.add(tape, x, output.apply(tape, found), spec);
    }

    Stream<Linear> linears() { return Stream.of(queries, keysValues, output); }

    Stream<Parameter> parameters() {
        return Stream.concat(norms.all().flatMap(NormLayer::parameters), linears().flatMap(Linear::parameters));
    }
}
