package dev.hone.train.verdict;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.train.data.PromptRow;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WorseAnswers;

/** Finds the answers that became worse between two measurements. */
final class Regressions {
    /** The most answers of each kind. */
    private static final int SHOWN = 6;
    /** The most older rows of a classifier. */
    private static final int LOST_ROWS = 30;

    private Regressions() {}

    static WorseAnswers of(Measurement before, Measurement after) {
        List<RunVerdict.Answer> general = new ArrayList<>();
        for (int i : fallen(Metric.GENERAL, before, after, Math.min(before.general().size(), after.general().size()),
                SHOWN)) {
            GeneralQuestions.Reply reply = after.general().get(i);
            general.add(new RunVerdict.Answer(reply.question(), reply.expected(), before.general().get(i).text(),
                    reply.text()));
        }
        return new WorseAnswers(task(before, after), general);
    }

    /** The rows with another class or another reply. Rows that got worse come first. */
    static List<RunVerdict.Answer> changed(Measurement before, Measurement after) {
        List<RunVerdict.Answer> changed = new ArrayList<>(ofReplaced(before, after));
        for (int i = 0; i < Math.min(before.scored().size(), after.scored().size()); i++) {
            changed.add(classes(before, after, i));
        }
        for (int i = 0; i < Math.min(before.replies().size(), after.replies().size()); i++) {
            changed.add(replies(before.replies().get(i), after.replies().get(i)));
        }
        return changed.stream().filter(row -> !row.before().equals(row.after())).distinct().toList();
    }

    static RunVerdict.Answer classes(Measurement before, Measurement after, int row) {
        Measurement.Scored scored = after.scored().get(row);
        return new RunVerdict.Answer(scored.text(), scored.expected(), before.scored().get(row).score(),
                scored.score());
    }

    static RunVerdict.Answer replies(Measurement.Reply before, Measurement.Reply after) {
        List<Message> turns = after.input().messages();
        boolean continued = turns.stream().filter(turn -> turn.role() != Role.SYSTEM).count() > 1;
        String prompt = continued ? PromptRow.dialogue(turns) : after.prompt();
        return new RunVerdict.Answer(prompt, after.expected(), before.text(), after.text());
    }

    /** The older rows that a classifier has lost, or else the replies that became worse. */
    static List<RunVerdict.Answer> ofReplaced(Measurement before, Measurement after) {
        if (after.scored().isEmpty()) { return task(before, after); }
        return fallen(Metric.ACCURACY, before, after, after.scored().size(), LOST_ROWS).stream()
                .map(row -> classes(before, after, row)).toList();
    }

    private static List<RunVerdict.Answer> task(Measurement before, Measurement after) {
        Metric metric = after.task().isOfReplies() ? after.task() : Metric.OVERLAP;
        List<Measurement.Reply> old = graded(before);
        List<Measurement.Reply> now = graded(after);
        return fallen(metric, before, after, Math.min(old.size(), now.size()), SHOWN).stream()
                .map(i -> replies(old.get(i), now.get(i))).toList();
    }

    /** A run on pairs grades its samples instead of its greedy replies. */
    private static List<Measurement.Reply> graded(Measurement measured) {
        return measured.samples().isEmpty() ? measured.replies() : measured.samples();
    }

    /** The places of the largest falls among the first values of a metric. */
    private static List<Integer> fallen(Metric metric, Measurement before, Measurement after, int count, int most) {
        double[] old = before.of(metric);
        double[] now = after.of(metric);
        double least = metric == Metric.OVERLAP ? Closeness.OVERLAP_FALL : 0;
        return IntStream.range(0, Math.min(count, Math.min(old.length, now.length)))
                .filter(i -> old[i] - now[i] > least).boxed().sorted(Comparator.comparingDouble(i -> now[i] - old[i]))
                .limit(most).toList();
    }
}
