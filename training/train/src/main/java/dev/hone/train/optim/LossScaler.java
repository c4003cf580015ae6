package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;

/**
 * Dynamic loss scaling for float16 (arXiv 1710.03740). The scale is halved after an overflow and doubled after
 * {@value #GROWTH_STEPS} steps without one. For other types it is always 1.
 */
public final class LossScaler implements Stateful {
    /** The name of the scale in metrics and checkpoints. */
    public static final String SCALE = "loss_scale";
    static final int GROWTH_STEPS = 200;
    private static final String STEPS = "loss_scale_steps";
    /** Lower than PyTorch's 65,536, so that short runs lose fewer of their first steps. */
    private static final double INITIAL = 1 << 12;
    private static final double LARGEST = 1 << 24;

    private final boolean enabled;
    private double scale;
    private long finiteSteps;

    public LossScaler(List<Parameter> parameters) {
        enabled = parameters.stream().anyMatch(parameter -> parameter.value().dtype() == DType.FLOAT16);
        scale = enabled ? INITIAL : 1;
    }

    public boolean isEnabled() { return enabled; }

    public double scale() { return scale; }

    /** Counts a step with finite gradients. */
    public void stepped() {
        if (enabled && ++finiteSteps % GROWTH_STEPS == 0) { scale = Math.min(LARGEST, 2 * scale); }
    }

    /** Halves the scale after an overflow. Returns false if it is already 1, so that scaling was not the cause. */
    public boolean lower() {
        finiteSteps = 0;
        if (scale <= 1) { return false; }
        scale /= 2;
        return true;
    }

    @Override public StateDict stateDict() {
        return enabled ? StateDict.ofValues(new TreeMap<>(Map.of(SCALE, scale, STEPS, finiteSteps))) : StateDict.NONE;
    }

    /** A run that changes to float16 starts with the initial scale. */
    @Override public void loadStateDict(StateDict state) {
        if (!enabled || !state.has(SCALE)) { return; }
        scale = state.number(SCALE);
        finiteSteps = state.whole(STEPS);
    }
}
