package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.classes.FittedHead;
import dev.hone.train.classes.WordCounts;
import dev.hone.train.loop.Subject;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;

/**
 * Measures the head of a frozen model by cross-validation. Each row is held out once, also for the alternatives. Copies of
 * a text count once.
 *
 * @param checked the rows that count
 * @param shown the number of rows whose classes the report shows
 */
record FoldProbe(Subject.Validated subject, int[] checked, int shown, Runnable guard) implements TaskProbe {
    @Override public RowKind rows() { return RowKind.HELD_OUT; }

    @Override public double trainedTokens() { return 0; }

    /** The scores are known, so all rows fit. */
    @Override public void plan(CheckBudget budget) {}

    private Measurement accuracy(IntPredicate right, List<Measurement.Scored> examples) {
        return new Measurement(Metric.ACCURACY,
                Map.of(Metric.ACCURACY, IntStream.of(checked).mapToDouble(row -> right.test(row) ? 1 : 0).toArray()),
                List.of(), List.of(), examples).from(
                        IntStream.of(checked)
                                .mapToObj(row -> new Measurement.Source(row, subject.rows().get(row).origin()))
                                .toList());
    }

    @Override public Measurement measure(Model model) {
        ClassResults results = subject.results().get();
        List<String> classes = ((RewardModel) model).labelNames();
        return accuracy(results::isRight,
                IntStream.of(CheckBudget.draw(checked.length)).limit(shown).map(i -> checked[i])
                        .mapToObj(row -> new Measurement.Scored(ScorerProbe.text(subject.rows().get(row)).strip(),
                                ScorerProbe.names(classes, results.targets().get(row)),
                                ScorerProbe.names(classes, results.labels(row))))
                        .toList());
    }

    @Override public Map<Alternative, Measurement> alternatives(Model initial, Measurement measured) {
        ClassResults results = subject.results().get();
        List<List<Integer>> targets = results.targets();
        int[] folds = subject.folds();
        BitSet counted = new BitSet();
        for (int fold : IntStream.of(folds).distinct().toArray()) {
            int[] kept = IntStream.range(0, folds.length).filter(row -> folds[row] != fold).toArray();
            int[] held = IntStream.range(0, folds.length).filter(row -> folds[row] == fold).toArray();
            List<List<Integer>> found = new WordCounts(texts(kept), guard).classify(RowList.part(targets, kept),
                    results.spec().multiLabel(), texts(held));
            for (int i = 0; i < held.length; i++) { counted.set(held[i], found.get(i).equals(targets.get(held[i]))); }
        }
        List<Integer> commonest = CheckRows.commonest(targets.stream()).orElseThrow();
        return Map.of(Alternative.COMMONEST_CLASS, accuracy(row -> targets.get(row).equals(commonest), List.of()),
                Alternative.WORD_COUNTS, accuracy(counted::get, List.of()));
    }

    private List<String> texts(int[] places) {
        return RowList.map(RowList.part(subject.rows(), places), ScorerProbe::text);
    }

    @Override public List<CheckResult> finalChecks() {
        return List
                .of(CheckResult.of(CheckName.NOTE, Status.REMARK, "each row was held out once, in " + FittedHead.FOLDS
                        + " folds; the saved head is fitted on all rows, and the encoder is unchanged"));
    }
}
