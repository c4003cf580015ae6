package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.text.data.ClassNames;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.classes.ClassReport;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.classes.DeclineRule;
import dev.hone.train.classes.FittedHead;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.SplitDraw;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.Subject;
import dev.hone.train.loop.Training;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ScoreSettings;

/** Adds a classifier's parts to the training of a score head: the fitted head, the calibration, the threshold and the report. */
final class ClassTraining {
    private static final int SCORED_TOGETHER = 1024;
    private static final int LEAST_CALIBRATED = 20;
    /** If steps follow, the head is fitted on at most this many rows. */
    private static final int MOST_FITTED = 20_000;
    /** Without a fitted head, the trained model looks for wrong labels in at most this many rows. */
    private static final int MOST_SEARCHED = 2000;
    /** With a promise, one of this many held-out rows chooses the best step and the temperature. */
    private static final int ROWS_PER_EVALUATED = 3;

    private final JobSettings settings;
    private final ScoreSettings options;
    private final ClassNames classes;
    private final TrainingData data;
    private final RewardModel model;
    private final RewardScorer scorer;
    private final List<Example> heldOut;
    private List<Sample> fittedRows = List.of();
    private Optional<FittedHead> fit = Optional.empty();
    private boolean started;

    ClassTraining(JobSettings settings, ClassNames classes, TrainingData data, RewardModel model) {
        this.settings = settings;
        this.options = settings.own(ScoreSettings.class);
        this.classes = classes;
        this.data = data;
        this.model = model;
        this.scorer = new RewardScorer(model, SCORED_TOGETHER);
        this.heldOut = data.evaluation().map(EncodedDataset::examples).orElse(List.of());
    }

    private boolean isFrozen() { return options.headFit() == ScoreSettings.HeadFit.ONLY; }

    private Optional<ClassifierSpec.Promise> promise() {
        return options.targetAccuracy()
                .map(accuracy -> new ClassifierSpec.Promise(accuracy, options.targetConfidence()));
    }

    /** Whether a held-out row may influence the model. The others are kept for the promise. */
    private boolean isEvaluated(int row) {
        return promise().isEmpty() || !isFrozen() && row % ROWS_PER_EVALUATED == 0;
    }

    private int[] evaluated() { return IntStream.range(0, heldOut.size()).filter(this::isEvaluated).toArray(); }

    /** The held-out rows that the run evaluates. */
    List<Example> evaluationRows() { return RowList.part(heldOut, evaluated()); }

    /** Fits the head if the settings ask for it. The model gets it when the run starts, after the verdict has measured it. */
    Training complete(Training steps, Run run, long total) {
        ClassReport.counts(classes).forEach(run.listener().notices());
        Subject subject = new Subject.Scorer(model, data, classes.areAnswers());
        long seen = total * settings.training().rowsPerStep();
        if (options.headFit() == ScoreSettings.HeadFit.NONE) {
            return new Training(steps.batches(), steps.step(), steps.evaluation(), subject)
                    .endingWith(() -> finish(seen));
        }
        run.listener().message("fitting the head on the frozen model");
        model.head().passThrough();
        FittedHead.Rows rows = features();
        FittedHead head = FittedHead.of(rows, isFrozen());
        fit = Optional.of(head);
        if (isFrozen() && heldOut.isEmpty() && head.validated().isPresent()) {
            ClassResults initial = rows.scores(model.head().output().weight().value().toFloats(),
                    new float[model.labels()]);
            subject = new Subject.Validated(fittedRows, rows.folds(), () -> started ? head.validated().get() : initial);
        }
        return new Training(steps.batches(), steps.step(), steps.evaluation().map(usual -> evaluation(usual)), subject)
                .startingWith(() -> start(head)).endingWith(() -> finish(seen));
    }

    private List<Sample> trainingSamples() { return RowList.part(data.trainingSamples(), data.order().places()); }

    private FittedHead.Rows features() {
        int most = isFrozen() ? Integer.MAX_VALUE : MOST_FITTED;
        fittedRows = RowList.spaced(trainingSamples(), most);
        List<Example> rows = new ArrayList<>(RowList.spaced(data.training().examples(), most));
        rows.addAll(nameRows());
        List<float[]> features = scorer.features(rows.stream().map(row -> row.sequence(0)).toList());

        int[] folds = SplitDraw.folds(fittedRows, FittedHead.FOLDS);
        int shared = IntStream.range(0, model.labels()).map(classes::count).filter(count -> count > 1).sum();
        int all = IntStream.range(0, model.labels()).map(classes::count).sum();
        if (classes.areAnswers() || 2 * shared < all || IntStream.of(folds).distinct().count() < FittedHead.FOLDS) {
            Arrays.fill(folds, -1);
        }
        return new FittedHead.Rows(features, rows.stream().map(row -> ClassResults.targets(row.numbers())).toList(),
                folds,
                model.labels(), model.classifier(), !classes.areAnswers());
    }

    /** The name of a class is one more row of it, unless it is a number or a short code. So is the answer of a FAQ. */
    private List<Example> nameRows() {
        ClassifierSpec spec = model.classifier();
        ExampleEncoder encoder = ExampleEncoder.forScores(data.tokenizer(), data.template(),
                EncodeOptions.of(spec.maxLength()));
        List<Example> rows = new ArrayList<>();
        for (int k = 0; k < model.labels() && !spec.readsPairs(); k++) {
            String name = classes.names().get(k);
            String words = classes.areAnswers()
                    ? name
                    : name.replaceAll("(?<=\\p{Ll})(?=\\p{Lu})|[_.-]+", " ").strip().toLowerCase(Locale.ROOT);
            if (!words.matches("(?s).*(\\p{L}{3}|\\p{Lo}).*") || words.matches("(label|class|category) ?\\d+")) {
                continue;
            }
            rows.add(encoder.encode(spec.input("", words, data.tokenizer(), spec.maxLength()).sample(), DataKind.GRADED)
                    .with(Label.SCORE, List.of((double) k)));
        }
        return rows;
    }

    private void start(FittedHead head) {
        started = true;
        model.head().passThrough();
        Linear output = model.head().output();
        try (Scope scope = Scope.open()) {
            output.weight().value().copyFrom(Tensors.of(head.weight(), output.outputs(), output.inputs()));
            output.bias().orElseThrow().value().copyFrom(Tensors.of(head.bias(), output.outputs()));
        }
    }

    /** Compares the steps with the fitted head, by a loss that mere confidence does not lower. */
    private ModelEvaluation evaluation(ModelEvaluation usual) {
        return new ModelEvaluation() {
            @Override public Result evaluate() {
                ClassResults results = ClassResults.of(scorer, evaluationRows());
                double loss = results.calibratedLoss();
                return new Result(loss, new TreeMap<>(Map.of("eval_loss", loss, "eval_accuracy", results.accuracy())));
            }

            @Override public String data() { return usual.data(); }

            @Override public boolean countsStart() { return true; }
        };
    }

    /** Calibrates the model, and gives it its threshold. */
    private Training.FinalMetrics finish(long seen) {
        Map<String, Double> numbers = new LinkedHashMap<>();
        List<String> warnings = new ArrayList<>(model.notes());
        if (model.normalisesMean() && model.adapter().isPresent() && !settings.adapter().mergeAdapter()) {
            warnings.add(
                    "PEFT reads the first token, but this adapter pools the mean: give other programs the result of hone merge");
        }
        Optional<ClassResults> validated = fit.flatMap(FittedHead::validated).filter(_ -> isFrozen());
        ClassResults raw = ClassResults.of(scorer, heldOut);
        boolean calibrates = validated.isEmpty() && evaluated().length >= LEAST_CALIBRATED;
        double temperature = calibrates ? raw.part(evaluated()).temperature() : 1;
        if (calibrates) {
            model.normaliser(new ScoreNormaliser(evaluated().length, Collections.nCopies(model.labels(), 0.0),
                    Collections.nCopies(model.labels(), temperature)));
        } else if (validated.isEmpty() && !classes.areAnswers()) {
            warnings.add("the probabilities are not calibrated: hold out at least "
                    + LEAST_CALIBRATED * (promise().isEmpty() ? 1 : ROWS_PER_EVALUATED) + " rows with eval_split");
        }
        if (!heldOut.isEmpty()) { numbers.put("class_temperature", temperature); }
        if (fit.isPresent() && !classes.isMultiLabel()) {
            validated.or(() -> Optional.of(raw.scaled(temperature).part(evaluated())).filter(_ -> calibrates))
                    .ifPresent(rows -> model.classifier(model.classifier().withSlope(rows.slope())));
        }
        ClassResults held = raw.scaled(temperature);
        List<String> lines = new ArrayList<>();
        decline(unfitted(held, validated).with(model.classifier()), temperature, lines, warnings);
        if (model.classifier().threshold() > 0) { numbers.put("decline_threshold", model.classifier().threshold()); }

        ClassReport report = new ClassReport(classes);
        (heldOut.isEmpty() ? validated : Optional.of(held)).map(results -> results.with(model.classifier()))
                .ifPresent(results -> {
                    report.accuracy(results, heldOut.isEmpty() ? "cross-validated" : "held-out");
                    numbers.put("held_out_accuracy", results.accuracy());
                    numbers.putAll(results.figures());
                });
        if (fit.isPresent()) {
            fit.get().validated().ifPresent(results -> report.wrongLabels(results, fittedRows));
        } else {
            int most = (int) Math.min(MOST_SEARCHED, seen);
            report.wrongLabels(ClassResults.of(scorer, RowList.spaced(data.training().examples(), most)),
                    RowList.spaced(trainingSamples(), most));
        }
        return new Training.FinalMetrics(numbers, Stream.concat(report.lines().stream(), lines.stream()).toList(),
                warnings, report.tables());
    }

    /** The rows for a promise. Copies of a text count once, and not at all if the text was trained. */
    private ClassResults unfitted(ClassResults held, Optional<ClassResults> validated) {
        if (promise().isEmpty()) { return held; }
        List<Sample> samples = RowList.part(data.reportSamples(),
                data.evaluation().map(EncodedDataset::places).orElse(new int[0]));
        List<Sample> used = new RowList<>();
        used.addAll(data.trainingSamples());
        used.addAll(RowList.part(samples, evaluated()));
        ClassResults kept = held.part(PromptGroups.independent(samples, used));
        return kept.size() < DeclineRule.rowsNeeded(promise().get()) && validated.isPresent()
                ? validated.get().part(PromptGroups.independent(fittedRows, List.of()))
                : kept;
    }

    private void decline(ClassResults rows, double temperature, List<String> lines, List<String> warnings) {
        ClassifierSpec spec = model.classifier();
        Optional<Double> unpromised = options.declineBelow()
                .or(() -> fit.filter(_ -> classes.areAnswers() && isFrozen())
                        .map(head -> DeclineRule.forUnknownQuestions(head.fitted().scaled(temperature).with(spec))));
        if (promise().isEmpty() || rows.size() == 0 && unpromised.isPresent()) {
            unpromised.filter(threshold -> threshold > 0).ifPresent(threshold -> {
                model.classifier(spec.withThreshold(threshold, Optional.empty()));
                lines.add("the classifier declines texts below the confidence " + ClassReport.number(threshold)
                        + "; it promises no accuracy");
            });
            promise().ifPresent(promise -> warnings
                    .add("target_accuracy is not promised, because a FAQ has too few rows to test it:"
                            + " give at least " + DeclineRule.rowsNeeded(promise)
                            + " questions in other words as eval_data"));
            return;
        }
        ClassifierSpec.Promise promise = promise().get();
        OptionalDouble threshold = DeclineRule.threshold(rows, promise);
        model.classifier(spec.withThreshold(threshold.orElse(ClassifierSpec.DECLINES_ALL),
                promise().filter(_ -> threshold.isPresent())));
        String wanted = ClassReport.percent(promise.accuracy()) + " accuracy with "
                + ClassReport.percent(promise.confidence()) + " confidence";
        if (threshold.isPresent()) {
            lines.add("the classifier declines texts below the confidence "
                    + ClassReport.number(threshold.getAsDouble()) + ", and answers "
                    + ClassReport.percent(rows.with(model.classifier()).figures().getOrDefault("answered_share", 0.0))
                    + " of " + rows.size()
                    + " rows that fitted nothing; it promises " + wanted);
            return;
        }
        int needed = DeclineRule.rowsNeeded(promise);
        warnings.add((rows.size() < needed
                ? "too few rows to promise " + wanted + ": found " + rows.size()
                        + " that fitted nothing, expected at least " + needed
                : "no threshold shows " + wanted + " on " + rows.size()
                        + " rows that fitted nothing: the model is not good enough, or the rows are too few")
                + ". So the classifier declines every text. Add rows or eval_data, lower target_accuracy, or set decline_below instead");
    }
}
