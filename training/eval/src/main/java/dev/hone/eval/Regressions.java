package dev.hone.eval;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.reward.Score;

/** Finds the scores that fail an evaluation, by {@code min_score} and {@code fail_if_worse}. */
final class Regressions {
    private Regressions() {}

    /** Whether significantly fewer answers have a score than the other model's answers. */
    static boolean losesScores(String name, List<Answer> answers, List<Optional<Answer>> others) {
        Function<Answer, Score> scored = answer -> Score.of(answer.score(name).usable());
        return ScoreSummary
                .of(name, answers.stream().map(scored).toList(),
                        others.stream().map(other -> other.map(scored)).toList())
                .other().filter(other -> other.verdict() == Verdict.WORSE).isPresent();
    }

    /** The scores that became worse. All groups share one error rate, since chance makes one of many groups look worse. */
    private static List<String> of(Evaluation.Result result, boolean grouped, Set<String> unweighted) {
        Predicate<ScoreSummary> isGroup = score -> grouped && score.name().contains("/");
        int groups = (int) result.scores().stream().filter(isGroup).filter(score -> score.other().isPresent()).count();
        List<String> faults = new ArrayList<>();
        for (ScoreSummary score : result.scores()) {
            score.other().filter(other -> other.verdict() == Verdict.WORSE)
                    .filter(other -> !isGroup.test(score) || Comparison.holdsAmong(other.interval(), groups))
                    .ifPresent(other -> faults.add(name(score, other)));
            if (!isGroup.test(score) && !unweighted.contains(score.name())
                    && losesScores(score.name(), result.answers(), result.others())) {
                faults.add(score.name() + " could score fewer answers than before ("
                        + String.join("; ", score.missing().keySet()) + ")");
            }
        }
        return faults;
    }

    private static String name(ScoreSummary score, ScoreSummary.Other other) {
        return score.name() + " became worse: " + ScoreSummary.number(score.value()) + ", before "
                + ScoreSummary.number(other.value());
    }

    /** The scores that miss their limits, and with {@code fail_if_worse} those that became worse. */
    static List<String> faults(Evaluation.Result result, EvaluationSettings settings, List<NamedMetric> textMetrics,
            String judgeScore, Set<String> unweighted) {
        List<String> faults = new ArrayList<>();
        settings.limits().forEach((name, limit) -> {
            ScoreSummary score = name.equals(Evaluation.TOTAL) ? result.total() : result.score(name);
            boolean metric = !score.settings().isEmpty() && !name.equals(judgeScore);
            double reached = metric ? score.value() : score.atLeast();
            boolean lower = textMetrics.stream()
                    .anyMatch(kind -> kind.key().equals(name) && kind.lowerIsBetter());
            if (!(lower ? reached <= limit : reached >= limit)) {
                faults.add(name + " is " + ScoreSummary.number(reached) + ", expected at "
                        + (lower ? "most " : "least ") + ScoreSummary.number(limit)
                        + (metric || score.missing().isEmpty()
                                ? ""
                                : " (questions without a score, which count as 0: "
                                        + (score.questions() - score.judged()) + ")"));
            }
        });
        if (settings.failIfWorse()) {
            result.scores().stream().filter(score -> score.name().equals(judgeScore))
                    .filter(score -> score.interval().map(interval -> interval.high() < 0.5).orElse(false))
                    .forEach(score -> faults.add("the judge prefers the previous answers: win rate "
                            + ScoreSummary.number(score.value())));
            faults.addAll(of(result, !settings.groupBy().isEmpty(), unweighted));
        }
        return faults;
    }
}
