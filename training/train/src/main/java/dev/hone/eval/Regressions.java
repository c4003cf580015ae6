package dev.hone.eval;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.Comparison.Verdict;
import dev.hone.reward.Score;

/** Finds the scores that became worse in an evaluation, for {@code fail_if_worse}. */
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
    static List<String> of(Evaluation.Result result, boolean grouped, Set<String> unweighted) {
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
}
