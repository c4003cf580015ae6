package dev.hone.train.offline;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.HubConfig;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.layer.Linear;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.LossInputs;
import dev.hone.objective.Objective;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.classes.ClassReport;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.classes.DeclineRule;
import dev.hone.train.classes.FittedHead;
import dev.hone.train.data.NamedClasses;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.Subject;
import dev.hone.train.loop.Training;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ScoreSettings;
import dev.hone.train.task.TaskReader;

/** Trains a score head on named classes. It can fit the head before the steps, and calibrates the model after them. */
final class ClassifierRecipe<S extends LossInputs> extends RewardModelRecipe<S> {
    private static final int SCORED_TOGETHER = 1024;
    private static final int LEAST_CALIBRATED = 20;
    /** Without a fitted head, the trained model looks for wrong labels in at most this many rows. */
    private static final int MOST_SEARCHED = 2000;

    private final NamedClasses named;
    private final ClassNames classes;
    private final ScoreSettings options;
    private final ClassRows rows;
    /** Whether the model has got its fitted head. */
    private boolean started;

    @SuppressWarnings("unchecked") // both objectives have the inputs of classes
    ClassifierRecipe(JobSettings settings, ClassObjective stated, NamedClasses named) {
        int count = named.names().size();
        ClassObjective objective = stated.withClasses(count);
        boolean fits = settings.headFit() != ScoreSettings.HeadFit.NONE;
        new Checks()
                .require((settings.origins().containsKey("reward_bins") ? stated : objective).classes() == count,
                        "reward_bins", stated.classes(), count + ", the number of classes in the data",
                        "Remove the setting.")
                .require(!fits || TaskReader.isEncoder(settings.model().model()), "head_fit", settings.headFit(),
                        "none, for a language model",
                        "Remove the setting, or use an encoder such as sentence-transformers/all-MiniLM-L6-v2.")
                .require(!fits || settings.training().sharding() != ForecastSettings.Sharding.ZERO3, "sharding",
                        "zero3", "another value with head_fit", "Every rank fits the whole head.")
                .done();
        super(settings, (Objective<S>) objective,
                TrainingData.classes(named, settings.text(), settings.data(), settings.own(LabelledSettings.class)));
        this.named = named;
        this.classes = named.classes();
        this.options = settings.own(ScoreSettings.class);
        this.rows = ClassRows.of(data, options);
    }

    private boolean fitsHead() { return options.headFit() != ScoreSettings.HeadFit.NONE; }

    private boolean isFrozen() { return options.headFit() == ScoreSettings.HeadFit.ONLY; }

    @Override public String title() { return "A model that classifies texts"; }

    @Override public Reading reading() {
        Reading usual = super.reading();
        return new Reading(usual.tokenizer(), usual.template(),
                usual.schema() + ClassReport.SCHEMA + named.columns().label(), usual.warnings(), usual.wholeTexts());
    }

    @Override public RewardModel open(DType dtype, Device device) {
        Optional<Pooling> pooling = options.pooling().or(() -> Optional.of(settings.model().model())
                .filter(_ -> fitsHead()).map(HubConfig::read).flatMap(Pooling::ofFrozen));
        RewardModel model = open(pooling, ScoreMeaning.classes(named.names()), dtype, device).reading(named.reading());
        model.classifier(named.spec(data.tokenizer(), settings.data().window(settings.text())));
        if (fitsHead()) { model.normaliseMean(); }
        return model;
    }

    /** The model gets its fitted head when the run starts, after the verdict has measured it. */
    @Override public Training prepare(Run run, RewardModel model) {
        RewardScorer scorer = new RewardScorer(model, SCORED_TOGETHER);
        List<Example> evaluated = RowList.part(rows.heldOut(), rows.calibration());
        Subject subject = new Subject.Scorer(model, data, classes.areAnswers());
        Steps planned = steps(run, model, evaluated, subject);
        Training steps = planned.training();
        if (!isFrozen()) { run.listener().message(ClassReport.counts(classes)); }
        if (!fitsHead()) { return steps.endingWith(() -> finish(scorer, Optional.empty(), planned.rows())); }

        if (!isFrozen()) { run.listener().message("fitting the head on the frozen model"); }
        model.head().passThrough();
        List<Example> texts = Stream.concat(rows.fitting().stream(), nameRows(model).stream()).toList();
        FittedHead.Rows features = new FittedHead.Rows(
                scorer.features(texts.stream().map(row -> row.sequence(0)).toList()),
                texts.stream().map(row -> ClassResults.targets(row.numbers())).toList(), rows.folds(classes),
                model.labels(), model.classifier(), !classes.areAnswers());
        FittedHead head = FittedHead.of(features, isFrozen());
        if (isFrozen() && rows.heldOut().isEmpty() && head.validated().isPresent()) {
            ClassResults initial = features.scores(model.head().output().weight().value().toFloats(),
                    new float[model.labels()]);
            subject = new Subject.Validated(rows.samples(), features.folds(),
                    () -> started ? head.validated().get() : initial, features::validatePart);
        }
        return new Training(steps.batches(), steps.step(),
                steps.evaluation().map(usual -> evaluation(usual, scorer, evaluated)), subject)
                .startingWith(() -> start(model, head))
                .endingWith(() -> finish(scorer, Optional.of(head), planned.rows()));
    }

    /** The name of a class is one more row of it, unless it is a number or a short code. So is the answer of a FAQ. */
    private List<Example> nameRows(RewardModel model) {
        ClassifierSpec spec = model.classifier();
        ExampleEncoder encoder = model.encoder(data.tokenizer(), data.template(),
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

    private void start(RewardModel model, FittedHead head) {
        started = true;
        model.head().passThrough();
        Linear output = model.head().output();
        try (Scope scope = Scope.open()) {
            output.weight().value().copyFrom(Tensors.of(head.weight(), output.outputs(), output.inputs()));
            output.bias().orElseThrow().value().copyFrom(Tensors.of(head.bias(), output.outputs()));
        }
    }

    /** Compares the steps with the fitted head, by a loss that mere confidence does not lower. */
    private static ModelEvaluation evaluation(ModelEvaluation usual, RewardScorer scorer, List<Example> rows) {
        return new ModelEvaluation() {
            @Override public Result evaluate() {
                ClassResults results = ClassResults.of(scorer, rows);
                double loss = results.calibratedLoss();
                return new Result(loss, new TreeMap<>(Map.of("eval_loss", loss, "eval_accuracy", results.accuracy())));
            }

            @Override public String data() { return usual.data(); }

            @Override public boolean countsStart() { return true; }
        };
    }

    /** @param seen the number of rows in all steps */
    private Training.FinalMetrics finish(RewardScorer scorer, Optional<FittedHead> fit, long seen) {
        RewardModel model = scorer.model();
        Optional<ClassResults> validated = fit.flatMap(FittedHead::validated).filter(_ -> isFrozen());
        ClassResults raw = ClassResults.of(scorer, rows.heldOut());
        OptionalDouble calibrated = calibrate(model, raw.part(rows.calibration()), validated);
        double temperature = calibrated.orElse(1);
        ClassResults held = raw.scaled(temperature);

        Optional<ClassifierSpec.Promise> promise = options.targetAccuracy()
                .map(accuracy -> new ClassifierSpec.Promise(accuracy, options.targetConfidence()));
        ClassResults tested = promise.map(each -> rows.tested(each, held, validated)).orElse(held);
        Optional<Double> fixed = options.declineBelow()
                .or(() -> faqThreshold(scorer, fit, temperature));
        ClassifierSpec spec = DeclineRule.applied(tested.with(model.classifier()), promise, fixed);
        model.classifier(spec);

        ClassReport report = new ClassReport(classes);
        Map<String, Double> numbers = new LinkedHashMap<>();
        if (held.size() > 0) { numbers.put("class_temperature", temperature); }
        if (spec.threshold() > 0) { numbers.put("decline_threshold", spec.threshold()); }
        (held.size() == 0 ? validated : Optional.of(held)).map(results -> results.with(spec)).ifPresent(results -> {
            report.accuracy(results, held.size() == 0 ? "cross-validated" : "held-out");
            numbers.put("held_out_accuracy", results.accuracy());
            numbers.putAll(results.figures());
        });
        fit.flatMap(FittedHead::validated).ifPresent(results -> report.wrongLabels(results, rows.samples()));
        if (fit.isEmpty()) {
            ClassRows searched = rows.fittingAtMost((int) Math.min(MOST_SEARCHED, seen));
            report.wrongLabels(ClassResults.of(scorer, searched.fitting()), searched.samples());
        }
        report.threshold(tested.with(spec));
        List<String> warnings = warnings(model, calibrated.isPresent());
        promise.filter(_ -> spec.promise().isEmpty())
                .ifPresent(wanted -> warnings.add(ClassReport.unpromised(wanted, tested.with(spec))));
        List<String> lines = new ArrayList<>(isFrozen() ? List.of(ClassReport.counts(classes)) : List.of());
        lines.addAll(report.lines());
        return new Training.FinalMetrics(numbers, lines, warnings, report.tables());
    }

    /** A FAQ always gets a threshold, because most questions have no answer in it. */
    private Optional<Double> faqThreshold(RewardScorer scorer, Optional<FittedHead> fit, double temperature) {
        if (!classes.areAnswers() || classes.isMultiLabel()) { return Optional.empty(); }
        ClassResults trained = fit.filter(_ -> isFrozen()).map(head -> head.fitted().scaled(temperature))
                .orElseGet(() -> ClassResults.of(scorer, rows.fittingAtMost(MOST_SEARCHED).fitting()));
        return Optional.of(DeclineRule.forUnknownQuestions(trained.with(scorer.model().classifier())));
    }

    /**
     * Gives the model its temperature, and a fitted head its slope.
     *
     * @param validated present if the cross-validation has already scaled the head
     * @return the temperature; empty if the rows are too few
     */
    private OptionalDouble calibrate(RewardModel model, ClassResults raw, Optional<ClassResults> validated) {
        if (validated.isEmpty() && raw.size() < LEAST_CALIBRATED) { return OptionalDouble.empty(); }
        double temperature = validated.isEmpty() ? raw.temperature() : 1;
        if (validated.isEmpty()) {
            model.normaliser(new ScoreNormaliser(raw.size(), Collections.nCopies(model.labels(), 0.0),
                    Collections.nCopies(model.labels(), temperature)));
        }
        if (fitsHead() && !classes.isMultiLabel()) {
            model.classifier(model.classifier().withSlope(validated.orElseGet(() -> raw.scaled(temperature)).slope()));
        }
        return OptionalDouble.of(temperature);
    }

    private List<String> warnings(RewardModel model, boolean calibrated) {
        List<String> warnings = new ArrayList<>(model.notes());
        if (model.normalisesMean() && model.adapter().isPresent() && !settings.adapter().mergeAdapter()) {
            warnings.add("PEFT reads the first token, but this adapter pools the mean: give other programs the result"
                    + " of hone merge");
        }
        if (!calibrated && !classes.areAnswers()) {
            int least = LEAST_CALIBRATED * (options.targetAccuracy().isEmpty() ? 1 : ClassRows.ROWS_PER_CALIBRATED);
            warnings.add("the probabilities are not calibrated: hold out at least " + least + " rows with eval_split");
        }
        return warnings;
    }
}
