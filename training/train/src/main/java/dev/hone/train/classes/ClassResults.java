package dev.hone.train.classes;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.decision.DecisionRule;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;

/**
 * The scores of a classifier for some rows, with their right labels.
 *
 * @param scores [rows][classes]
 * @param targets the ascending indices of each row's labels; -1 for a label that the model lacks
 */
public record ClassResults(ClassifierSpec spec, List<double[]> scores, List<List<Integer>> targets) {
    private static final int BINS = 15;
    private static final double MOST_TEMPERATURE = 20;

    /** The labels of an encoded row. */
    public static List<Integer> targets(Map<Label, List<Double>> numbers) {
        return numbers.getOrDefault(Label.CLASSES, numbers.getOrDefault(Label.SCORE, List.of())).stream()
                .map(Double::intValue).toList();
    }

    /** Scores encoded rows. */
    public static ClassResults of(RewardScorer scorer, List<Example> rows) {
        return new ClassResults(scorer.model().classifier(),
                scorer.score(rows.stream().map(row -> row.sequence(0)).toList()),
                rows.stream().map(row -> targets(row.numbers())).toList());
    }

    public int size() { return scores.size(); }

    public List<Integer> labels(int row) { return spec.labels(scores.get(row)); }

    /** Whether a row gets exactly its labels. */
    public boolean isRight(int row) { return labels(row).equals(targets.get(row)); }

    public double confidence(int row) { return spec.confidence(scores.get(row)); }

    public double accuracy() { return IntStream.range(0, size()).filter(this::isRight).count() / (double) size(); }

    public ClassResults part(int[] rows) {
        return new ClassResults(spec, RowList.part(scores, rows), RowList.part(targets, rows));
    }

    public ClassResults with(ClassifierSpec other) { return new ClassResults(other, scores, targets); }

    /** Divides the scores by a temperature. */
    public ClassResults scaled(double temperature) {
        return new ClassResults(spec,
                scores.stream().map(row -> Arrays.stream(row).map(score -> score / temperature).toArray()).toList(),
                targets);
    }

    /** The temperature with the lowest loss. Each of several labels counts as a choice between two classes. */
    public double temperature() {
        if (!spec.multiLabel()) { return temperature(scores, row -> targets.get(row).getFirst()); }
        int width = scores.getFirst().length;
        return temperature(RowList.derived(size() * width, i -> new double[]{0, scores.get(i / width)[i % width]}),
                i -> targets.get(i / width).contains(i % width) ? 1 : 0);
    }

    /**
     * Temperature scaling (arXiv 1706.04599). As in Platt scaling, 1 / (rows + 2) of each target is uniform. So rows
     * without a mistake do not lead to certainty.
     */
    private static double temperature(List<double[]> scores, IntUnaryOperator target) {
        double smoothing = 1.0 / (scores.size() + 2);
        return bisect(1 / MOST_TEMPERATURE, MOST_TEMPERATURE, tried -> {
            double slope = 0;
            for (int row = 0; row < scores.size(); row++) {
                double[] logits = scores.get(row);
                double[] shares = DecisionRule.softmax(logits, tried);
                slope -= (1 - smoothing) * logits[target.applyAsInt(row)];
                for (int k = 0; k < logits.length; k++) {
                    slope += (shares[k] - smoothing / logits.length) * logits[k];
                }
            }
            return slope > 0;
        });
    }

    /** Finds the only minimum of a loss, on a logarithmic scale. */
    private static double bisect(double low, double high, DoublePredicate tooLow) {
        if (high / low <= 1.0001) { return low; }
        double middle = Math.sqrt(low * high);
        return tooLow.test(middle) ? bisect(middle, high, tooLow) : bisect(low, middle, tooLow);
    }

    /** The slope of the {@link ClassifierSpec} whose confidences fit these rows best. Its targets are smoothed as Platt's. */
    public double slope() {
        double[] leads = scores.stream().mapToDouble(DecisionRule::lead).toArray();
        double[] rights = IntStream.range(0, size())
                .mapToDouble(row -> (isRight(row) ? size() + 1.0 : 1.0) / (size() + 2)).toArray();
        return bisect(0.1, 100, slope -> {
            ClassResults tried = with(spec.withSlope(slope));
            return IntStream.range(0, size()).mapToDouble(row -> (tried.confidence(row) - rights[row]) * leads[row])
                    .sum() <= 0;
        });
    }

    /** The mean cross-entropy at the best temperature. Scores that are only larger do not lower it. */
    public double calibratedLoss() {
        ClassResults calibrated = scaled(temperature());
        return IntStream.range(0, size()).mapToDouble(calibrated::loss).average().orElseThrow();
    }

    /** The negative logarithm of the probability of a row's labels. */
    double loss(int row) {
        double[] shares = spec.probabilities(scores.get(row));
        double loss = 0;
        for (int k = 0; k < shares.length; k++) {
            boolean given = targets.get(row).contains(k);
            if (given || spec.multiLabel()) { loss -= Math.log(Math.max(1e-12, given ? shares[k] : 1 - shares[k])); }
        }
        return loss;
    }

    /** The mean gap between confidence and accuracy, in bins of confidence. */
    public double calibrationError() {
        double[] gaps = new double[BINS];
        for (int row = 0; row < size(); row++) {
            gaps[Math.min(BINS - 1, (int) (confidence(row) * BINS))] += confidence(row) - (isRight(row) ? 1 : 0);
        }
        return Arrays.stream(gaps).map(Math::abs).sum() / size();
    }

    /** The F1 over all pairs of a row and a label. */
    double microF1() {
        long both = 0;
        long either = 0;
        for (int row = 0; row < size(); row++) {
            List<Integer> found = labels(row);
            both += found.stream().filter(targets.get(row)::contains).count();
            either += found.size() + targets.get(row).size();
        }
        return either == 0 ? 1 : 2.0 * both / either;
    }

    /** The rows whose confidence reaches a threshold. */
    ClassResults answered(double threshold) {
        return part(IntStream.range(0, size()).filter(row -> confidence(row) >= threshold).toArray());
    }

    /** The F1 of several labels, and the effect of a threshold, as far as the classifier has them. */
    public Map<String, Double> figures() {
        Map<String, Double> figures = new LinkedHashMap<>();
        if (spec.multiLabel()) { figures.put("micro_f1", microF1()); }
        if (spec.threshold() > 0) {
            ClassResults answered = answered(spec.threshold());
            figures.put("answered_share", answered.size() / (double) size());
            if (answered.size() > 0) { figures.put("answered_accuracy", answered.accuracy()); }
        }
        return figures;
    }
}
