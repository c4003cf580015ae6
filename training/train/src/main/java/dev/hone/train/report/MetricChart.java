package dev.hone.train.report;

import module java.base;
import tools.jackson.databind.json.JsonMapper;

/**
 * A chart of a report, drawn by {@code charts.js}. It shows a metric with its evaluation, or the chosen and rejected
 * values of a metric together.
 *
 * @param across label of the x-axis: steps, or a quantity that doubles from point to point
 * @param logarithmic whether the y-axis is logarithmic, which requires positive values
 */
record MetricChart(String title, String across, boolean logarithmic, List<Line> lines) {
    private static final String STEPS = "step";
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String EVALUATION = "eval_";
    private static final Set<String> UNDRAWN = Set.of("epoch", "num_tokens");
    private static final int ENOUGH_TO_SMOOTH = 30;
    private static final double SPREAD_FOR_LOG = 50;
    /** Number of ranges for thinning curves, about one per pixel. */
    private static final int STRETCHES = 250;

    enum Style {
        LINE, FAINT, SMOOTH, DOTS
    }

    /**
     * One curve.
     *
     * @param colour index of the colour, shared by a curve and its smoothed version
     * @param y values rounded to five digits; NaN and infinities are written by name
     */
    record Line(String name, Style style, int colour, double[] x, double[] y) {
        static Line of(String name, Style style, int colour, Curve curve) {
            Curve drawn = curve.thinned(STRETCHES);
            return new Line(name, style, colour, drawn.xs(), Arrays.stream(drawn.ys())
                    .map(y -> Double.isFinite(y) ? new BigDecimal(y).round(new MathContext(5)).doubleValue() : y)
                    .toArray());
        }
    }

    /** Returns charts of the key metrics. */
    static List<MetricChart> key(RunHistory history) {
        return KeyMetrics.of(history.names()).names().stream().map(name -> of(name, List.of(name), history)).toList();
    }

    /** Returns charts of all other metrics. */
    static List<MetricChart> others(RunHistory history) {
        List<String> key = KeyMetrics.of(history.names()).names();
        Map<String, Set<String>> groups = groups(
                history.names().stream().filter(name -> isInformative(name, history.curve(name))).toList());
        groups.keySet().removeAll(key);
        return groups.entrySet().stream().map(group -> of(group.getKey(), group.getValue(), history)).toList();
    }

    /**
     * Hides times, which the report shows as shares, and metrics that are always 0, such as most clip ratios and error
     * counts.
     */
    private static boolean isInformative(String name, Curve curve) {
        return name.contains("groups/")
                || !name.startsWith("time/") && !(name.contains("/") && curve.smallest() == 0 && curve.largest() == 0);
    }

    /** Groups training metrics by chart title. Evaluation metrics belong to the training metric of the same name. */
    static Map<String, Set<String>> groups(List<String> names) {
        return names.stream().filter(name -> !name.equals("eval_runtime") && !name.matches("eval_.*_per_second"))
                .map(name -> name.startsWith(EVALUATION) ? name.substring(EVALUATION.length()) : name)
                .filter(name -> !UNDRAWN.contains(name))
                .collect(Collectors.groupingBy(name -> name.replaceAll("/(chosen|rejected)$", ""), LinkedHashMap::new,
                        Collectors.toCollection(TreeSet::new)));
    }

    private static MetricChart of(String title, Iterable<String> metrics, RunHistory history) {
        List<Line> lines = new ArrayList<>();
        boolean spread = true;
        int colour = 0;
        for (String metric : metrics) {
            boolean alone = metric.equals(title);
            String name = alone ? "train" : metric.substring(metric.lastIndexOf('/') + 1);
            Curve training = history.curve(metric);
            if (training.size() >= ENOUGH_TO_SMOOTH && !steady(training)) {
                lines.add(Line.of(name, Style.FAINT, colour, training));
                lines.add(Line.of("smoothed", Style.SMOOTH, colour++, training.smoothed()));
            } else if (training.size() > 0) { lines.add(Line.of(name, Style.LINE, colour++, training)); }
            Curve evaluation = history.curve(EVALUATION + metric);
            if (evaluation.size() > 0) {
                lines.add(Line.of(alone ? "held-out" : "held-out " + name, Style.DOTS, colour++, evaluation));
            }
            spread &= training.smallest() > 0 && training.largest() > SPREAD_FOR_LOG * training.median()
                    && (evaluation.size() == 0 || evaluation.smallest() > 0);
        }
        return new MetricChart(title, STEPS, spread, lines);
    }

    /** Returns whether a curve needs no smoothing, such as a learning rate schedule. */
    private static boolean steady(Curve curve) {
        double travelled = 0;
        for (int i = 1; i < curve.size(); i++) {
            double move = Math.abs(curve.ys()[i] - curve.ys()[i - 1]);
            travelled += Double.isFinite(move) ? move : 0;
        }
        return travelled <= 3 * (curve.largest() - curve.smallest());
    }

    /**
     * Returns the HTML element for the chart. Its label for screen readers contains the first and last value of each
     * curve.
     */
    String markup() {
        String altText = lines.stream().map(line -> Arrays.stream(line.y()).filter(Double::isFinite).toArray()).filter(
                values -> values.length > 0).map(
                        values -> Numbers.value(values[0]) + " to " + Numbers.value(values[values.length - 1]))
                .collect(Collectors.joining(", "));
        String name = ReportPage.escape(title);
        String caption = Optional.ofNullable(MetricTitle.ALL.get(title))
                .map(plain -> "<figcaption>%s</figcaption><p class=\"meaning\">%s <code>%s</code></p>"
                        .formatted(ReportPage.escape(plain.title()), ReportPage.escape(plain.meaning()), name))
                .orElse("<figcaption>" + name + "</figcaption>");
        return """
                <figure class="card">%s<div role="img" aria-label="%s" data-chart="%s"></div></figure>
                """.formatted(caption, ReportPage.escape(altText), ReportPage.escape(JSON.writeValueAsString(this)));
    }
}
