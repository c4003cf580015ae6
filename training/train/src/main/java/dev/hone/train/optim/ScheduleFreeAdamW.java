package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Schedule-Free AdamW (arXiv 2405.15682, algorithm 1): replaces learning rate decay by x, an average of all weights so
 * far. During training the parameters hold y = (1−β₁)·z + β₁·x, at which gradients are computed. Steps update z. The
 * final weights for evaluation and saving are x. Use a constant learning rate with warm-up; it can be larger than for
 * AdamW. The average weights each step by the square of the largest learning rate so far.
 *
 * <p>State: {@code master} (x), {@code z}, {@code exp_avg_sq}, {@code weight_sum}, {@code lr_max}.
 *
 * @param adam decoupled and without AMSGrad
 */
record ScheduleFreeAdamW(AdamW adam) implements UpdateRule {
    private static final String POINT = "z";
    private static final String SQUARES = "exp_avg_sq";
    private static final String SUM = "weight_sum";
    private static final String LARGEST_RATE = "lr_max";

    @Override public boolean apart() { return true; }

    @Override public void addState(OptimizerSlot slot) {
        slot.addMoment(POINT);
        slot.moment(POINT).copyFrom(slot.weights());
        slot.addMoment(SQUARES);
        slot.addNumber(SUM);
        slot.addNumber(LARGEST_RATE);
    }

    @Override public void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
        for (OptimizerSlot slot : ready) {
            double share = share(slot, learningRate);
            double correction = Math.sqrt(1 - Math.pow(adam.beta2(), slot.steps()));
            double decay = slot.decay(adam.weightDecay());
            slot.chunks(gradientScale, chunk -> {
                Tensor squares = chunk.moment(SQUARES);
                squares.mulInPlace(adam.beta2());
                squares.addProductInPlace(chunk.gradient(), chunk.gradient(), 1 - adam.beta2());
                Tensor z = chunk.moment(POINT);
                Tensor x = chunk.weights();
                Tensor step = chunk.gradient().div(squares.sqrt().div(correction).add(adam.epsilon()));
                if (decay != 0) { step.addInPlace(between(x, z), decay); }
                z.addInPlace(step, -learningRate);
                x.mulInPlace(1 - share);
                x.addInPlace(z, share);
            });
            show(slot);
        }
    }

    /** c: the weight of the new point in the average. */
    private static double share(OptimizerSlot slot, double learningRate) {
        double largest = Math.max(slot.moment(LARGEST_RATE).item(), learningRate);
        double sum = slot.moment(SUM).item() + largest * largest;
        slot.moment(LARGEST_RATE).fill(largest);
        slot.moment(SUM).fill(sum);
        return sum == 0 ? 0 : largest * largest / sum;
    }

    /** y, always computed from x and z in the same way, so that a resumed run has identical values. */
    private Tensor between(Tensor x, Tensor z) {
        Tensor y = z.mul(1 - adam.beta1());
        y.addInPlace(x, adam.beta1());
        return y;
    }

    @Override public void show(OptimizerSlot slot) {
        slot.pieces(piece -> piece.apply(slot.parameter().value())
                .copyFrom(between(piece.apply(slot.weights()), piece.apply(slot.moment(POINT)))));
    }

    @Override public void assigned(OptimizerSlot slot) {
        slot.moment(POINT).copyFrom(slot.weights());
        show(slot);
    }
}
