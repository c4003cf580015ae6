package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.AdamPart;
import dev.hone.tensor.kernel.Kernels;

/**
 * AdamW (arXiv 1711.05101), Adam with L2 decay (arXiv 1412.6980) and AMSGrad (arXiv 1904.09237) as in torch.optim.
 * State: {@code exp_avg}, {@code exp_avg_sq} and, for AMSGrad, {@code max_exp_avg_sq}.
 *
 * @param beta1 decay of the mean of gradients
 * @param beta2 decay of the mean of squared gradients
 * @param epsilon added to the square root of the second moment
 * @param weightDecay per step, times the learning rate
 * @param decoupled whether the decay is applied to the weight (AdamW) instead of added to the gradient (L2)
 * @param amsgrad whether to divide by the largest second moment so far
 */
public record AdamW(double beta1, double beta2, double epsilon, double weightDecay, boolean decoupled,
        boolean amsgrad) implements UpdateRule {
    static final String FIRST = "exp_avg";
    static final String SECOND = "exp_avg_sq";
    private static final String LARGEST = "max_exp_avg_sq";

    public AdamW(double beta1, double beta2, double epsilon, double weightDecay) {
        this(beta1, beta2, epsilon, weightDecay, true, false);
    }

    AdamPart.Rule at(double learningRate) { return new AdamPart.Rule(learningRate, beta1, beta2, epsilon, decoupled); }

    @Override public void addState(OptimizerSlot slot) {
        slot.addMoment(FIRST);
        slot.addMoment(SECOND);
        if (amsgrad) { slot.addMoment(LARGEST); }
    }

    @Override public void update(List<OptimizerSlot> ready, double learningRate, double gradientScale) {
        if (ready.isEmpty()) { return; }
        Kernels kernels = Kernels.of(ready.getFirst().weights().device());
        if (!ready.getFirst().away()) {
            kernels.adamW(ready.stream().map(this::part).toList(), at(learningRate), gradientScale);
            return;
        }
        for (OptimizerSlot slot : ready) { // one after another, because each needs a copy of its gradient
            try (Scope scope = Scope.open()) {
                kernels.adamW(List.of(part(slot)), at(learningRate), gradientScale);
            }
            slot.roundWhole();
        }
    }

    private AdamPart part(OptimizerSlot slot) {
        Optional<Tensor> largest = amsgrad ? Optional.of(slot.moment(LARGEST)) : Optional.empty();
        Optional<Tensor> rounded = Optional.of(slot.parameter().value())
                .filter(narrow -> slot.apart() && !slot.away());
        return new AdamPart(slot.weights(), slot.gradient(), slot.moment(FIRST), slot.moment(SECOND), largest,
                slot.steps(), rounded, slot.decay(weightDecay));
    }
}
