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
    private static final List<KeyMetrics> ALL = List.of(new KeyMetrics(
            List.of(new Figure("reward", "reward", change -> "mean " + change.heldOut("reward") + change.moved()),
                    new Figure("completions/mean_length", "length", Change::longer),
                    new Figure("objective/kl", "kl",
                            change -> String.format(Locale.ROOT, "%.1f nats from the start", change.last()))),
            List.of()),
            new KeyMetrics(List.of(
                    new Figure("rewards/accuracies", "accuracy",
                            change -> "the model favours the better answer in " + change.share("pairs")),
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
    record Figure(String metric, String label, Function<Change, String> description) {}

    /** Selects the key metrics for a run that reports these names; empty if no name matches. */
    public static KeyMetrics of(Collection<String> names) {
        return ALL.stream().map(each -> each.among(names)).filter(each -> !each.watched().isEmpty()).findFirst()
                .orElse(new KeyMetrics(List.of(), List.of()));
    }

    private KeyMetrics among(Collection<String> names) {
        return new KeyMetrics(watched.stream().filter(figure -> names.contains(figure.metric())).toList(),
                secondary.stream().filter(names::contains).toList());
    }

    /** @deprecated Use {@link #secondary}. */
    @Deprecated
    public List<String> beside() { return secondary; }

    /** Returns the names of all key metrics. */
    public List<String> names() {
        return Stream.concat(watched.stream().map(Figure::metric), secondary.stream()).toList();
    }

    /**
     * Summarizes the changes of a run in one sentence without a full stop.
     *
     * @param step step of the saved weights
     * @param time duration of the training
     */
    public static String sentence(RunHistory history, long step, Duration time) {
        String text = of(history.names()).watched().stream().flatMap(figure -> Change
                .of(history, figure.metric(), step, time).stream().map(change -> figure.description().apply(change)))
                .collect(Collectors.joining("; "));
        return text.isEmpty()
                ? "Nothing was learned"
                : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /**
     * The change of a metric during a run.
     *
     * @param first value on held-out data before the run, or the mean over the first tenth of the steps
     * @param last value on held-out data with the saved weights, or the mean over the last tenth of the steps
     * @param held whether the values are from held-out data
     * @param time duration of the training
     */
    record Change(double first, double last, boolean held, Duration time) {
        private static final double TENTH = 0.1;

        /**
         * Computes the change of a metric; empty if it has no finite values.
         *
         * @param step step of the saved weights
         */
        static Optional<Change> of(RunHistory history, String metric, long step, Duration time) {
            Curve evaluated = history.curve("eval_" + metric);
            Curve trained = history.curve(metric);
            double part = Math.max(1, TENTH * step);
            boolean held = evaluated.size() > 1 && evaluated.xs()[0] == 0;
            Change change = held
                    ? new Change(evaluated.ys()[0], evaluated.nearest(step), true, time)
                    : new Change(trained.mean(0, part), trained.mean(step - part, step), false, time);
            return Double.isFinite(change.first + change.last) ? Optional.of(change) : Optional.empty();
        }

        /** Prefixes a noun with "held-out" if the values are from held-out data. */
        String heldOut(String noun) { return (held ? "held-out " : "") + noun; }

        /** {@code " fell from 2.31 to 1.42 in 3 min 10 s"}. */
        String moved() {
            double size = Math.max(Math.abs(first), Math.abs(last));
            int decimals = size >= 100 ? 0 : size >= 10 ? 1 : size >= 0.1 ? 2 : 1 - (int) Math.floor(Math.log10(size));
            String from = fixed(first, decimals);
            String to = fixed(last, decimals);
            return (from.equals(to)
                    ? " stayed at " + to
                    : (first < last ? " rose" : " fell") + " from " + from + " to " + to)
                    + " in " + Numbers.duration(time);
        }

        private static String fixed(double value, int decimals) {
            return value == 0 ? "0" : String.format(Locale.ROOT, "%." + decimals + "f", value);
        }

        /** {@code "81 % of held-out pairs, up from 48 %"}. */
        String share(String rows) {
            long from = Math.round(100 * first);
            long to = Math.round(100 * last);
            return to + " % of " + heldOut(rows)
                    + (from == to ? ", as before" : ", " + (from < to ? "up" : "down") + " from " + from + " %");
        }

        /** {@code "answers are 12 tokens shorter"}. */
        String longer() {
            long tokens = Math.round(last - first);
            return "answers are " + (tokens == 0
                    ? "as long as before"
                    : Math.abs(tokens) + (Math.abs(tokens) == 1 ? " token " : " tokens ")
                            + (tokens < 0 ? "shorter" : "longer"));
        }
    }
}
