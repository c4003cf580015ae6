package dev.hone.objective.policy;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A natural-gradient step with backtracking line search (arXiv 1502.05477, appendix C). The direction s solves F·s =
 * −g. Its initial length √(2·δ / sᵀFs) reaches the KL limit δ if the KL divergence is quadratic. The step is shortened
 * until the KL divergence is below δ and the loss has decreased.
 *
 * @param targetKl δ, nats
 * @param solver for the direction, with the damping of F
 * @param shrink factor between two lengths
 * @param tries maximum number of lengths
 */
public record TrustRegion(double targetKl, ConjugateGradient solver, double shrink, int tries) {
    /** The function to minimise, relative to the current parameters; steps have the shape [K]. */
    public interface Problem {
        /** [K] the gradient g of the loss at the current parameters */
        Tensor gradient();

        /** [K] the second derivative of the KL divergence at the current parameters, times a vector */
        Tensor fisher(Tensor vector);

        /** Loss and KL divergence after a step; the parameters do not change. */
        Trial at(Tensor step);
    }

    /**
     * The result of a trial step.
     *
     * @param loss the loss
     * @param kl KL divergence from the old policy, nats
     */
    public record Trial(double loss, double kl) {}

    /**
     * @param loss at the current parameters
     * @return [K] the step, owned by the caller's scope; empty if no length satisfies both conditions, so that the
     *         parameters should not change
     */
    public Optional<Tensor> step(Problem problem, double loss) {
        Tensor gradient = problem.gradient();
        Tensor direction = solver.solve(problem::fisher, gradient.neg());
        double curvature = curvature(problem, direction);
        if (!(curvature > 0)) { return Optional.empty(); }
        double length = Math.sqrt(2 * targetKl / curvature);
        for (int i = 0; i < tries; i++) {
            Tensor step = direction.mul(length * Math.pow(shrink, i));
            Trial trial = problem.at(step);
            if (trial.kl() < targetKl && trial.loss() < loss) { return Optional.of(step); }
            step.close();
        }
        return Optional.empty();
    }

    private double curvature(Problem problem, Tensor direction) {
        try (Scope scope = Scope.open()) {
            return ConjugateGradient.dot(direction, solver.damped(problem::fisher, direction));
        }
    }

    /**
     * Solves (M + d·I)·x = b by conjugate gradients (Hestenes and Stiefel 1952), starting at x = 0. M is symmetric and
     * positive and only available as products with vectors.
     *
     * @param maxSteps maximum number of products
     * @param tolerance squared length of the residual at which to stop
     * @param damping d
     */
    public record ConjugateGradient(int maxSteps, double tolerance, double damping) {
        /**
         * @param product [K] → [K], M times a vector; it must not keep its results
         * @param b [K]
         * @return [K] x, owned by the caller's scope
         */
        public Tensor solve(UnaryOperator<Tensor> product, Tensor b) {
            return Scope.tidy(() -> {
                Tensor x = Tensors.zerosLike(b);
                Tensor residual = b.copy();
                Tensor direction = b.copy();
                double square = dot(residual, residual);
                for (int step = 0; step < maxSteps && square > tolerance; step++) {
                    try (Scope scope = Scope.open()) {
                        Tensor image = damped(product, direction);
                        double length = square / dot(direction, image);
                        x.addInPlace(direction, length);
                        residual.addInPlace(image, -length);
                    }
                    double next = dot(residual, residual);
                    direction.mulInPlace(next / square);
                    direction.addInPlace(residual);
                    square = next;
                }
                return x;
            });
        }

        /** [K] (M + d·I) times a vector */
        Tensor damped(UnaryOperator<Tensor> product, Tensor vector) {
            return product.apply(vector).add(vector.mul(damping));
        }

        static double dot(Tensor first, Tensor second) {
            try (Scope scope = Scope.open()) {
                return first.mul(second).sum().item();
            }
        }
    }
}
