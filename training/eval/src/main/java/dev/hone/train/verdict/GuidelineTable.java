package dev.hone.train.verdict;

import dev.hone.eval.statistics.Sample;
import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.guideline.Ruling;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.report.Advice;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.GuidelineReport.Decision;
import dev.hone.train.report.GuidelineReport.Row;
import dev.hone.train.report.GuidelineReport.Share;
import dev.hone.train.report.Metric;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Measurement.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the answers of two models by each guideline. The answers to one prompt count once.
 *
 * @param replies of the later model
 * @param before the rulings on the earlier model's answers to the same prompts; empty without such a model
 */
public record GuidelineTable(List<Reply> replies, List<Assessment> before, List<Assessment> after) {
    private static final String ALL = "All guidelines together";
    private static final int WORST = 6;

    public static GuidelineTable of(GuidelineReward reward, List<RewardInput> before, List<Reply> after) {
        return new GuidelineTable(after, reward.assess(before),
                reward.assess(after.stream().map(Reply::input).toList()));
    }

    /** A row of the table, with its value for an answer. */
    private record Line(String text, boolean hard, ToDoubleFunction<Assessment> value) {}

    private List<Line> lines() {
        List<Ruling> rulings = after.getFirst().rulings();
        return Stream.concat(
                IntStream.range(0, rulings.size()).mapToObj(i -> new Line(rulings.get(i).guideline().text(),
                        rulings.get(i).guideline().isHard(), each -> each.rulings().get(i).value())),
                Stream.of(new Line(ALL, false, each -> each.keepsAll().totalOrNaN()))).toList();
    }

    private Optional<Difference> change(Line line) {
        return Difference.of(Metric.KEPT, before.stream().mapToDouble(line.value).toArray(),
                after.stream().mapToDouble(line.value).toArray(), new Measurement(Metric.KEPT, Map.of(), replies));
    }

    /** The change of all together, and the guidelines that got worse or have no result. A hard one then prevents {@code better}. */
    public Stream<CheckResult> checks() {
        if (after.isEmpty()) { return Stream.empty(); }
        List<CheckResult> checks = new ArrayList<>();
        change(lines().getLast()).ifPresent(all -> checks.add(CheckResult.of(CheckName.GUIDELINE,
                all.improved() ? Status.PASSED : Status.DOUBTFUL, "answers that keep all guidelines" + all.movement(""))
                .with(all).with(Effect.MENTIONED)));
        for (Line line : lines().subList(0, lines().size() - 1)) {
            change(line).filter(Difference::worsened).ifPresent(fall -> checks.add(CheckResult.of(CheckName.GUIDELINE,
                    line.hard ? Status.FAILED : Status.DOUBTFUL,
                    "answers that keep \"" + line.text + "\"" + fall.movement(""))
                    .with(fall).with(line.hard ? Effect.HARM : Effect.MENTIONED)));
            if (share(line, after).isEmpty()) {
                checks.add(
                        CheckResult.doubtful(CheckName.GUIDELINE, "\"" + line.text + "\" was not checked on any answer")
                                .with(Effect.MENTIONED));
            }
        }
        List<Ruling> opinions = Stream.concat(before.stream(), after.stream()).flatMap(each -> each.rulings().stream())
                .filter(Ruling::byRater).toList();
        if (!opinions.isEmpty() && opinions.stream().noneMatch(Ruling::isBroken)) {
            checks.add(CheckResult
                    .doubtful(CheckName.GUIDELINE,
                            "the rater has found no broken guideline, so check it with hone audit")
                    .with(Effect.MENTIONED));
        }
        return checks.stream();
    }

    /** The guideline that the later model breaks most often, with a remedy; empty if it breaks none. */
    public Optional<Advice> advice() {
        return Assessment.countBroken(after).entrySet().stream()
                .max(Map.Entry.comparingByValue()).map(most -> Advice.of("Read the worst answers in the report. "
                        + most.getValue() + " of " + after.size() + " break \"" + most.getKey().text()
                        + "\" More prompts, more steps or a stronger teacher can help."));
    }

    private Optional<Share> share(Line line, List<Assessment> all) {
        double[] means = IntStream.range(0, all.size()).boxed()
                .filter(i -> !Double.isNaN(line.value.applyAsDouble(all.get(i))))
                .collect(Collectors.groupingBy(i -> replies.get(i).row(),
                        Collectors.averagingDouble(i -> line.value.applyAsDouble(all.get(i)))))
                .values().stream().mapToDouble(Double::doubleValue).toArray();
        if (means.length == 0) { return Optional.empty(); }
        Interval interval = Sample.interval(means).orElseGet(() -> Sample.share(means[0], means.length));
        return Optional.of(new Share(Sample.mean(means), interval.low(), interval.high(), means.length));
    }

    public GuidelineReport report() {
        if (after.isEmpty()) { return GuidelineReport.NONE; }
        List<Integer> worst = IntStream.range(0, after.size()).boxed().filter(i -> !after.get(i).broken().isEmpty())
                .sorted(Comparator.comparingDouble(i -> after.get(i).reward().totalOrNaN())).limit(WORST).toList();
        return new GuidelineReport(
                lines().stream().map(line -> new Row(line.text, line.hard, share(line, before), share(line, after)))
                        .toList(),
                worst.stream().map(i -> new ReportPage.Answers(replies.get(i).shown(replies.get(worst.getFirst())),
                        ReportPage.row("Answer", replies.get(i).answer(), "Broken", after.get(i).faults()))).toList(),
                IntStream.range(0, after.size()).mapToObj(this::checked).toList());
    }

    private GuidelineReport.Checked checked(int place) {
        List<Decision> decisions = after.get(place).rulings().stream().map(each -> new Decision(each.guideline().text(),
                each.state().name().toLowerCase(Locale.ROOT).replace('_', ' '), each.reason(), each.byRater()))
                .toList();
        return new GuidelineReport.Checked(replies.get(place).prompt(), replies.get(place).answer(), decisions);
    }
}
