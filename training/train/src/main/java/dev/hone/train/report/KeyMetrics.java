package dev.hone.train.report;

import module java.base;

/**
 * The most important metrics of a run. They depend on the metrics that the run reports: reward for RL, accuracy and
 * margin for preference data, and the loss for other runs.
 *
 * @param watched metrics for the progress line and the summary sentence, most important first
 * @param secondary further metrics to draw in the report
 */
public record KeyMetrics(List<Figure> watched, List<String> secondary) {
    /** Shorter runs are trials, which need no advice. */
    private static final int ENOUGH_STEPS = 10;
    private static final double SMALL_CHANGE = 0.01;
    private static final double MOST = 0.9;
    /** A higher learning rate is not advised. */
    private static final double HIGH_RATE = 1e-3;
    private static final double HIGH_ONLINE_RATE = 1e-4;
    /** In nats per completion. */
    private static final double SMALL_KL = 0.1;
    private static final List<KeyMetrics> ALL = List.of(new KeyMetrics(
            List.of(new Figure("reward", "reward", change -> "mean " + change.heldOut("reward") + change.moved()),
                    new Figure("cost", "cost", change -> "mean " + change.heldOut("cost") + change.moved()),
                    new Figure("completions/mean_length", "length", MetricChange::longer),
                    new Figure("objective/kl", "kl",
                            change -> String.format(Locale.ROOT, "%.1f nats from the start", change.last()))),
            List.of("train/lambda", "samplers/logp_difference")),
            new KeyMetrics(List.of(
                    new Figure("rewards/accuracies", "accuracy",
                            change -> "the model favours the better answer in " + change.shareOfPairs()),
                    new Figure("rewards/margins", "margin",
                            change -> "the margin of good over bad answers" + change.moved())),
                    List.of("loss")),
            new KeyMetrics(List.of(
                    new Figure("accuracy", "accuracy", change -> "the model is right in " + change.share("cases"))),
                    List.of("margin", "loss")),
            new KeyMetrics(List.of(new Figure("mean_absolute_error", "error",
                    change -> change.heldOut("mean error") + change.moved())), List.of("loss")),
            new KeyMetrics(List.of(new Figure("loss", "loss", change -> change.heldOut("loss") + change.moved())),
                    List.of("mean_token_accuracy", "entropy")));

    /**
     * A metric with its texts.
     *
     * @param metric name in {@code metrics.jsonl}
     * @param label short name for the progress line
     * @param description describes the change of the metric as part of a sentence
     */
    record Figure(String metric, String label, Function<MetricChange, String> description) {}

    /** Selects the key metrics for a run that reports these names; empty if no name matches. */
    public static KeyMetrics of(Collection<String> names) {
        return ALL.stream().map(each -> each.among(names)).filter(each -> !each.watched().isEmpty()).findFirst()
                .orElse(new KeyMetrics(List.of(), List.of()));
    }

    private KeyMetrics among(Collection<String> names) {
        return new KeyMetrics(watched.stream().filter(figure -> names.contains(figure.metric())).toList(),
                secondary.stream().filter(names::contains).toList());
    }

    /** Returns the names of all key metrics. */
    public List<String> names() {
        return Stream.concat(watched.stream().map(Figure::metric), secondary.stream()).toList();
    }

    /**
     * Summarizes the changes of a run in one sentence without a full stop. It says "rose" or "fell" only if the change
     * is larger than the noise.
     *
     * @param step step of the saved weights
     * @param time duration of the training
     */
    public static String sentence(RunHistory history, StepNoise noise, long step, Duration time) {
        List<String> parts = new ArrayList<>();
        for (Figure figure : of(history.names()).watched()) {
            MetricChange.of(history, noise, figure.metric(), step, time).map(figure.description())
                    .ifPresent(parts::add);
        }
        String text = String.join("; ", parts);
        if (text.isEmpty()) {
            return step == 0
                    ? "Nothing was learned"
                    : "The change up to step " + step
                            + " is unknown: its values in metrics.jsonl are missing or not finite";
        }
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /**
     * The first setting to try if a run has hardly moved its loss or reward.
     *
     * @param step step of the saved weights
     * @param rate peak learning rate; empty if the advice must keep it
     */
    public static Optional<Advice> stagnationAdvice(RunHistory history, StepNoise noise, long step,
            OptionalDouble rate) {
        Advice remedy = remedy(history, step, rate);
        String metric = history.names().contains("reward") ? "reward" : "loss";
        // A few reversed pairs make a scorer's loss noisy, so its accuracy shows progress earlier.
        boolean learned = MetricChange.of(history, noise, "accuracy", step, Duration.ZERO)
                .filter(change -> change.isClear() && change.last() > change.first()).isPresent();
        return MetricChange.of(history, noise, metric, step, Duration.ZERO)
                .filter(change -> step >= ENOUGH_STEPS && !learned && (change.isNoise()
                        || Math.abs(change.last() - change.first()) < SMALL_CHANGE * Math.abs(change.first())))
                .map(change -> new Advice("the " + change.heldOut(metric) + " has hardly moved. " + remedy.action(),
                        remedy.changes()));
    }

    /** Whether an online run has rewards to learn from, but its policy is known to have stayed near the initial one. */
    public static boolean needsHigherRate(RunHistory history, long step) {
        return !(history.curve("frac_reward_zero_std").mean(0, step) > MOST)
                && Math.abs(history.last("objective/kl").orElse(Double.NaN)) < SMALL_KL;
    }

    /** The first setting to try after a run without a gain. A policy that has moved needs more completions. */
    public static Advice remedy(RunHistory history, long step, OptionalDouble rate) {
        if (history.curve("frac_reward_zero_std").mean(0, step) > MOST) {
            return Advice.of("Nearly all completions of a prompt have the same reward, so they teach nothing."
                    + " First try a higher "
                    + (history.curve("completions/clipped_ratio").mean(0, step) > MOST
                            ? "max_completion_length: nearly all completions are truncated."
                            : "num_generations, or a graded reward."));
        }
        boolean online = history.names().contains("reward");
        double highest = online ? HIGH_ONLINE_RATE : HIGH_RATE;
        return rate.isPresent() && rate.getAsDouble() < highest && (!online || needsHigherRate(history, step))
                ? Advice.of("First try learning_rate " + Numbers.scientific(Math.min(highest, 10 * rate.getAsDouble()))
                        + " instead of " + Numbers.scientific(rate.getAsDouble()) + ".")
                : Advice.of("First try more steps").with("max_steps", 4 * step);
    }
}
