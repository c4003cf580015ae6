package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Tensor;

/** The algorithm of an {@link Optimizer}: its state per parameter and its update. */
public sealed interface UpdateRule
        permits AdamW, AdamW8bit, Adafactor, Muon, ScheduleFreeAdamW, UpdateRule.Elementwise {
    /** Adds the state of a parameter. */
    void addState(OptimizerSlot slot);

    /** Updates parameters that have a gradient. Their step counts are already incremented. */
    void update(List<OptimizerSlot> ready, double learningRate, double gradientScale);

    /** Whether every parameter has a master copy, because its value can differ from the weights. */
    default boolean apart() { return false; }

    /** Computes the parameter's value for training from the weights and the state. */
    default void show(OptimizerSlot slot) { slot.roundWhole(); }

    /** Updates value and state after the weights were replaced. */
    default void assigned(OptimizerSlot slot) { slot.roundWhole(); }

    /** An elementwise update with moments of the parameter's shape. */
    sealed interface Elementwise extends UpdateRule {
        /** Names of the moments, as in torch. */
        List<String> moments();

        void update(OptimizerSlot.Chunk chunk, double learningRate);

        @Override default void addState(OptimizerSlot slot) { moments().forEach(slot::addMoment); }

        @Override default void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
            ready.forEach(slot -> slot.chunks(gradientScale, chunk -> update(chunk, learningRate)));
        }
    }

    /**
     * Stochastic gradient descent as in torch.optim.SGD.
     *
     * @param momentum decay of the sum of past gradients; 0 = no momentum
     * @param nesterov whether to use Nesterov momentum
     * @param weightDecay L2 decay, added to the gradient
     */
    record Sgd(double momentum, boolean nesterov, double weightDecay) implements Elementwise {
        @Override public List<String> moments() { return momentum > 0 ? List.of("momentum_buffer") : List.of(); }

        @Override public void update(OptimizerSlot.Chunk chunk, double learningRate) {
            Tensor direction = chunk.gradient(weightDecay);
            if (momentum > 0) {
                Tensor buffer = chunk.moment("momentum_buffer");
                buffer.mulInPlace(momentum);
                buffer.addInPlace(direction);
                direction = nesterov ? direction.add(buffer.mul(momentum)) : buffer;
            }
            chunk.weights().addInPlace(direction, -learningRate);
        }
    }

    /**
     * RMSProp as in torch.optim.RMSprop, without centring and momentum.
     *
     * @param alpha decay of the mean of squared gradients
     * @param epsilon added to the square root of this mean
     * @param weightDecay L2 decay, added to the gradient
     */
    record RmsProp(double alpha, double epsilon, double weightDecay) implements Elementwise {
        @Override public List<String> moments() { return List.of("square_avg"); }

        @Override public void update(OptimizerSlot.Chunk chunk, double learningRate) {
            Tensor gradient = chunk.gradient(weightDecay);
            Tensor squares = chunk.moment("square_avg");
            squares.mulInPlace(alpha);
            squares.addProductInPlace(gradient, gradient, 1 - alpha);
            chunk.weights().addInPlace(gradient.div(squares.sqrt().add(epsilon)), -learningRate);
        }
    }

    /**
     * Adagrad as in torch.optim.Adagrad, without its learning rate decay, which the schedule replaces.
     *
     * @param epsilon added to the square root of the sum of squared gradients
     * @param weightDecay L2 decay, added to the gradient
     */
    record Adagrad(double epsilon, double weightDecay) implements Elementwise {
        @Override public List<String> moments() { return List.of("sum"); }

        @Override public void update(OptimizerSlot.Chunk chunk, double learningRate) {
            Tensor gradient = chunk.gradient(weightDecay);
            Tensor sum = chunk.moment("sum");
            sum.addProductInPlace(gradient, gradient, 1);
            chunk.weights().addInPlace(gradient.div(sum.sqrt().add(epsilon)), -learningRate);
        }
    }

    /**
     * Lion (arXiv 2302.06675): changes every weight by the learning rate, in the direction of the sign of an average of
     * gradient and momentum. Compared with AdamW, use a learning rate 3 to 10 times smaller and a weight decay larger
     * by the same factor.
     *
     * @param beta1 weight of the momentum in the direction of a step
     * @param beta2 decay of the momentum
     * @param weightDecay per step, times the learning rate
     */
    record Lion(double beta1, double beta2, double weightDecay) implements Elementwise {
        @Override public List<String> moments() { return List.of("exp_avg"); }

        @Override public void update(OptimizerSlot.Chunk chunk, double learningRate) {
            double keep = 1 - learningRate * chunk.decay(weightDecay);
            Tensor momentum = chunk.moment("exp_avg");
            Tensor direction = momentum.mul(beta1);
            direction.addInPlace(chunk.gradient(), 1 - beta1);
            if (keep != 1) { chunk.weights().mulInPlace(keep); }
            chunk.weights().addInPlace(direction.sign(), -learningRate);
            momentum.mulInPlace(beta2);
            momentum.addInPlace(chunk.gradient(), 1 - beta2);
        }
    }

    /**
     * ADOPT (arXiv 2411.02853) with atan2 instead of a division and its epsilon (arXiv 2407.05872), as in the package
     * adam-atan2-pytorch. A gradient is normalised by the earlier ones before it enters the momentum. The first step
     * only measures the gradient.
     *
     * @param weightDecay per step, times the learning rate
     */
    record AdoptAtan2(double beta1, double beta2, double weightDecay) implements Elementwise {
        /** About 4/π, so that a constant gradient gives steps of the learning rate. */
        private static final double SCALE = 1.27;

        @Override public List<String> moments() { return List.of("exp_avg", "exp_avg_sq"); }

        @Override public void update(OptimizerSlot.Chunk chunk, double learningRate) {
            double keep = 1 - learningRate * chunk.decay(weightDecay);
            if (keep != 1) { chunk.weights().mulInPlace(keep); }
            Tensor gradient = chunk.gradient();
            Tensor squares = chunk.moment("exp_avg_sq");
            if (chunk.steps() == 1) {
                squares.copyFrom(gradient.square());
                return;
            }
            Tensor momentum = chunk.moment("exp_avg");
            momentum.mulInPlace(beta1);
            momentum.addInPlace(gradient.atan2(squares.sqrt()), 1 - beta1);
            chunk.weights().addInPlace(momentum, -learningRate * SCALE);
            squares.mulInPlace(beta2);
            squares.addProductInPlace(gradient, gradient, 1 - beta2);
        }
    }
}
