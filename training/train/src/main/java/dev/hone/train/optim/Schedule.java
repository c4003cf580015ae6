package dev.hone.train.optim;

import module java.base;

/** The learning rate at each step as a share of the peak, as in transformers' schedules. */
@FunctionalInterface
public interface Schedule {
    /** @param step completed steps, from 0; also defined after the planned end */
    double factor(long step);

    /**
     * The values of {@code lr_scheduler_type}, named as in transformers. All except {@code constant} begin with a
     * warm-up, linear and from 0 unless noted.
     */
    enum Kind {
        CONSTANT,
        CONSTANT_WITH_WARMUP,
        /** Linear decay to 0. */
        LINEAR,
        /** Cosine decay (arXiv 1608.03983); {@code num_cycles} is the number of waves, and 0.5 decays once. */
        COSINE("num_cycles"),
        /** Cosine decay with {@code num_cycles} restarts from the peak. */
        COSINE_WITH_RESTARTS("num_cycles"),
        COSINE_WITH_MIN_LR("num_cycles", "min_lr", "min_lr_rate"),
        /** Polynomial decay to {@code lr_end}, then constant. */
        POLYNOMIAL("lr_end", "power"),
        /**
         * Decay with 1/√step; a longer timescale decays more slowly. With the warm-up length as timescale it is the
         * schedule of arXiv 1706.03762.
         */
        INVERSE_SQRT("timescale"),
        /**
         * Constant, then decay to a minimum (arXiv 2404.06395). The warm-up starts from the same minimum, and
         * {@code warmup_type} sets its shape.
         */
        WARMUP_STABLE_DECAY("num_decay_steps", "num_stable_steps", "min_lr_ratio", "warmup_type", "decay_type");

        private final List<String> options;

        Kind(String... options) { this.options = List.of(options); }

        /** Valid keys of {@code lr_scheduler_kwargs}. */
        List<String> options() { return options; }
    }
}
