package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * A running average of the trained weights θ. It is part of the optimizer's state and does not affect the training.
 * After step t, EMA ← (1 − β)·EMA + β·θ. BEMA (arXiv 2508.00180) adds α·(θ − θ₀), which removes the average's lag.
 *
 * @param share β of a step
 * @param correction α of a step; empty for a plain EMA
 * @param after the step whose weights are θ₀ and the first average
 * @param every steps between two updates
 */
record WeightAverage(LongToDoubleFunction share, Optional<LongToDoubleFunction> correction, int after, int every) {
    private static final String AVERAGE = "ema";
    private static final String START = "ema_start";

    /** Empty if the settings request no average. */
    static Optional<WeightAverage> of(LearningSettings settings) {
        LongToDoubleFunction age = step -> settings.bemaLag() + settings.bemaMultiplier() * step;
        return switch (settings.weightAveraging()) {
            case NONE -> Optional.empty();
            case EMA -> Optional.of(new WeightAverage(_ -> 1 - settings.emaDecay(), Optional.empty(),
                    settings.emaUpdateAfter(), settings.emaUpdateFreq()));
            case BEMA -> Optional.of(new WeightAverage(
                    step -> Math.max(Math.pow(age.applyAsDouble(step), -settings.emaPower()),
                            settings.minEmaMultiplier()),
                    Optional.of(step -> Math.pow(age.applyAsDouble(step), -settings.biasPower())),
                    settings.emaUpdateAfter(), settings.emaUpdateFreq()));
        };
    }

    /** Names of the tensors that each parameter has. */
    List<String> moments() { return correction.isPresent() ? List.of(AVERAGE, START) : List.of(AVERAGE); }

    /** Starts the average at the current weights. */
    void restart(OptimizerSlot slot) { moments().forEach(name -> slot.moment(name).copyFrom(slot.weights())); }

    /** @param steps number of completed steps */
    void update(OptimizerSlot slot, long steps) {
        if (steps <= after) {
            restart(slot);
        } else if ((steps - after) % every == 0) {
            double beta = share.applyAsDouble(steps);
            slot.moment(AVERAGE).mulInPlace(1 - beta);
            slot.moment(AVERAGE).addInPlace(slot.weights(), beta);
        }
    }

    /**
     * The averaged weights of a parameter.
     *
     * @param moment returns one of its {@link #moments}
     */
    Tensor value(Tensor weights, Function<String, Tensor> moment, long steps) {
        Tensor average = moment.apply(AVERAGE);
        return correction.map(alpha -> average.add(weights.sub(moment.apply(START)).mul(alpha.applyAsDouble(steps))))
                .orElse(average);
    }
}
