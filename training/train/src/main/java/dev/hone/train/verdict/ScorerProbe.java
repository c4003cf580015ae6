package dev.hone.train.verdict;

import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.DataReport;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Measures a reward model or a classifier: its accuracy, or its error if it predicts numbers.
 *
 * @param shown number of rows whose scores the report shows
 */
public record ScorerProbe(RewardModel model, CheckRows rows, Tokenizer tokenizer, int shown) implements TaskProbe {
    private static final int ROWS_TOGETHER = 32;

    public ScorerProbe(RewardModel model, TrainingData data, JobSettings settings) {
        this(model, CheckRows.of(data, settings, model.backbone()), data.tokenizer(), settings.run().samples());
    }

    @Override public double trainedTokens() { return rows.trained(); }

    @Override public Supplier<Measurement> open(CheckBudget budget) {
        List<Example> read = rows.first(budget.requireRows(rows.trained(), rows.cost(model.backbone())));
        return () -> measure(read, budget.guard());
    }

    private boolean predictsNumbers() { return rows.kind() == DataKind.GRADED && model.labels() == 1; }

    private Measurement measure(List<Example> read, Runnable guard) {
        RewardScorer scorer = new RewardScorer(model, 4 * CheckBudget.MICROBATCH);
        List<double[]> outputs = new ArrayList<>();
        for (int from = 0; from < read.size(); from += ROWS_TOGETHER) {
            guard.run();
            outputs.addAll(outputs(scorer, read.subList(from, Math.min(read.size(), from + ROWS_TOGETHER))));
        }
        Metric task = predictsNumbers() ? Metric.ERROR : Metric.ACCURACY;
        double[] values = IntStream.range(0, read.size()).mapToDouble(i -> value(read.get(i), outputs.get(i)))
                .toArray();
        return new Measurement(task, rows.heldOut(),
                Map.of(task, values, Metric.GUESS, guesses(read, outputs), Metric.LENGTH_GAP,
                        rows.kind() == DataKind.PREFERENCES ? CheckRows.lengthGaps(read) : new double[0]),
                List.of(), examples(scorer));
    }

    /** For each row, the scores of its answers, steps or classes. */
    private List<double[]> outputs(RewardScorer scorer, List<Example> part) {
        if (rows.kind() == DataKind.STEPS) { return scorer.steps(part); }
        List<double[]> scores = scorer.score(
                part.stream().flatMap(row -> IntStream.range(0, row.packed().sequences()).mapToObj(row::sequence))
                        .toList());
        List<double[]> outputs = new ArrayList<>();
        int from = 0;
        for (Example row : part) {
            outputs.add(scores.subList(from, from + row.packed().sequences()).stream().flatMapToDouble(Arrays::stream)
                    .toArray());
            from += row.packed().sequences();
        }
        return outputs;
    }

    private double value(Example row, double[] scores) {
        return switch (rows.kind()) {
            case GRADED -> graded(row.numbers(Label.SCORE).getFirst(), scores);
            case STEPS -> IntStream.range(0, scores.length)
                    .mapToDouble(i -> (scores[i] > 0.5) == row.is(Label.CORRECT, i) ? 1 : 0).average()
                    .orElse(Double.NaN);
            case SAFETY ->
                row.is(Label.SAFER, 0) ? CheckRows.win(scores[1], scores[0]) : CheckRows.win(scores[0], scores[1]);
            case RANKED -> ordered(row.numbers(Label.PLACE), scores);
            default -> CheckRows.win(scores[0], scores[1]);
        };
    }

    private double graded(double target, double[] scores) {
        if (predictsNumbers()) { // the error in the unit of the data, although the scores are normalised
            double zero = normalised(0);
            return Math.abs((scores[0] - zero) / (normalised(1) - zero) - target);
        }
        return IntStream.range(0, scores.length).allMatch(i -> i == (int) target || scores[i] < scores[(int) target])
                ? 1
                : 0;
    }

    private double normalised(double raw) {
        return model.normaliser().map(each -> each.apply(new double[]{raw})[0]).orElse(raw);
    }

    private static double ordered(List<Double> places, double[] scores) {
        DoubleStream.Builder wins = DoubleStream.builder();
        for (int i = 0; i < places.size(); i++) {
            for (int j = 0; j < places.size(); j++) {
                if (places.get(i) < places.get(j)) { wins.add(CheckRows.win(scores[i], scores[j])); }
            }
        }
        return wins.build().average().orElse(Double.NaN);
    }

    /** What each row would get from the outputs for any row. This allows for labels of unequal frequency. */
    private double[] guesses(List<Example> read, List<double[]> outputs) {
        double positive = outputs.stream().flatMapToDouble(Arrays::stream).map(score -> score > 0.5 ? 1 : 0).average()
                .orElse(0);
        return read.stream().mapToDouble(row -> switch (rows.kind()) {
            case GRADED -> outputs.stream().mapToDouble(scores -> value(row, scores)).average().orElseThrow();
            case STEPS -> row.numbers(Label.CORRECT).stream().mapToDouble(label -> label != 0 ? positive : 1 - positive)
                    .average().orElse(Double.NaN);
            default -> 0.5;
        }).toArray();
    }

    private List<Map.Entry<String, String>> examples(RewardScorer scorer) {
        List<Map.Entry<String, String>> examples = new ArrayList<>();
        for (Example row : rows.first(shown)) {
            for (Map.Entry<String, Encoded> answer : DataReport.named(row, rows.kind())) {
                double[] scores = scorer.score(List.of(answer.getValue())).getFirst();
                String label = model.meaning().classes().isEmpty()
                        ? answer.getKey()
                        : model.meaning().classes().get(row.numbers(Label.SCORE).getFirst().intValue());
                examples.add(Map.entry(
                        label + ": " + tokenizer.decodeWithoutSpecialTokens(answer.getValue().ids()).strip(),
                        describe(scores)));
            }
        }
        return examples;
    }

    /** The name of the most probable class, or else all scores. */
    private String describe(double[] scores) {
        List<String> classes = model.meaning().classes();
        return classes.isEmpty()
                ? Arrays.stream(scores).mapToObj(score -> String.format(Locale.ROOT, "%.3f", score))
                        .collect(Collectors.joining(", "))
                : classes.get(IntStream.range(0, scores.length).boxed().max(Comparator.comparingDouble(i -> scores[i]))
                        .orElseThrow());
    }
}
