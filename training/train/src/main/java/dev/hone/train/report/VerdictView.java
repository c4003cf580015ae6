package dev.hone.train.report;

import module java.base;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.hone.train.report.RunVerdict.Alternative;
import dev.hone.train.report.RunVerdict.Change;
import dev.hone.train.report.RunVerdict.Check;

/**
 * The checks and the alternatives of a verdict, as the report and the board show them.
 *
 * @param measure the metric of the bars, and the number of its rows
 * @param bars the trained model, and then its alternatives; empty if nothing was compared
 */
public record VerdictView(List<Line> checks, String measure, List<ReportPage.Bar> bars) {
    private static final Pattern INTERVAL = Pattern.compile("(?s)(.*) \\((95 % interval[^()]*)\\)");
    private static final Map<String, String> TITLES = Map.of("task", "Task", "chance", "Better than a guess",
            "alternative", "Alternative without training", "forgetting", "General knowledge", "collapse", "Collapse",
            "gaming", "Gaming of the score", "exploitable", "Spoiled answers", "cost", "Cost", "answers", "Style");
    private static final Map<String, String> ALTERNATIVES = Map.of("few_shot", "examples in the prompt", "nearest_row",
            "nearest training row");
    private static final Map<String, String> SHARES = Map.of("exact", "Right answers", "overlap",
            "Word overlap with the expected answers", "preference", "Pairs in the right order", "accuracy", "Accuracy",
            "wins", "Win rate");
    private static final Set<String> LOWER_IS_BETTER = Set.of("loss", "surprise", "error", "cost");

    /** The result of a check at a glance. */
    public enum Mark {
        PASSED,
        FAILED,
        /** The check has not failed, but it gives no assurance either. */
        DOUBTFUL,
        /** A figure without a rule. */
        REMARK;

        @JsonValue
        @Override public String toString() { return name().toLowerCase(Locale.ROOT); }
    }

    /** @param interval of the compared figures; can be empty */
    public record Line(Mark mark, String title, String text, String interval) {}

    public static VerdictView of(RunVerdict verdict) {
        Optional<Check> task = verdict.checks().stream()
                .filter(check -> check.kind().equals("task") && check.change().isPresent()).findFirst();
        List<Line> lines = new ArrayList<>();
        for (Check check : verdict.mainChecks()) {
            Matcher parts = INTERVAL.matcher(check.text());
            boolean divided = parts.matches();
            boolean needsGain = task.equals(Optional.of(check)) || check.name().contains(Check.OF);
            lines.add(new Line(mark(check, needsGain, verdict), TITLES.getOrDefault(check.kind(), check.kind()),
                    divided ? parts.group(1) : check.text(), divided ? parts.group(2) : ""));
        }
        List<Alternative> others = verdict.alternatives();
        boolean ofOneRun = others.stream().map(Alternative::name).distinct().count() == others.size();
        if (others.isEmpty() || !ofOneRun) {
            others = task.flatMap(Check::change).stream().map(change -> new Alternative("initial_model",
                    change.metric(), change.rows(), change.before(), change.after(), change.low(), change.high()))
                    .toList();
        }
        return others.isEmpty() ? new VerdictView(lines, "", List.of()) : withBars(lines, others);
    }

    private static Mark mark(Check check, boolean needsGain, RunVerdict verdict) {
        if (check.failed()) { return Mark.FAILED; }
        if (check.change().isPresent()) {
            Change change = check.change().get();
            boolean gain = LOWER_IS_BETTER.contains(change.metric()) ? change.high() < 0 : change.low() > 0;
            boolean forgotten = check.kind().equals("forgetting") && change.high() < 0; // allowed for a specialist
            boolean undecided = check.kind().equals("task") && verdict.verdict() == RunVerdict.Outcome.UNCHECKED;
            return forgotten || needsGain && (!gain || undecided) ? Mark.DOUBTFUL : Mark.PASSED;
        }
        return switch (check.kind()) {
            case "answers" -> Mark.REMARK;
            case "collapse" -> check.text().contains("no sign in") ? Mark.PASSED : Mark.DOUBTFUL;
            case "exploitable" -> check.text().contains("wins of") && !verdict.findings().contains(check.kind())
                    ? Mark.PASSED
                    : Mark.REMARK;
            default -> Mark.DOUBTFUL;
        };
    }

    /** A slow alternative may have answered only the first rows. Its bar then has their number. */
    private static VerdictView withBars(List<Line> lines, List<Alternative> others) {
        Alternative whole = others.stream().max(Comparator.comparingInt(Alternative::rows)).orElseThrow();
        Map<String, Double> values = new LinkedHashMap<>(Map.of("trained model", whole.model()));
        for (Alternative other : others) {
            values.put(ALTERNATIVES.getOrDefault(other.name(), other.name().replace('_', ' '))
                    + (other.rows() < whole.rows() ? " (" + other.rows() + " rows)" : ""), other.value());
        }
        boolean share = SHARES.containsKey(whole.metric());
        double lowest = Math.min(0, Collections.min(values.values()));
        double range = share ? 1 : Math.max(0, Collections.max(values.values())) - lowest;
        List<ReportPage.Bar> bars = new ArrayList<>();
        values.forEach((name, value) -> bars.add(new ReportPage.Bar(name, range > 0 ? (value - lowest) / range : 0,
                String.format(Locale.ROOT, share ? "%.0f %%" : "%.3g", share ? 100 * value : value))));
        return new VerdictView(lines,
                SHARES.getOrDefault(whole.metric(), "Mean " + whole.metric()) + " on " + whole.rows() + " rows"
                        + (LOWER_IS_BETTER.contains(whole.metric()) ? "; lower is better" : ""),
                bars);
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
