package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WorseAnswers;

/** Finds the answers that became worse between two measurements. */
final class Regressions {
    /** The most answers of each kind. */
    private static final int SHOWN = 6;
    /** A smaller fall of the word overlap is usually only another wording. */
    private static final double OVERLAP_FALL = 0.15;

    private Regressions() {}

    static WorseAnswers of(Measurement before, Measurement after) {
        List<RunVerdict.Answer> general = new ArrayList<>();
        for (int i : fallen(Metric.GENERAL, before, after, Math.min(before.general().size(), after.general().size()))) {
            GeneralQuestions.Reply reply = after.general().get(i);
            general.add(new RunVerdict.Answer(reply.question(), reply.expected(), before.general().get(i).text(),
                    reply.text()));
        }
        return new WorseAnswers(task(before, after), general);
    }

    private static List<RunVerdict.Answer> task(Measurement before, Measurement after) {
        Metric metric = after.task().isOfReplies() ? after.task() : Metric.OVERLAP;
        List<Measurement.Reply> old = graded(before);
        List<Measurement.Reply> now = graded(after);
        List<RunVerdict.Answer> answers = new ArrayList<>();
        for (int i : fallen(metric, before, after, Math.min(old.size(), now.size()))) {
            answers.add(new RunVerdict.Answer(now.get(i).prompt(), now.get(i).expected(), old.get(i).text(),
                    now.get(i).text()));
        }
        return answers;
    }

    /** A run on pairs grades its samples instead of its greedy replies. */
    private static List<Measurement.Reply> graded(Measurement measured) {
        return measured.samples().isEmpty() ? measured.replies() : measured.samples();
    }

    /** The places of the largest falls among the first values of a metric. */
    private static List<Integer> fallen(Metric metric, Measurement before, Measurement after, int count) {
        double[] old = before.of(metric);
        double[] now = after.of(metric);
        double least = metric == Metric.OVERLAP ? OVERLAP_FALL : 0;
        return IntStream.range(0, Math.min(count, Math.min(old.length, now.length)))
                .filter(i -> old[i] - now[i] > least).boxed().sorted(Comparator.comparingDouble(i -> now[i] - old[i]))
                .limit(SHOWN).toList();
    }
}
