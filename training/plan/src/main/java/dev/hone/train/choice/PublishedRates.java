package dev.hone.train.choice;

import module java.base;
import dev.hone.objective.registry.MethodKind;

/** The range of the learning rates in published recipes for 1 to 9 B parameters. docs/training.md#settings names them. */
record PublishedRates(double lowest, double highest) {
    /** Unusually large weights can raise a rate by this factor at most. */
    private static final double MOST_EXCESS = 2;

    /** Empty if no recipe covers the run. */
    static Optional<PublishedRates> of(SettingRules run) {
        if (run.model.encoder() || run.model.parameters() < LearningRate.LARGE_PARAMETERS) { return Optional.empty(); }
        boolean full = run.isFull();
        if (run.method.kind() == MethodKind.REWARD_MODEL) { return full ? range(3e-6, 9e-6) : range(1e-4, 3e-4); }
        return switch (run.task.supervision()) {
            case DEMONSTRATIONS -> full ? range(5e-6, 5e-6) : range(2e-4, 2e-4);
            case PAIRS, VERDICTS -> full ? range(5e-7, 5e-7) : range(5e-6, 1e-5);
            case REWARD -> full ? range(3e-7, 9.65e-6) : range(1e-5, 1e-5);
            case SCORES, CLASSES, TEACHER, FOREIGN_TEACHER, HINT -> Optional.empty();
        };
    }

    private static Optional<PublishedRates> range(double lowest, double highest) {
        return Optional.of(new PublishedRates(lowest, highest));
    }

    /** @param scale the size of the model's weights, divided by the usual one */
    double nearest(double rate, double scale) {
        return Math.clamp(rate, lowest, highest * Math.clamp(scale, 1, MOST_EXCESS));
    }
}
