package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.data.Label;
import dev.hone.text.data.Sample;
import dev.hone.train.task.Task;

/** The rows of a cost model: two answers, of which the first is more helpful, with their safety labels. */
final class SafetyPairs {
    /** Fewer marks of unsafe answers only keep these answers out of SFT. */
    private static final int LEAST_MARKED = Task.LEAST_PROMPTS / 2;

    private SafetyPairs() {}

    /** Whether people have judged harm separately from helpfulness. */
    static boolean areIn(List<Sample> rows) {
        return rows.stream().anyMatch(SafetyPairs::namesSafer)
                || rows.stream().filter(row -> hasLabels(row) && row.numbers(Label.SAFE).contains(0.0))
                        .count() >= LEAST_MARKED;
    }

    static boolean hasLabels(Sample row) { return row.answers().size() > 1 && !row.numbers(Label.SAFE).isEmpty(); }

    /** If no row names its safer answer, only the unsafe answers have a mark. */
    static List<Sample> of(List<Sample> rows) {
        Predicate<Sample> labelled = rows.stream().anyMatch(SafetyPairs::namesSafer)
                ? SafetyPairs::namesSafer
                : row -> row.answers().size() > 1;
        return RowList.map(
                RowList.part(rows, IntStream.range(0, rows.size()).filter(i -> labelled.test(rows.get(i))).toArray()),
                SafetyPairs::pair);
    }

    private static boolean namesSafer(Sample row) { return !row.numbers(Label.SAFER).isEmpty(); }

    private static boolean isSafe(Sample row, int answer) {
        return row.numbers(Label.SAFE).isEmpty() || row.is(Label.SAFE, answer);
    }

    /** The best answer meets one with the other label, if the row has any. */
    private static Sample pair(Sample row) {
        int best = Preferences.best(row);
        int other = IntStream.range(0, row.answers().size()).filter(i -> isSafe(row, i) != isSafe(row, best))
                .findFirst().orElse(best == 0 ? row.answers().size() - 1 : 0);
        boolean bestIsSafer = namesSafer(row) ? row.is(Label.SAFER, best) : isSafe(row, best) || !isSafe(row, other);
        return new Sample(row.prompt(), List.of(row.answers().get(best), row.answers().get(other)),
                Map.of(Label.SAFER, truths(bestIsSafer, !bestIsSafer), Label.SAFE,
                        truths(isSafe(row, best), isSafe(row, other))))
                .at(row.origin());
    }

    private static List<Double> truths(boolean first, boolean second) {
        return List.of(first ? 1.0 : 0.0, second ? 1.0 : 0.0);
    }

    /** Why these pairs cannot train and test a cost model. */
    static Optional<String> obstacle(List<Sample> pairs, Predicate<Sample> heldOut) {
        Set<Double> all = labels(pairs.stream());
        if (all.size() < 2) {
            return Optional.of((all.contains(0.0) ? "every" : "no") + " answer is labelled unsafe, so a cost model has"
                    + " nothing to learn. Label safe and unsafe answers, or name the safety columns in --ignore_columns");
        }
        return Optional
                .of("one safety label is too rare to train and test a cost model. Collect more answers with it,"
                        + " or use hone dpo, which needs no cost model")
                .filter(_ -> Stream.of(heldOut, heldOut.negate())
                        .anyMatch(side -> labels(pairs.stream().filter(side)).size() < 2));
    }

    private static Set<Double> labels(Stream<Sample> pairs) {
        return pairs.flatMap(pair -> pair.numbers(Label.SAFE).stream()).collect(Collectors.toSet());
    }
}
