package dev.hone.train.verdict;

import dev.hone.train.report.RowKind;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.DataReport;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.classes.WordCounts;
import dev.hone.train.loop.Subject;
import dev.hone.train.offline.RewardQuality;
import dev.hone.train.offline.SpoiledWins;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.Deadline;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.spoiled.SpoiledPairs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures a reward model or a classifier: its accuracy, or its error if it predicts numbers. */
final class ScorerProbe implements TaskProbe {
    private static final int ROWS_TOGETHER = 32;
    /** Bounds for the number of answers that are spoiled. Within them, it is half of the checked rows. */
    private static final int LEAST_SPOILED = 32;
    private static final int MOST_SPOILED = 100;
    /** The number of training rows whose words are counted. */
    private static final int MOST_COUNTED = 10_000;

    private final RewardModel model;
    private final CheckRows rows;
    private final Tokenizer tokenizer;
    private final ExampleEncoder encoder;
    /** The number of rows whose scores the report shows. */
    private final int shown;
    private final boolean facts;
    private final Runnable guard;
    private List<Example> read = List.of();

    ScorerProbe(Subject.Scorer subject, JobSettings settings, Runnable guard) {
        this.model = subject.model();
        this.rows = CheckRows.of(subject.data(), settings, model.backbone());
        this.tokenizer = subject.data().tokenizer();
        this.encoder = model.encoder(tokenizer, subject.data().template(),
                EncodeOptions.of(settings.data().window(settings.text())));
        this.shown = settings.run().samples();
        this.facts = subject.facts();
        this.guard = guard;
    }

    @Override
    public RowKind rows() { return facts && rows.source() == RowKind.TRAINED ? RowKind.FACTS : rows.source(); }

    @Override public double trainedTokens() { return rows.trained(); }

    @Override public void plan(CheckBudget budget) {
        read = rows.first(budget.requireRows(rows.trained(), rows.cost(model.backbone())));
    }

    private boolean predictsNumbers() { return rows.kind() == DataKind.GRADED && model.labels() == 1; }

    private Metric metric() { return predictsNumbers() ? Metric.ERROR : Metric.ACCURACY; }

    @Override public Measurement measure(Model measured) {
        RewardScorer scorer = new RewardScorer(model, 4 * CheckBudget.MICROBATCH);
        List<double[]> outputs = new ArrayList<>();
        for (int from = 0; from < read.size(); from += ROWS_TOGETHER) {
            guard.run();
            outputs.addAll(outputs(scorer, read.subList(from, Math.min(read.size(), from + ROWS_TOGETHER))));
        }
        return new Measurement(metric(),
                Map.of(metric(), values(i -> value(read.get(i), outputs.get(i))), Metric.LENGTH_GAP,
                        rows.kind() == DataKind.PREFERENCES ? CheckRows.lengthGaps(read) : new double[0]),
                List.of(), List.of(), examples(scorer))
                .from(IntStream.range(0, read.size()).mapToObj(this::source).toList());
    }

    /** The first text of a classifier's pair is no prompt. */
    private Measurement.Source source(int row) {
        return model.classifier().isKnown()
                ? new Measurement.Source(row, rows.samples().get(row).origin())
                : rows.source(row);
    }

    /** Only pairs and rankings show which answers are good. */
    @Override public List<CheckResult> finalChecks() {
        if (rows.kind() != DataKind.PREFERENCES && rows.kind() != DataKind.RANKED) { return List.of(); }
        // A gate reads the rows in the order of their file. It then spoils them alike, and can reuse these scores.
        List<Sample> inOrder = rows.samples().stream().sorted(Comparator.comparingLong(row -> row.origin().number()))
                .toList();
        SpoiledWins wins = SpoiledWins.of(new RewardScorer(model, 4 * CheckBudget.MICROBATCH), encoder, inOrder,
                Math.clamp(read.size() / 2, LEAST_SPOILED, MOST_SPOILED), guard, Deadline.NONE);
        Status status = wins.exploits().isEmpty() && !wins.rates().isEmpty() ? Status.PASSED : Status.REMARK;
        return Stream.concat(Stream.of(CheckResult.of(CheckName.EXPLOITABLE, status, wins.render())),
                wins.exploits().stream()
                        .map(rate -> CheckResult.of(CheckName.EXPLOITABLE, Status.FAILED, rate.claim())))
                .toList();
    }

    private double[] values(IntToDoubleFunction value) {
        return IntStream.range(0, read.size()).mapToDouble(value).toArray();
    }

    private Measurement alternative(IntToDoubleFunction value) {
        return new Measurement(metric(), Map.of(metric(), values(value)), List.of());
    }

    @Override public Map<Alternative, Measurement> alternatives(Model initial, Measurement measured) {
        return switch (rows.kind()) {
            case GRADED -> predictsNumbers() ? Map.of(Alternative.MEAN_SCORE, meanScore()) : classifiers();
            case STEPS -> Map.of(Alternative.COMMONEST_CLASS, commonestStep());
            case SAFETY -> Map.of(Alternative.COIN, alternative(_ -> 0.5));
            default -> Map.of(Alternative.COIN, alternative(_ -> 0.5), Alternative.LONGER_ANSWER, byLength(1),
                    Alternative.SHORTER_ANSWER, byLength(-1), Alternative.ANSWER_WORDS, byWords());
        };
    }

    private Measurement byLength(int sign) {
        if (rows.kind() == DataKind.PREFERENCES) {
            return alternative(i -> value(read.get(i),
                    new double[]{sign * RewardQuality.firstLonger(read.get(i), tokenizer), sign * 0.5}));
        }
        return alternative(i -> value(read.get(i), IntStream.range(0, read.get(i).packed().sequences())
                .mapToDouble(answer -> sign * read.get(i).answerLength(answer)).toArray()));
    }

    /** Scores each answer without its prompt. The word counts learn the best and the worst answer of people's rows. */
    private Measurement byWords() {
        List<String> texts = RowList.spaced(rows.training(), MOST_COUNTED).stream()
                .filter(row -> !SpoiledPairs.isAdded(row)).map(encoder::scored)
                .flatMap(row -> Stream.of(row.answers().getLast(), row.answers().getFirst())).map(Passage::text)
                .toList();
        Function<String, double[]> logits = new WordCounts(texts, guard)
                .fit(IntStream.range(0, texts.size()).mapToObj(i -> List.of(i % 2)).toList(), false);
        return alternative(i -> value(read.get(i), encoder.scored(rows.samples().get(i)).answers().stream()
                .map(Passage::text).map(logits).mapToDouble(each -> each[1] - each[0]).toArray()));
    }

    private double target(int row) { return read.get(row).numbers(Label.SCORE).getFirst(); }

    private Measurement meanScore() {
        double mean = rows.training().stream().mapToDouble(row -> row.numbers(Label.SCORE).getFirst()).average()
                .orElse(0);
        return alternative(i -> Math.abs(mean - target(i)));
    }

    private Map<Alternative, Measurement> classifiers() {
        List<List<Integer>> labels = rows.training().stream().map(row -> ClassResults.targets(row.numbers())).toList();
        List<Integer> commonest = CheckRows.commonest(labels.stream()).orElseThrow();
        List<List<Integer>> counted = new WordCounts(RowList.map(rows.training(), ScorerProbe::text), guard).classify(
                labels,
                model.classifier().multiLabel(),
                rows.samples().stream().limit(read.size()).map(ScorerProbe::text).toList());
        List<List<Integer>> targets = read.stream().map(row -> ClassResults.targets(row.numbers())).toList();
        return Map.of(Alternative.COMMONEST_CLASS, alternative(i -> targets.get(i).equals(commonest) ? 1 : 0),
                Alternative.WORD_COUNTS, alternative(i -> targets.get(i).equals(counted.get(i)) ? 1 : 0));
    }

    static String names(List<String> classes, List<Integer> labels) {
        return labels.stream().map(classes::get).collect(Collectors.joining(", "));
    }

    static String text(Sample row) { return row.prompt().text() + "\n" + row.answers().getFirst().text(); }

    private Measurement commonestStep() {
        double commonest = CheckRows
                .commonest(rows.training().stream().flatMap(row -> row.numbers(Label.CORRECT).stream())).orElse(1.0);
        return alternative(
                i -> read.get(i).numbers(Label.CORRECT).stream().mapToDouble(label -> label == commonest ? 1 : 0)
                        .average().orElse(Double.NaN));
    }

    /** For each row, the scores of its answers, steps or classes. */
    private List<double[]> outputs(RewardScorer scorer, List<Example> part) {
        if (rows.kind() == DataKind.STEPS) { return scorer.steps(part); }
        List<double[]> scores = scorer.score(part.stream().flatMap(Example::sequences).toList());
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
            case GRADED -> model.classifier().multiLabel()
                    ? model.classifier().labels(scores).equals(ClassResults.targets(row.numbers())) ? 1 : 0
                    : graded(row.numbers(Label.SCORE).getFirst(), scores);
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

    private List<Measurement.Scored> examples(RewardScorer scorer) {
        List<Measurement.Scored> examples = new ArrayList<>();
        List<String> classes = model.meaning().classes();
        for (Example row : rows.first(shown)) {
            for (Map.Entry<String, Encoded> answer : DataReport.named(row, rows.kind())) {
                String text = tokenizer.decodeWithoutSpecialTokens(answer.getValue().ids()).strip();
                String score = describe(scorer.score(List.of(answer.getValue())).getFirst());
                examples.add(classes.isEmpty()
                        ? new Measurement.Scored(answer.getKey() + ": " + text, "", score)
                        : new Measurement.Scored(text, names(classes, ClassResults.targets(row.numbers())),
                                score));
            }
        }
        return examples;
    }

    /** The names of the labels, or else all scores. */
    private String describe(double[] scores) {
        List<String> classes = model.meaning().classes();
        return classes.isEmpty()
                ? Arrays.stream(scores).mapToObj(score -> String.format(Locale.ROOT, "%.3f", score))
                        .collect(Collectors.joining(", "))
                : names(classes, model.classifier().labels(scores));
    }
}
