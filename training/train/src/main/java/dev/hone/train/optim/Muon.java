package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/**
 * Muon (K. Jordan, kellerjordan.github.io/posts/muon, 2024): makes the momentum of a matrix nearly orthogonal with 5
 * steps of a Newton-Schulz iteration before it is applied, so that the update has a similar size in all directions. It
 * updates the matrices inside layers; AdamW updates embeddings, heads, biases and norms. Each matrix of a fused
 * parameter is orthogonalised separately.
 *
 * <p>An update is scaled by 0.2·√max(rows, columns) to match the root mean square of AdamW's updates (arXiv 2502.16982,
 * equation 4), so both use the same learning rate and weight decay. State: {@code momentum_buffer}, and the state of
 * AdamW.
 *
 * @param momentum decay of the mean of gradients, with Nesterov momentum
 * @param adam for all other parameters; its weight decay also applies to the matrices
 */
record Muon(double momentum, AdamW adam) implements UpdateRule {
    private static final String BUFFER = "momentum_buffer";
    private static final int ITERATIONS = 5;
    private static final double[] POLYNOMIAL = {3.4445, -4.7750, 2.0315};
    private static final double LIKE_ADAM = 0.2;
    private static final double EPSILON = 1e-7;

    @Override public void addState(OptimizerSlot slot) {
        if (slot.innerMatrix()) {
            slot.addMoment(BUFFER);
        } else {
            adam.addState(slot);
        }
    }

    @Override public void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
        adam.update(ready.stream().filter(slot -> !slot.innerMatrix()).toList(), learningRate, gradientScale);
        for (OptimizerSlot slot : ready.stream().filter(OptimizerSlot::innerMatrix).toList()) {
            double keep = 1 - learningRate * slot.decay(adam.weightDecay());
            slot.eachSlice((slice, whole) -> {
                Tensor weights = slot.parameter().part(slot.weights(), slice);
                Tensor update = orthogonal(direction(slot, slice, whole, gradientScale));
                double scale = LIKE_ADAM * Math.sqrt(Math.max(weights.size(0), weights.size(1)));
                if (keep != 1) { weights.mulInPlace(keep); }
                weights.addInPlace(update, -learningRate * scale);
            });
        }
    }

    private Tensor direction(OptimizerSlot slot, Parameter.Slice slice, Tensor whole, double gradientScale) {
        Tensor gradient = slot.parameter().part(whole, slice).to(slot.weights().dtype()).mul(gradientScale);
        Tensor buffer = slot.parameter().part(slot.moment(BUFFER), slice);
        buffer.mulInPlace(momentum);
        buffer.addInPlace(gradient, 1 - momentum);
        gradient.mulInPlace(1 - momentum);
        gradient.addInPlace(buffer, momentum);
        return gradient;
    }

    /** A matrix with the same singular vectors and singular values between about 0.7 and 1.2. */
    private static Tensor orthogonal(Tensor matrix) {
        boolean tall = matrix.size(0) > matrix.size(1);
        Tensor x = tall ? matrix.t() : matrix;
        x = x.div(x.square().sum().sqrt().add(EPSILON));
        for (int i = 0; i < ITERATIONS; i++) {
            Tensor from = x;
            x = Scope.tidy(() -> {
                Tensor square = from.matmul(from.t());
                Tensor factor = square.mul(POLYNOMIAL[1]);
                factor.addInPlace(square.matmul(square), POLYNOMIAL[2]);
                Tensor next = factor.matmul(from);
                next.addInPlace(from, POLYNOMIAL[0]);
                return next;
            });
        }
        return tall ? x.t() : x;
    }
}
