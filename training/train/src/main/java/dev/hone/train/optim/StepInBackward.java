package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.autograd.Parameter;

/**
 * Updates the weights during the backward pass (LOMO, arXiv 2306.09782; torchtune's optimizer_in_bwd). When a layer's
 * gradients are complete, its weights are updated and the gradients freed, so the gradients of all layers are never in
 * memory together. The updates are bit-identical to a normal step.
 *
 * <p>Features that need all gradients before the first update are not available: clipping by the global norm, and
 * undoing a step after a gradient that is not finite. In that case the remaining layers are not updated, and the step
 * counts as skipped.
 */
public final class StepInBackward implements Consumer<List<Parameter>> {
    private final Optimizer optimizer;
    private boolean stepping;
    private double rate;
    private double lossScale = 1;
    private double squares;

    public StepInBackward(Optimizer optimizer) { this.optimizer = optimizer; }

    /** @param scale factor of the loss, by which the gradients are divided */
    public void begin(double learningRate, double scale) {
        lossScale = scale;
        stepping = true;
        rate = learningRate;
        squares = 0;
    }

    /** Receives complete gradients. Outside a step they are only freed. */
    @Override public void accept(List<Parameter> complete) {
        if (stepping) {
            squares += GradientClip.squares(complete);
            if (Double.isFinite(squares)) { optimizer.step(complete, rate, 1 / lossScale); }
        }
        complete.forEach(Parameter::clearGradient);
    }

    /**
     * Updates the remaining parameters (embeddings, a tied head) after the backward pass.
     *
     * @return the norm of all gradients; NaN or infinite if a gradient was
     */
    public double end(List<Parameter> parameters) {
        accept(parameters);
        stepping = false;
        return Math.sqrt(squares) / lossScale;
    }
}
