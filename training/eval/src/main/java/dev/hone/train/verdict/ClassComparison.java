package dev.hone.train.verdict;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.decision.ClassSpelling;
import dev.hone.model.head.RewardModel;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.train.classes.ClassReport;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.loop.Subject;
import dev.hone.train.report.Metric;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.Replacement.Pair;

/**
 * Compares a classifier with the one that it replaces. Each reads the texts as it does in a service, and their classes are
 * matched by name. So they can have different encoders and different classes.
 *
 * @param model the new classifier, which the run has saved
 */
record ClassComparison(TextClassifier replaced, RewardModel model, Subject subject, JobSettings settings,
        Runnable guard) {
    private static final int MOST_OLDER = 2000;
    private static final int ROWS_TOGETHER = 64;

    /** The results of the replaced classifier on the rows and the examples of a measurement. */
    Measurement measureLike(Measurement after) {
        List<Sample> checked = switch (subject) {
            case Subject.Validated folds ->
                RowList.part(folds.rows(), PromptGroups.independent(folds.rows(), List.of()));
            default -> CheckRows.of(((Subject.Scorer) subject).data(), settings, model.backbone()).samples();
        };
        int[] shown = subject instanceof Subject.Validated
                ? Arrays.copyOf(CheckBudget.draw(checked.size()), after.scored().size())
                : IntStream.range(0, after.scored().size()).toArray();
        Measurement all = measure(replaced, checked.subList(0, Math.max(after.sources().size(), shown.length)));
        return all.showing(RowList.part(all.scored(), shown));
    }

    /** Both saved classifiers on training rows that both have learned. */
    Pair older(List<Sample> training, Predicate<Sample> learned) {
        List<Sample> rows = RowList.spaced(RowList.part(training, places(training, learned)), MOST_OLDER);
        if (rows.isEmpty()) { return Pair.NONE; }
        try (TextClassifier saved = new TextClassifier(settings.run().out().resolve("model"),
                settings.model().dtype(),
                model.backbone().device())) {
            return new Pair(measure(replaced, rows), measure(saved, rows));
        }
    }

    /** The cross-validation of the older rows, without and with the new rows. The folds are the same. */
    Optional<Replacement.Validated> validated(Predicate<Sample> learned) {
        if (!(subject instanceof Subject.Validated folds)) { return Optional.empty(); }
        int[] older = places(folds.rows(), learned);
        if (older.length == folds.rows().size()) { return Optional.empty(); }
        List<Sample> rows = RowList.part(folds.rows(), older);
        ClassResults among = folds.results().get().part(older);
        return folds.ofPart().apply(older).map(alone -> new Replacement.Validated(
                new Pair(measured(rows, alone), measured(rows, among)),
                IntStream.range(0, older.length).filter(row -> alone.isRight(row) && !among.isRight(row)
                        && Math.min(alone.confidence(row), among.confidence(row)) >= ClassReport.CONFIDENT).count()));
    }

    private static int[] places(List<Sample> rows, Predicate<Sample> wanted) {
        return IntStream.range(0, rows.size()).filter(row -> wanted.test(rows.get(row))).toArray();
    }

    private List<String> names(List<Integer> labels) { return labels.stream().map(model.labelNames()::get).toList(); }

    private Measurement measured(List<Sample> rows, ClassResults results) {
        return measured(rows, IntStream.range(0, rows.size()).mapToObj(row -> names(results.labels(row))).toList());
    }

    private Measurement measure(TextClassifier classifier, List<Sample> rows) {
        List<List<String>> answers = new ArrayList<>();
        for (int from = 0; from < rows.size(); from += ROWS_TOGETHER) {
            guard.run();
            classifier
                    .score(rows.subList(from, Math.min(rows.size(), from + ROWS_TOGETHER)).stream().map(this::plain)
                            .toList())
                    .forEach(scored -> answers.add(scored.prediction().labels()));
        }
        return measured(rows, answers);
    }

    /** The first text of a pair ends with the new classifier's separator. */
    private Sample plain(Sample row) {
        String first = row.prompt().text();
        return TextClassifier
                .row(first.substring(0, Math.max(0, first.length() - model.classifier().separator().length())),
                        ClassColumns.text(row))
                .at(row.origin());
    }

    private Measurement measured(List<Sample> rows, List<List<String>> answers) {
        double[] right = new double[rows.size()];
        List<Measurement.Scored> scored = new ArrayList<>();
        List<Measurement.Source> sources = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Sample row = rows.get(i);
            List<String> expected = names(ClassResults.targets(row.numbers()));
            List<String> found = answers.get(i).stream().map(this::spelled).sorted().toList();
            right[i] = Set.copyOf(found).equals(Set.copyOf(expected)) ? 1 : 0;
            scored.add(new Measurement.Scored(ScorerProbe.text(row).strip(), String.join(", ", expected),
                    String.join(", ", found)));
            sources.add(new Measurement.Source(i, row.origin()));
        }
        return new Measurement(Metric.ACCURACY, Map.of(Metric.ACCURACY, right), List.of(), List.of(), scored)
                .from(sources);
    }

    /** A class as the new classifier writes it. */
    private String spelled(String name) {
        int index = ClassSpelling.index(model.labelNames(), name);
        return index < 0 ? name : model.labelNames().get(index);
    }
}
