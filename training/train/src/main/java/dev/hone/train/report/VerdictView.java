package dev.hone.train.report;

import module java.base;
import dev.hone.train.report.RunVerdict.Alternative;

/**
 * The checks and the alternatives of a verdict, as the report and the board show them.
 *
 * @param measure the metric of the bars, and the number of its rows
 * @param bars the trained model, and then its alternatives; empty if nothing was compared
 * @param advice with the names that the settings have in the form of the board
 */
public record VerdictView(List<Line> checks, String measure, List<ReportPage.Bar> bars, String advice) {
    private static final Map<String, String> TITLES = Map.of("chance", "Better than a guess",
            "alternative", "Alternative without training", "forgetting", "General knowledge",
            "gaming", "Gaming of the score", "exploitable", "Spoiled answers", "answers", "Style",
            "replaced", "Replaced model", "older_rows", "Older rows", "shortcut", "Refusals and copies",
            "everyday", "Everyday requests");
    private static final Map<String, String> ALTERNATIVES = Map.of("few_shot", "examples in the prompt", "nearest_row",
            "nearest training row");

    /** @param interval of the compared figures; can be empty */
    public record Line(Verdict.Status mark, String title, String text, String interval) {}

    public static VerdictView of(Verdict verdict) {
        List<Line> lines = verdict.mainChecks().stream().map(check -> new Line(check.status(),
                TITLES.getOrDefault(check.kind(), capitalised(check.kind())), check.sentence(),
                check.interval().orElse("")))
                .toList();
        String advice = verdict.next().text((key, value) -> key + " " + Advice.format(value), ", ");
        List<Alternative> others = verdict.alternatives();
        Optional<Alternative> replaced = verdict.checks().stream().limit(1)
                .filter(check -> check.kind().equals("replaced"))
                .flatMap(check -> check.change().stream()).map(change -> change.against("replaced_model")).findFirst();
        if (replaced.isPresent()) { return withBars(lines, List.of(replaced.get()), advice); }
        boolean ofOneRun = others.stream().map(Alternative::name).distinct().count() == others.size();
        if (others.isEmpty() || !ofOneRun) {
            others = verdict.checks().stream().filter(check -> check.kind().equals("task") && check.counts())
                    .flatMap(check -> check.change().stream()).limit(1).map(change -> change.against("initial_model"))
                    .toList();
        }
        return others.isEmpty() ? new VerdictView(lines, "", List.of(), advice) : withBars(lines, others, advice);
    }

    /** The model's result on its task, such as "accuracy 94 %"; empty if it was not measured. */
    public static Optional<String> figure(Verdict verdict) {
        return verdict.checks().stream()
                .filter(check -> List.of("task", "replaced").contains(check.kind()) && check.counts())
                .flatMap(check -> check.change().stream()).findFirst()
                .map(change -> Metric.of(change.metric()).label() + " "
                        + Metric.of(change.metric()).number(change.after()));
    }

    /** A slow alternative may have answered only the first rows. Its bar then has their number. */
    private static VerdictView withBars(List<Line> lines, List<Alternative> others, String advice) {
        Alternative whole = others.stream().max(Comparator.comparingInt(Alternative::rows)).orElseThrow();
        Map<String, Double> values = new LinkedHashMap<>(Map.of("trained model", whole.model()));
        for (Alternative other : others) {
            values.put(ALTERNATIVES.getOrDefault(other.name(), other.name().replace('_', ' '))
                    + (other.rows() < whole.rows() ? " (" + other.rows() + " rows)" : ""), other.value());
        }
        Metric metric = Metric.of(whole.metric());
        boolean ofWins = metric == Metric.PROMPTS_WON;
        if (ofWins) { values.put("initial model", 1 - Math.round(100 * whole.model()) / 100.0); } // the sum is 100 %
        double lowest = Math.min(0, Collections.min(values.values()));
        double range = metric.isShare() ? 1 : Math.max(0, Collections.max(values.values())) - lowest;
        List<ReportPage.Bar> bars = new ArrayList<>();
        values.forEach((name, value) -> bars
                .add(new ReportPage.Bar(name, range > 0 ? (value - lowest) / range : 0, metric.number(value))));
        String rows = ofWins ? " prompts; a tie counts half" : metric.sign() < 0 ? " rows; lower is better" : " rows";
        return new VerdictView(lines, capitalised(metric.label()) + " on " + whole.rows() + rows, bars, advice);
    }

    private static String capitalised(String text) {
        return text.isEmpty() ? text : Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    /** The list of the checks. Each mark is also a word, for screen readers. */
    String checksMarkup() {
        StringBuilder items = new StringBuilder();
        for (Line line : checks) {
            items.append("""
                    <li class="%1$s"><span class="mark" role="img" aria-label="%1$s" title="%1$s"></span>\
                    <div><b>%2$s</b><p>%3$s</p><small>%4$s</small></div></li>
                    """.formatted(line.mark(), ReportPage.escape(line.title()), ReportPage.escape(line.text()),
                    ReportPage.escape(line.interval())));
        }
        return checks.isEmpty() ? "" : "<ul class=\"card checks\">\n" + items + "</ul>\n";
    }
}
