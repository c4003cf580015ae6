package dev.hone.train.classes;

import static dev.hone.train.report.ReportPage.row;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;

/** Collects the lines and the tables that a run reports about its classifier. */
public final class ClassReport {
    /** In the description of a run's data, it precedes the column of the classes. */
    public static final String SCHEMA = "; classes in ";
    /** A class with this probability is a clear answer. */
    public static final double CONFIDENT = 0.8;
    private static final int LINE = 100;
    private static final int TABLE_ROWS = 30;
    private static final int PRINTED_ROWS = 3;
    private static final double[] SHARES = {1, 0.9, 0.8, 0.7, 0.5, 0.25};
    /** A label is suspect if it has at most this probability. */
    private static final double IMPROBABLE = 0.1;
    private static final double IMPROBABLE_OF_SEVERAL = 0.02;

    private final ClassNames classes;
    private final List<String> lines = new ArrayList<>();
    private final Map<String, List<Map<String, String>>> tables = new LinkedHashMap<>();

    public ClassReport(ClassNames classes) { this.classes = classes; }

    /** The classes with their numbers of rows, as many as fit a line. */
    public static String counts(ClassNames classes) {
        int all = classes.names().size();
        if (classes.areAnswers()) { return all + " answers of a FAQ"; }
        return listed(all + (classes.isMultiLabel() ? " labels, of which a text can have several" : " classes")
                + ", with their rows: ",
                IntStream.range(0, all)
                        .mapToObj(k -> ClassNames.excerpt(classes.names().get(k)) + " " + classes.count(k)).toList(),
                ", ");
    }

    /** The first entry, and as many further ones as fit a line. */
    private static String listed(String heading, List<String> entries, String between) {
        StringBuilder line = new StringBuilder(heading).append(entries.getFirst());
        for (String entry : entries.subList(1, entries.size())) {
            if (line.length() + entry.length() > LINE) { return line + between + "more in the report"; }
            line.append(between).append(entry);
        }
        return line.toString();
    }

    public List<String> lines() { return List.copyOf(lines); }

    /** By heading. The last table has the classes. */
    public Map<String, List<Map<String, String>>> tables() {
        Map<String, List<Map<String, String>>> all = new LinkedHashMap<>(tables);
        all.put("Classes", IntStream.range(0, classes.names().size())
                .mapToObj(k -> row("class", names(List.of(k)), "rows", Integer.toString(classes.count(k)))).toList());
        return all;
    }

    private String names(List<Integer> labels) {
        return labels.isEmpty()
                ? "no label"
                : labels.stream().map(classes.names()::get).map(ClassNames::excerpt).collect(Collectors.joining(", "));
    }

    private static String percent(double share) { return String.format(Locale.ROOT, "%.1f %%", 100 * share); }

    private static String number(double value) { return String.format(Locale.ROOT, "%.3f", value); }

    /**
     * Adds the accuracy, its relation to the share of answered texts, and the confusions.
     *
     * @param source such as "held-out"
     */
    public void accuracy(ClassResults results, String source) {
        lines.add(source + " accuracy: " + percent(results.accuracy()) + " of " + results.size() + " rows"
                + (results.spec().multiLabel()
                        ? " have exactly their labels; micro F1 " + number(results.microF1())
                        : ""));
        double[] confidences = IntStream.range(0, results.size()).mapToDouble(results::confidence).sorted().toArray();
        List<Map<String, String>> rows = new ArrayList<>();
        for (double threshold : DoubleStream.of(SHARES)
                .map(share -> confidences[(int) ((1 - share) * confidences.length)]).distinct().toArray()) {
            ClassResults answered = results.answered(threshold);
            rows.add(row("answered", percent(answered.size() / (double) results.size()), "accuracy",
                    percent(answered.accuracy()),
                    "decline_below", number(Math.floor(1000 * threshold) / 1000)));
        }
        tables.put("Accuracy against the share of answered texts, on " + results.size() + " " + source + " rows", rows);
        confusions(results);
    }

    /** Adds the threshold, if the classifier has a useful one. */
    public void threshold(ClassResults test) {
        double least = test.spec().threshold();
        if (least == 0 || least == ClassifierSpec.DECLINES_ALL) { return; }
        lines.add("the classifier declines texts below the confidence " + number(least) + test.spec().promise()
                .map(promise -> ", and answers " + percent(test.answered(least).size() / (double) test.size()) + " of "
                        + test.size() + " test rows; it promises " + words(promise))
                .orElse("; it promises no accuracy"));
    }

    /** Explains why the test rows do not support a promise. */
    public static String unpromised(ClassifierSpec.Promise wanted, ClassResults test) {
        int needed = DeclineRule.rowsNeeded(wanted);
        if (test.spec().threshold() != ClassifierSpec.DECLINES_ALL) {
            return "target_accuracy is not promised, because a FAQ has too few rows to test it: give at least " + needed
                    + " questions in other words as eval_data";
        }
        return (test.size() < needed
                ? "too few rows to promise " + words(wanted) + ": found " + test.size()
                        + " test rows, expected at least " + needed
                : "no threshold shows " + words(wanted) + " on " + test.size()
                        + " test rows: the model is not good enough, or the rows are too few")
                + ". So the classifier declines every text. Add rows or eval_data, lower target_accuracy, or set"
                + " decline_below instead";
    }

    private static String words(ClassifierSpec.Promise promise) {
        return percent(promise.accuracy()) + " accuracy with " + percent(promise.confidence()) + " confidence";
    }

    private void confusions(ClassResults results) {
        Map<List<List<Integer>>, Integer> counts = new LinkedHashMap<>();
        for (int row = 0; row < results.size(); row++) {
            if (results.isRight(row)) { continue; }
            List<Integer> missed = new ArrayList<>(results.targets().get(row));
            List<Integer> added = new ArrayList<>(results.labels(row));
            added.removeAll(missed);
            missed.removeAll(results.labels(row));
            counts.merge(List.of(missed, added), 1, Integer::sum);
        }
        List<Map<String, String>> rows = counts.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> -each.getValue()))
                .limit(TABLE_ROWS)
                .map(each -> row("rows", each.getValue().toString(), "expected", names(each.getKey().getFirst()),
                        "found", names(each.getKey().getLast())))
                .toList();
        tables.put("Commonest confusions", rows);
        if (rows.isEmpty()) { return; }
        String mistake = classes.areAnswers() ? "%s × \"%s\" taken for \"%s\"" : "%s × %s taken for %s";
        lines.add(listed("commonest mistakes: ", rows.stream()
                .map(row -> mistake.formatted(row.get("rows"), row.get("expected"), row.get("found"))).toList(), "; "));
    }

    /** Adds the training rows whose labels are probably wrong, the least probable first. */
    public void wrongLabels(ClassResults results, List<Sample> samples) {
        int[] suspects = suspects(results);
        List<Map<String, String>> rows = IntStream.of(suspects).limit(TABLE_ROWS).mapToObj(i -> {
            Sample sample = samples.get(i);
            return row("row", sample.origin().toString(), "text",
                    ClassNames.excerpt(sample.prompt().text() + " " + ClassColumns.text(sample)),
                    "label", names(results.targets().get(i)), "probably", names(results.labels(i)), "confidence",
                    number(results.confidence(i)));
        }).toList();
        tables.put("Training rows whose labels are probably wrong", rows);
        if (!rows.isEmpty()) { lines.add("training rows whose labels are probably wrong: " + suspects.length); }
        rows.stream().limit(PRINTED_ROWS)
                .forEach(row -> lines.add("  " + row.get("row") + ": labelled " + row.get("label") + ", probably "
                        + row.get("probably") + ": " + row.get("text")));
    }

    /**
     * A row is suspect if its label is improbable and another class is probable. Of several labels, only those count that
     * the model usually finds, as in confident learning (Northcutt et al., arXiv 1911.00068).
     */
    static int[] suspects(ClassResults results) {
        List<double[]> shares = results.scores().stream().map(results.spec()::probabilities).toList();
        Map<Integer, DoubleSummaryStatistics> usual = new HashMap<>();
        for (int row = 0; row < results.size(); row++) {
            for (int label : results.targets().get(row)) {
                usual.computeIfAbsent(label, _ -> new DoubleSummaryStatistics()).accept(shares.get(row)[label]);
            }
        }
        double[] losses = IntStream.range(0, results.size()).mapToDouble(results::loss).toArray();
        IntPredicate suspect = row -> {
            double[] own = shares.get(row);
            List<Integer> given = results.targets().get(row);
            if (results.spec().multiLabel()) {
                return IntStream.range(0, own.length)
                        .anyMatch(k -> usual.containsKey(k)
                                && usual.get(k).getAverage() > (given.contains(k) ? 1 - IMPROBABLE : 0.5)
                                && (given.contains(k) ? own[k] : 1 - own[k]) <= IMPROBABLE_OF_SEVERAL);
            }
            int found = results.labels(row).getFirst();
            return own[given.getFirst()] <= IMPROBABLE && own[found] >= CONFIDENT;
        };
        return IntStream.range(0, results.size()).filter(suspect).boxed()
                .sorted(Comparator.comparingDouble(row -> -losses[row]))
                .mapToInt(row -> row).toArray();
    }
}
