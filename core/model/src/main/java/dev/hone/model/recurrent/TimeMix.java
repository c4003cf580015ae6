package dev.hone.model.recurrent;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Linear.Shape;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** The first half of a recurrent layer, in which tokens read earlier tokens. */
public abstract class TimeMix {
    final int index;
    final int heads;
    final OwnParameters own;
    private final double epsilon;
    private final List<Linear> projections;
    private final Linear output;

    /** Creates the modules of one layer. */
    public record Making(ParameterSource source, ModelSpec spec, TensorNames.Layer names, int index) {
        String prefix() { return names.prefix().formatted(index); }

        /**
         * Creates a projection that preserves the length of its input. With the smaller initial values of other models,
         * the length would shrink, and no later module restores it.
         */
        Linear linear(String name, long outputs, long inputs) {
            return Linear.make(source, Shape.of(prefix() + name, outputs, inputs, false),
                    Start.normal(1 / Math.sqrt(inputs)));
        }

        /** @param module the name of one of the projections in this half of the layer */
        OwnParameters own(String module) {
            int layers = spec.size().layers();
            return new OwnParameters(source, prefix() + module.substring(0, module.lastIndexOf('.') + 1),
                    layers == 1 ? 0 : index / (layers - 1.0), spec.size().hidden());
        }
    }

    /**
     * The result of time mixing.
     *
     * @param rows [T, D]
     * @param values the first layer's values, [T, D], if later layers read them
     */
    public record Mixed(Tensor rows, Optional<Tensor> values) {}

    TimeMix(Making making, double epsilon) {
        int width = making.spec.size().hidden();
        this.index = making.index;
        this.heads = making.spec.attention().heads();
        this.epsilon = epsilon;
        this.own = making.own(making.names.output());
        this.projections = making.names.projections().stream().map(name -> making.linear(name, width, width)).toList();
        this.output = making.linear(making.names.output(), width, width);
    }

    public static TimeMix make(Making making, Recurrent recurrent) {
        return switch (recurrent.memory()) {
            case AVERAGES -> new AverageMix(making);
            case MATRICES, GATED_MATRICES -> new MatrixMix(making, recurrent);
            case DELTA_MATRICES -> new DeltaMix(making, recurrent);
        };
    }

    /**
     * @param x normalised rows [T, D]
     * @param first the first layer's values, if this layer reads them
     */
    public abstract Mixed apply(Tape tape, Tensor x, Past past, Optional<Tensor> first);

    /** All projections. The output projection comes last. */
    public Stream<Linear> linears() { return Stream.concat(projections.stream(), Stream.of(output)); }

    /** All parameters other than projections. */
    public Stream<Parameter> parameters() { return own.all().stream(); }

    Tensor project(Tape tape, int which, Tensor rows) { return projections.get(which).apply(tape, rows); }

    Tensor output(Tape tape, Tensor rows) { return output.apply(tape, rows); }

    /** [T, D] → [T, H, K] in float32 or wider. */
    Tensor byHead(Tensor rows) {
        return rows.to(rows.dtype().wide()).view(rows.size(0), heads, rows.size(1) / heads);
    }

    /**
     * The part of a token's output that depends only on the token itself, not on the state: (r · (bonus ⊙ k)) v.
     *
     * @param rows [n, T, D]: the first is the receptance, the third the key, the fourth the value
     * @param bonus [H, K]
     * @return [T, H, K]
     */
    Tensor ownPart(Tensor rows, Tensor bonus) {
        return byHead(rows.select(0, 0)).mul(byHead(rows.select(0, 2))).mul(bonus).sum(-1, true)
                .mul(byHead(rows.select(0, 3)));
    }

    /** Normalises the columns of each head (group norm, arXiv 1803.08494). */
    Tensor normed(Tensor byHead, Tensor weight, Tensor bias) {
        Tensor centred = byHead.sub(byHead.mean(-1, true));
        Tensor inverse = centred.square().mean(-1, true).add(epsilon).rsqrt();
        return centred.mul(inverse).view(byHead.size(0), -1).mul(weight).add(bias);
    }
}
