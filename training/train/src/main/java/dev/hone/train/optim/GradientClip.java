package dev.hone.train.optim;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.kernel.Kernels;

/**
 * Gradient clipping by the global norm, as in torch.nn.utils.clip_grad_norm_. It does not scale the gradients itself:
 * {@link Optimizer#step} applies the factor.
 */
public final class GradientClip {
    /** Prevents division by a norm of 0, as in torch. */
    private static final double EPSILON = 1e-6;

    private GradientClip() {}

    /**
     * The global norm √Σ g² of all gradients; 0 without gradients. If a gradient is NaN or infinite, so is the norm,
     * and the step must be skipped.
     */
    public static double norm(Collection<Parameter> parameters) { return Math.sqrt(squares(parameters)); }

    /** Partitions the parameters: first all that are in none of the separate groups, then these groups. */
    @Internal
    public static List<List<Parameter>> groups(List<Parameter> all, List<List<Parameter>> separate) {
        Set<Parameter> taken = Collections.newSetFromMap(new IdentityHashMap<>());
        separate.forEach(taken::addAll);
        List<Parameter> rest = all.stream().filter(parameter -> !taken.contains(parameter)).toList();
        return Stream.concat(Stream.of(rest), separate.stream()).toList();
    }

    /** Σ g², the square of {@link #norm}. */
    static double squares(Collection<Parameter> parameters) {
        List<Tensor> gradients = parameters.stream().map(Parameter::gradient).flatMap(Optional::stream).toList();
        return gradients.isEmpty() ? 0 : Kernels.of(gradients.getFirst().device()).sumOfSquares(gradients);
    }

    /**
     * The factor that scales the gradients to a norm of at most {@code maxNorm}; never above 1.
     *
     * @param norm from {@link #norm}
     * @param maxNorm {@code max_grad_norm}; 0 = do not clip
     * @throws IllegalArgumentException if the norm is not finite
     */
    public static double factor(double norm, double maxNorm) {
        if (!Double.isFinite(norm) || !(maxNorm >= 0)) {
            throw new IllegalArgumentException("the gradient norm is " + norm + " and max_grad_norm is " + maxNorm
                    + ", expected finite numbers of at least 0");
        }
        return maxNorm == 0 ? 1 : Math.min(1, maxNorm / (norm + EPSILON));
    }
}
