package dev.hone.train.offline;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.family.Families;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.PrefixSharing;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.LossInputs;
import dev.hone.objective.Objective;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.Batch;
import dev.hone.train.data.NamedClasses;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.SpoiledAnswers;
import dev.hone.train.data.SpoiledPairs;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.Signal;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.Subject;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ScoreSettings;
import dev.hone.train.task.TaskReader;

/** Trains a model that scores completions. */
public final class RewardModelRecipe<S extends LossInputs> extends OfflineRecipe<RewardModel> {
    private static final int SCORED_TOGETHER = 2048;
    private static final int MOST_SCORED = 2000;

    private final Objective<S> objective;
    private final ScoreKind<S> kind;
    /** Empty unless the model is a classifier. */
    private final Optional<NamedClasses> classes;

    public RewardModelRecipe(JobSettings settings, Objective<S> given) {
        Optional<NamedClasses> named = given instanceof ClassObjective counted && !counted.ofSteps()
                ? NamedClasses.of(settings)
                : Optional.empty();
        Objective<S> objective = named.isEmpty() ? given : withClasses(given, named.get().names().size(), settings);
        ScoreKind<S> scores = ScoreKind.of(objective);
        new Checks().require(!(objective instanceof ClassObjective)
                || !settings.own(ScoreSettings.class).normaliseScores(), "normalise_scores", true, "false, for classes",
                "Normalising each class separately would change the class probabilities.").done();
        requireClassSettings(settings, named.isPresent());
        super(settings, named.isPresent()
                ? TrainingData.classes(named.get(), settings.text(), settings.data(),
                        settings.own(LabelledSettings.class))
                : TrainingData.forScores(scores.data(), settings.text(), settings.data(),
                        settings.own(LabelledSettings.class),
                        scores.data() == DataKind.PREFERENCES
                                ? SampleOrder.Reads.of(settings)
                                : SampleOrder.Reads.ALL));
        this.objective = objective;
        this.kind = scores;
        this.classes = named;
        if (objective instanceof ClassObjective && scores.data() == DataKind.GRADED) {
            requireClasses(data.training());
            data.evaluation().ifPresent(this::requireClasses);
        }
    }

    private static void requireClassSettings(JobSettings settings, boolean classifier) {
        ScoreSettings head = settings.own(ScoreSettings.class);
        boolean fits = head.headFit() != ScoreSettings.HeadFit.NONE;
        new Checks().require(classifier || !head.needsClasses(),
                fits ? "head_fit" : head.targetAccuracy().isPresent() ? "target_accuracy" : "decline_below", "a value",
                "none, except for a classifier", "hone train and hone reward-bins train one from texts with classes.")
                .require(!fits || TaskReader.isEncoder(settings.model().model()), "head_fit", head.headFit(),
                        "none, for a language model",
                        "Remove the setting, or use an encoder such as sentence-transformers/all-MiniLM-L6-v2.")
                .require(!fits || settings.training().sharding() != ForecastSettings.Sharding.ZERO3, "sharding",
                        "zero3",
                        "another value with head_fit", "Every rank fits the whole head.")
                .done();
    }

    @SuppressWarnings("unchecked") // both objectives have the inputs of classes
    private static <S extends LossInputs> Objective<S> withClasses(Objective<S> given, int count,
            JobSettings settings) {
        ClassObjective stated = (ClassObjective) given;
        ClassObjective fitted = stated.withClasses(count);
        boolean chosen = settings.origins().containsKey("reward_bins");
        new Checks().require((chosen ? stated : fitted).classes() == count, "reward_bins", stated.classes(),
                count + ", the number of classes in the data", "Remove the setting.").done();
        return (Objective<S>) fitted;
    }

    private void requireClasses(EncodedDataset rows) {
        for (int i = 0; i < rows.size(); i++) {
            double score = rows.examples().get(i).numbers(Label.SCORE).getFirst();
            if (score != Math.rint(score) || score < 0 || score >= kind.labels()) {
                throw new DataException(rows.origins().get(i) + ": found the class " + score
                        + ", expected a whole number from 0 to " + (kind.labels() - 1)
                        + ": set reward_bins to the number of classes");
            }
        }
    }

    @Override public String title() {
        return classes.isEmpty() ? "A model that scores answers" : "A model that classifies texts";
    }

    /** Only pairs and rankings show which answers are good. */
    @Override public Map<String, Object> recorded() {
        if (data.kind() != DataKind.PREFERENCES && data.kind() != DataKind.RANKED) { return Map.of(); }
        List<String> preferred = RowList.spaced(data.trainingSamples(), MOST_SCORED).stream()
                .filter(row -> !SpoiledPairs.isAdded(row)).map(row -> SpoiledAnswers.Answer.of(row).text()).toList();
        return Map.of(AnswerRange.KEY, AnswerRange.of(preferred).toMap());
    }

    @Override public Reading reading() {
        Reading usual = super.reading();
        return new Reading(usual.tokenizer(), usual.template(),
                usual.schema() + classes.map(named -> "; classes in " + named.columns().label()).orElse(""),
                usual.warnings(), usual.wholeTexts());
    }

    @Override public RewardModel open(DType dtype, Device device) {
        RewardModel model = ModelOpening.of(settings).scorer(options(), dtype, device);
        classes.ifPresent(named -> model.classifier(
                named.spec(data.tokenizer(), Families.window(settings.text(), settings.data().maxLength()))));
        if (fitsHead()) { model.normaliseMean(); }
        return model;
    }

    private boolean fitsHead() { return settings.headFit() != ScoreSettings.HeadFit.NONE; }

    private HeadOptions options() {
        return new HeadOptions(kind.labels(), settings.own(ScoreSettings.class).pooling()
                .or(() -> Optional.of(settings.model().model()).filter(_ -> fitsHead()).map(HubConfig::read)
                        .map(Pooling::pretrained)),
                data.tokenizer().vocabulary().pad(), Optional.of(meaning()), settings.training().seed(),
                settings.own(ScoreSettings.class).roleEmbeddings());
    }

    private ScoreMeaning meaning() {
        if (classes.isPresent()) { return ScoreMeaning.classes(classes.get().names()); }
        if (kind.data() == DataKind.STEPS) {
            return ScoreMeaning.steps(settings.own(LabelledSettings.class).separator());
        }
        return objective instanceof ClassObjective ? ScoreMeaning.BINS : ScoreMeaning.LABELS;
    }

    @Override public Training prepare(Run run, RewardModel model) {
        boolean shared = sharesPrompt(model.sharesPrefixes(run.dropout()));
        Optional<ClassTraining> classifier = classes
                .map(named -> new ClassTraining(settings, named.classes(), data, model));
        UnaryOperator<List<Example>> scored = examples -> RowList.map(examples, row -> kind.row(row, shared));
        TrainingRows all = rows(scored);
        TrainingRows rows = classifier.map(
                each -> new TrainingRows(settings, all.training(), all.order(), scored.apply(each.evaluationRows())))
                .orElse(all);
        StepPlan plan = run.plan(rows.size(digestsSeparate(model.backbone())));
        PrefixSharing sharing = model.sharesAcrossRows(run.dropout())
                ? sharing(plan, model.backbone())
                : PrefixSharing.NONE;
        TrainStep step = new SequenceStep<>(new ScoreInputBuilder<>(model, plan.options(), kind, sharing), objective);
        Training steps = rows.with(sharing).trainedBy(step, plan, RowColumns.NONE, new Subject.Scorer(model, data));
        return classifier.map(each -> each.complete(steps, run, plan.to()))
                .orElseGet(() -> steps.endingWith(() -> quality(model)));
    }

    /**
     * Computes the accuracy on held-out pairs or lists, if there are any, and fits the score normaliser if the settings request
     * it.
     */
    private Training.FinalMetrics quality(RewardModel model) {
        RewardScorer scorer = new RewardScorer(model, SCORED_TOGETHER);
        Optional<RewardQuality> quality = data.evaluation().map(EncodedDataset::examples)
                .filter(held -> data.kind() == DataKind.PREFERENCES && !held.isEmpty())
                .map(held -> RewardQuality.of(scorer, held));
        if (settings.own(ScoreSettings.class).normaliseScores()) {
            List<Encoded> answers = data.training().examples().stream().map(row -> kind.row(row, false))
                    .flatMap(row -> IntStream.range(0, row.packed().sequences()).mapToObj(row::sequence))
                    .limit(MOST_SCORED).toList();
            model.normaliser(ScoreNormaliser.of(scorer.score(answers)));
        }
        Optional<RankingQuality> ranking = data.evaluation().map(EncodedDataset::examples)
                .filter(held -> data.kind() == DataKind.RANKED && !held.isEmpty())
                .map(held -> RankingQuality.of(scorer, held));
        return new Training.FinalMetrics(
                quality.map(RewardQuality::numbers).or(() -> ranking.map(RankingQuality::numbers)).orElse(Map.of()),
                quality.map(RewardQuality::render).or(() -> ranking.map(RankingQuality::render)).stream().toList(),
                Stream.concat(model.notes().stream(), quality.stream().flatMap(each -> each.warnings().stream()))
                        .toList());
    }

    /** Computes the scores of completions, at their ends or at every token. */
    record ScoreInputBuilder<S extends LossInputs>(RewardModel model, ForwardOptions options,
            ScoreKind<S> kind, PrefixSharing sharing) implements LossInputBuilder<S> {
        @Override public Outputs outputs(Tape tape, List<Example> microbatch) {
            TokenBatch rows = Batch.input(microbatch, model.backbone(), sharing);
            return kind.everyToken()
                    ? Outputs.NONE.recorded(Signal.SCORES, model.tokenScores(tape, rows, options),
                            Batch.tokens(microbatch))
                    : Outputs.NONE.recorded(Signal.SCORES, model.scores(tape, rows, options, rows.given()),
                            rows.given());
        }

        @Override public S inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
            return kind.inputs().of(outputs.get(Signal.SCORES), rows, totals);
        }

        @Override public LossDivisors counts(Example row) { return new LossDivisors(kind.count(row), 0); }
    }
}
