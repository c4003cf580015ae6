package dev.hone.train.report;

import module java.base;

/**
 * The change of a metric during a run.
 *
 * @param first value on held-out data before the run, or the mean over the first tenth of the steps
 * @param last value on held-out data with the saved weights, or the mean over the last tenth of the steps
 * @param noise largest difference that chance explains (95 %); NaN if the run was too short to tell
 * @param held whether the values are from held-out data
 * @param time duration of the training
 */
record MetricChange(double first, double last, double noise, boolean held, Duration time) {
    private static final double TENTH = 0.1;
    private static final double CHANCE = 0.5;
    private static final String PAIRS = "rewards/accuracies";
    private static final String NOISE = ", which is within the noise";

    /**
     * Computes the change of a metric; empty if it has no finite values.
     *
     * @param step step of the saved weights
     */
    static Optional<MetricChange> of(RunHistory history, StepNoise steps, String metric, long step, Duration time) {
        Curve evaluated = history.curve("eval_" + metric);
        Curve trained = history.curve(metric);
        double part = Math.max(1, TENTH * step);
        boolean held = evaluated.size() > 1 && evaluated.xs()[0] == 0;
        double first = held ? evaluated.ys()[0] : trained.mean(0, part);
        double last = held ? evaluated.nearest(step) : trained.mean(step - part, step);
        double noise = held
                ? heldOutNoise(history, steps, metric, step, first, last)
                : Math.sqrt(2) * steps.ofSteps(metric, part);
        return Double.isFinite(first + last)
                ? Optional.of(new MetricChange(first, last, noise, held, time))
                : Optional.empty();
    }

    private static double heldOutNoise(RunHistory history, StepNoise steps, String metric, long step, double first,
            double last) {
        double rows = steps.heldOut();
        double spread = history.curve(metric + "_std").mean(0, step); // of the single answers in training
        if (spread > 0) { return StepNoise.NORMAL * spread * Math.sqrt(2 / (rows - 1)); }
        return switch (metric) {
            case "loss", "mean_absolute_error" -> 0; // the same rows, and nothing is sampled
            case "accuracy", PAIRS -> {
                boolean tied = metric.equals(PAIRS) && first == 0;
                double both = (first + last) / 2;
                yield StepNoise.NORMAL * Math.sqrt((tied ? CHANCE * CHANCE : 2 * both * (1 - both)) / rows);
            }
            default -> (first == 0 ? 1 : Math.sqrt(2)) * steps.ofHeldOut(metric);
        };
    }

    /** Whether the change is larger than chance explains. */
    boolean isClear() { return Math.abs(last - first) > noise; }

    /** Whether chance explains the change. If the noise is unknown, the change is neither clear nor noise. */
    boolean isNoise() { return Math.abs(last - first) <= noise; }

    /** Prefixes a noun with "held-out" if the values are from held-out data. */
    String heldOut(String noun) { return (held ? "held-out " : "") + noun; }

    /** A share of training rows says little about new ones, so it is named too. */
    private String origin(String rows) { return (held ? "held-out " : "training ") + rows; }

    /** {@code " fell from 2.31 to 1.42 in 3 min 10 s"}; only a clear change has a direction. */
    String moved() {
        double size = Math.max(Math.abs(first), Math.abs(last));
        int decimals = size >= 100 ? 0 : size >= 10 ? 1 : size >= 0.1 ? 2 : 1 - (int) Math.floor(Math.log10(size));
        String from = fixed(first, decimals);
        String to = fixed(last, decimals);
        String during = " in " + Numbers.duration(time);
        if (from.equals(to)) { return " stayed at " + to + during; }
        String verb = !isClear() ? " went" : first < last ? " rose" : " fell";
        return verb + " from " + from + " to " + to + during + (isNoise() ? NOISE : "");
    }

    private static String fixed(double value, int decimals) {
        return value == 0 ? "0" : String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    /** {@code "81 % of held-out cases, up from 48 %"}. */
    String share(String rows) {
        long from = Math.round(100 * first);
        long to = Math.round(100 * last);
        String before = isClear() ? (from < to ? "up" : "down") + " from " + from + " %" : from + " % before";
        return to + " % of " + origin(rows) + (from == to ? ", as before" : ", " + before + (isNoise() ? NOISE : ""));
    }

    /** As {@link #share}. A policy that equals its reference favours no answer, so it is compared with chance. */
    String shareOfPairs() {
        if (first != 0) { return share("pairs"); }
        return Math.round(100 * last) + " % of " + origin("pairs")
                + (Math.abs(last - CHANCE) <= noise ? ", which chance can explain" : ", where chance gives 50 %");
    }

    /** {@code "answers are 12 tokens shorter"}. */
    String longer() {
        long tokens = Math.round(last - first);
        if (tokens == 0) { return "answers are as long as before"; }
        if (!isClear()) { return "answers have " + Math.round(last) + " tokens, " + Math.round(first) + " before"; }
        return "answers are " + Math.abs(tokens) + (Math.abs(tokens) == 1 ? " token " : " tokens ")
                + (tokens < 0 ? "shorter" : "longer");
    }
}
