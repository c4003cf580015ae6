package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * The tensors of one parameter in a step of {@link Kernels#adamW}.
 *
 * @param weight updated in place
 * @param gradient has the weight's shape, any floating-point type and any device
 * @param first first moment, with the weight's shape and type, updated in place
 * @param second second moment, likewise
 * @param largest maximum of all second moments so far, likewise; only for AMSGrad (arXiv 1904.09237)
 * @param step the number of this step, from 1
 * @param rounded receives the new weight; can have another type and device
 */
public record AdamPart(Tensor weight, Tensor gradient, Tensor first, Tensor second, Optional<Tensor> largest, long step,
        Optional<Tensor> rounded, double weightDecay) {
    public AdamPart {
        requireShape(weight, gradient, "gradient");
        requireShape(weight, first, "first moment");
        requireShape(weight, second, "second moment");
        largest.ifPresent(tensor -> requireShape(weight, tensor, "largest second moment"));
        rounded.ifPresent(narrow -> requireShape(weight, narrow, "rounded weight"));
    }

    /**
     * The Adam hyperparameters that all parameters share.
     *
     * @param learningRate learning rate of this step
     * @param beta1 decay of the first moment
     * @param beta2 decay of the second moment
     * @param epsilon added to the root of the second moment
     * @param decoupled whether weight decay shrinks the weight (AdamW, arXiv 1711.05101) or is added to the gradient
     *     (Adam)
     */
    public record Rule(double learningRate, double beta1, double beta2, double epsilon, boolean decoupled) {
        Factors at(long step, double weightDecay, double gradientScale) {
            return new Factors((float) gradientScale, (float) beta1, (float) (1 - beta1), (float) beta2,
                    (float) (1 - beta2), (float) (1 - learningRate * weightDecay),
                    (float) (learningRate / (1 - Math.pow(beta1, step))), (float) Math.sqrt(1 - Math.pow(beta2, step)),
                    (float) epsilon);
        }
    }

    /**
     * The precomputed factors of an AdamW step: w·keep − m / (√v / rootCorrection + ε) · stepSize. The formula and its
     * order of operations match the single-tensor form of torch.optim.AdamW.
     */
    record Factors(float scale, float beta1, float rest1, float beta2, float rest2, float keep, float stepSize,
            float rootCorrection, float epsilon) {}

    /** Returns views of a range of the flattened tensors. */
    AdamPart piece(long from, long count) {
        return new AdamPart(piece(weight, from, count), piece(gradient, from, count), piece(first, from, count),
                piece(second, from, count), largest.map(tensor -> piece(tensor, from, count)), step,
                rounded.map(narrow -> piece(narrow, from, count)), weightDecay);
    }

    private static Tensor piece(Tensor whole, long from, long count) { return whole.view(-1).narrow(0, from, count); }

    /** Returns the weight, the converted gradient and both moments, in the order of libtorch's kernel. */
    List<Tensor> state(Tensor ready) { return List.of(weight, ready, first, second); }

    private static void requireShape(Tensor weight, Tensor other, String role) {
        if (!Arrays.equals(weight.shape(), other.shape())) {
            throw new IllegalArgumentException("optimizer step: the " + role + " is " + other.describe()
                    + ", expected the shape of the weight, " + weight.describe());
        }
    }
}
