package dev.hone.eval;

import static dev.hone.train.report.ReportPage.row;

import module java.base;

import dev.hone.eval.statistics.Comparison;
import dev.hone.reward.Score;
import dev.hone.reward.answer.FieldAccuracy;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.Verdict;

/** Writes the HTML report of an evaluation: scores with intervals, the comparison, and the changed answers. */
final class EvaluationReport {
    private static final int MAX_LISTED = 30;

    private EvaluationReport() {}

    static ReportPage page(Evaluation.Result result, String model, Optional<String> other, Optional<Verdict> verdict,
            GuidelineReport guidelines) {
        String rows = result.rows();
        ReportPage page = verdict.map(each -> each.header("Evaluation", each.headline()))
                .orElseGet(() -> new ReportPage("Evaluation", result.headline())).subtitle(
                        model + other.map(name -> " compared with " + name).orElse("") + " · " + result.answers().size()
                                + " " + rows);
        guidelines.addTo(page);
        verdict.ifPresent(each -> each.addChecks(page));
        page.table("Scores", result.scores().stream().map(score -> scoreRow(score, rows)).toList());
        for (ScoreSummary score : result.scores()) {
            if (score.value() >= 0 && score.value() <= 1 && score.other().isPresent()) {
                ScoreSummary.Other before = score.other().get();
                page.bars(score.name(),
                        List.of(new ReportPage.Bar("before", before.value(), ScoreSummary.number(before.value())),
                                new ReportPage.Bar("now", score.value(), ScoreSummary.number(score.value()))));
            }
        }
        if (result.hasFields()) {
            FieldAccuracy accuracy = result.fields();
            page.table("Fields", accuracy.fields().stream().map(field -> row("field", field.name(), "accuracy",
                    ScoreSummary.number(field.accuracy()), rows, Integer.toString(field.rows()))).toList());
            page.table("Most frequent confusions", accuracy.confusions().stream().limit(MAX_LISTED)
                    .map(each -> row("field", each.field(), "expected", each.expected(), "found", each.found(),
                            rows, Integer.toString(each.count())))
                    .toList());
        }
        result.arena().ifPresent(arena -> page.table("Reward and cost", arena.counts().entrySet().stream()
                .map(count -> row("answers", count.getKey(), rows, count.getValue().toString())).toList()));
        page.table("Questions to check", result.findings().stream().map(finding -> row(rows,
                Integer.toString(finding.count()), "problem", finding.what(), "where",
                String.join(", ", finding.places()) + (finding.count() > finding.places().size() ? ", …" : "")))
                .toList());
        List<Integer> worse = changed(result, -1);
        List<Integer> better = changed(result, 1);
        if (other.isPresent()) {
            page.answers("Answers that became worse (" + worse.size() + ")", answers(result, worse));
            page.answers("Answers that became better (" + better.size() + ")", answers(result, better));
        }
        List<Integer> rest = IntStream.range(0, result.answers().size()).boxed()
                .filter(i -> !worse.contains(i) && !better.contains(i)).toList();
        return page.folded().answers(other.isPresent() ? "Other answers" : "Answers", answers(result, rest));
    }

    private static Map<String, String> scoreRow(ScoreSummary score, String rows) {
        Map<String, String> row = row("score", score.name(), "value", ScoreSummary.number(score.value()),
                "95 % interval",
                score.range().orElse(""),
                rows, score.judged() + " of " + score.questions());
        score.other().ifPresent(other -> {
            row.put("before", ScoreSummary.number(other.value()));
            row.put("difference", other.change());
            row.put("result",
                    other.conclusion()
                            + (other.verdict() == Comparison.Verdict.NO_DIFFERENCE && other.needed().isPresent()
                                    ? String.format(Locale.ROOT, "; %,d %s could tell", other.needed().getAsLong(),
                                            rows)
                                    : ""));
        });
        if (!score.settings().isEmpty()) { row.put("settings", score.settings()); }
        return row;
    }

    /** Returns the questions whose answers have a lower (−1) or higher (1) score than before. */
    private static List<Integer> changed(Evaluation.Result result, int sign) {
        return IntStream.range(0, result.answers().size()).boxed().filter(i -> {
            Score now = result.answers().get(i).total();
            Optional<Score> before = result.others().get(i).map(Answer::total);
            return now.usable() && before.map(Score::usable).orElse(false)
                    && Math.signum(now.total() - before.orElseThrow().total()) == sign;
        }).toList();
    }

    private static List<ReportPage.Answers> answers(Evaluation.Result result, List<Integer> which) {
        return which.stream().limit(MAX_LISTED).map(i -> {
            Map<String, String> given = new LinkedHashMap<>();
            List<String> expected = result.expected().get(i);
            if (!expected.isEmpty()) { given.put("Expected", String.join("\n", expected)); }
            result.others().get(i).ifPresent(before -> given.put("Before" + scored(before), before.text()));
            given.put("Now" + scored(result.answers().get(i)), result.answers().get(i).text());
            result.decodings()
                    .forEach((name, all) -> given.put("With " + name + scored(all.get(i)), all.get(i).text()));
            return new ReportPage.Answers(result.answers().get(i).question(), given);
        }).toList();
    }

    private static String scored(Answer answer) {
        return answer.total().usable() ? " (" + ScoreSummary.number(answer.total().total()) + ")" : "";
    }
}
