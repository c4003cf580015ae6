package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * Adafactor (arXiv 1804.04235) as transformers' trainer uses it: no first moment, the learning rate as given.
 * It stores one mean of squared gradients per row and one per column of a matrix instead of one per weight. Each matrix
 * of a fused parameter has separate statistics. State: {@code exp_avg_sq_row} and {@code exp_avg_sq_col} for a matrix,
 * {@code exp_avg_sq} for a vector.
 *
 * @param weightDecay per step, times the learning rate
 */
record Adafactor(double weightDecay) implements UpdateRule {
    private static final String ROWS = "exp_avg_sq_row";
    private static final String COLUMNS = "exp_avg_sq_col";
    private static final String WHOLE = "exp_avg_sq";
    private static final double EPSILON = 1e-30;
    /** The exponent d of the decay β₂ = 1 - stepᵈ of the means of squares. */
    private static final double DECAY_RATE = -0.8;

    @Override
    public void addState(OptimizerSlot slot) { slot.parameter().slices().forEach(slice -> addState(slot, slice)); }

    private static void addState(OptimizerSlot slot, Parameter.Slice slice) {
        try (Scope scope = Scope.open()) {
            long[] shape = slot.parameter().part(slot.weights(), slice).shape();
            int last = shape.length - 1;
            if (last < 1) {
                slot.addMoment(slice.name(), WHOLE, shape);
                return;
            }
            long[] columns = Arrays.copyOf(shape, last);
            columns[last - 1] = shape[last];
            slot.addMoment(slice.name(), ROWS, Arrays.copyOf(shape, last));
            slot.addMoment(slice.name(), COLUMNS, columns);
        }
    }

    @Override public void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
        for (OptimizerSlot slot : ready) {
            slot.eachSlice((slice, gradient) -> update(slot, slice, gradient, learningRate, gradientScale));
        }
    }

    private void update(OptimizerSlot slot, Parameter.Slice slice, Tensor whole, double learningRate,
            double gradientScale) {
        Tensor weights = slot.parameter().part(slot.weights(), slice);
        Tensor wide = slot.parameter().part(whole, slice).to(weights.dtype());
        Tensor gradient = gradientScale == 1 ? wide : wide.mul(gradientScale);
        double decay = slot.decay(weightDecay);
        Tensor update = gradient.mul(inverseRoot(slot, slice, gradient));
        update.divInPlace(rms(update).clampMin(1));
        if (decay != 0) { update.addInPlace(weights, decay); }
        weights.addInPlace(update, -learningRate);
    }

    /** 1/√ of the estimated mean of squares. The shape broadcasts to the gradient's shape. */
    private Tensor inverseRoot(OptimizerSlot slot, Parameter.Slice slice, Tensor gradient) {
        double beta = 1 - Math.pow(slot.steps(), DECAY_RATE);
        Tensor squares = gradient.square().add(EPSILON);
        if (gradient.rank() < 2) { return follow(slot.moment(slice.name(), WHOLE), squares, beta).rsqrt(); }
        Tensor rows = follow(slot.moment(slice.name(), ROWS), squares.mean(-1, false), beta);
        Tensor columns = follow(slot.moment(slice.name(), COLUMNS), squares.mean(-2, false), beta);
        return rows.div(rows.mean(-1, true)).rsqrt().unsqueeze(-1).mul(columns.unsqueeze(-2).rsqrt());
    }

    private static Tensor follow(Tensor mean, Tensor now, double beta) {
        mean.mulInPlace(beta);
        mean.addInPlace(now, 1 - beta);
        return mean;
    }

    private static Tensor rms(Tensor tensor) { return tensor.square().mean().sqrt(); }
}
