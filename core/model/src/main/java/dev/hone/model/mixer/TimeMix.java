package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.Recurrence;

/** The first half of a recurrent layer, in which tokens read earlier tokens. */
abstract class TimeMix implements Mixer {
    final int index;
    final int heads;
    final MixParameters vectors;
    private final double epsilon;
    private final List<Linear> projections;
    private final Linear output;
    private final Recurrence recurrence;
    private final State row;
    private final State memory;
    private final int savedRows;

    /** @param savedRows the rows of D values that the mix saves for each token */
    TimeMix(Making making, double epsilon, Recurrence recurrence, int savedRows) {
        int width = making.spec().size().hidden();
        this.index = making.index();
        this.heads = making.spec().attention().heads();
        this.epsilon = epsilon;
        this.recurrence = recurrence;
        this.savedRows = savedRows;
        this.row = new State(State.Kind.ROW, width);
        this.memory = new State(State.Kind.SEQUENTIAL, recurrence.state(width));
        this.vectors = making.vectors(making.names().layer().output());
        this.projections = making.names().layer().projections().stream().map(name -> making.linear(name, width, width))
                .toList();
        this.output = making.linear(making.names().layer().output(), width, width);
    }

    static TimeMix make(Making making, Recurrent recurrent) {
        return switch (recurrent.memory()) {
            case AVERAGES -> new AverageMix(making);
            case MATRICES, GATED_MATRICES -> new MatrixMix(making, recurrent);
            case DELTA_MATRICES -> new DeltaMix(making, recurrent);
        };
    }

    Shifted shifted(Tape tape, Tensor x, Context context) { return Shifted.of(tape, x, context.history(), row); }

    Tensor recur(Tape tape, Tensor rows, Context context) {
        return context.history().recur(tape, recurrence, rows, memory);
    }

    @Override public Stream<State> states() { return Stream.of(memory, row); }

    /** The state includes the last row of the layer's {@link ChannelMix}. */
    @Override
    public Cost cost() { return new Cost(savedRows * row.count(), 10 * row.count(), memory.count() + 2 * row.count()); }

    @Override public Stream<Linear> linears() { return Stream.concat(projections.stream(), Stream.of(output)); }

    @Override public Stream<Parameter> others() { return vectors.all().stream(); }

    Tensor project(Tape tape, int which, Tensor rows) { return projections.get(which).apply(tape, rows); }

    @Override public Linear out() { return output; }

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
    Tensor bonusPart(Tensor rows, Tensor bonus) {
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
