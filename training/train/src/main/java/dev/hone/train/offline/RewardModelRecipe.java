package dev.hone.train.offline;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.FrozenOutputs;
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
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ScorerInput;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.data.Batch;
import dev.hone.train.data.NamedClasses;
import dev.hone.train.data.PreferredAnswers;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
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
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ScoreSettings;

/** Trains a model that scores completions. */
public class RewardModelRecipe<S extends LossInputs> extends OfflineRecipe<RewardModel> {
    private static final int SCORED_TOGETHER = 2048;
    private static final int MOST_SCORED = 2000;

    private final Objective<S> objective;
    private final ScoreKind<S> kind;

    RewardModelRecipe(JobSettings settings, Objective<S> objective, TrainingData data) {
        super(settings, data);
        this.objective = objective;
        this.kind = ScoreKind.of(objective);
        if (objective instanceof ClassObjective && kind.data() == DataKind.GRADED) {
            requireClasses(data.training());
            data.evaluation().ifPresent(this::requireClasses);
        }
    }

    /** Reads the data. Rows with named classes get a {@link ClassifierRecipe}. */
    public static RewardModelRecipe<?> of(JobSettings settings, Objective<?> objective) {
        ScoreSettings head = settings.own(ScoreSettings.class);
        if (objective instanceof ClassObjective counted) {
            new Checks().require(!head.normaliseScores(), "normalise_scores", true, "false, for classes",
                    "Normalising each class separately would change the class probabilities.").done();
            Optional<NamedClasses> named = counted.ofSteps() ? Optional.empty() : NamedClasses.of(settings);
            new Checks().require(named.isEmpty() && !counted.ofSteps()
                    || !head.scorerInput().containsKey(ScorerInput.REASONING), ScorerInput.KEY, head.scorerInput(),
                    "no value for reasoning", "Classifiers and models for steps read their texts as they are.").done();
            if (named.isPresent()) { return new ClassifierRecipe<>(settings, counted, named.get()); }
        }
        String declining = head.targetAccuracy().isPresent() ? "target_accuracy" : "decline_below";
        new Checks()
                .require(!head.needsClasses(), head.headFit() == ScoreSettings.HeadFit.NONE ? declining : "head_fit",
                        "a value", "none, except for a classifier",
                        "hone train and hone reward-bins train one from texts with classes.")
                .done();
        DataKind rows = ScoreKind.of(objective).data();
        return new RewardModelRecipe<>(settings, objective,
                TrainingData.forScores(rows, settings.text(), settings.data(), settings.own(LabelledSettings.class),
                        rows == DataKind.PREFERENCES ? SampleOrder.Reads.of(settings) : SampleOrder.Reads.ALL,
                        ScoreSettings.reading(settings).input()));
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

    @Override public String title() { return "A model that scores answers"; }

    /** Only pairs and rankings show which answers are good. */
    @Override public Map<String, Object> recorded() {
        if (data.kind() != DataKind.PREFERENCES && data.kind() != DataKind.RANKED) { return Map.of(); }
        return Map.of(AnswerRange.KEY, PreferredAnswers.range(data.trainingSamples(), data.modelText()).toMap());
    }

    @Override public RewardModel open(DType dtype, Device device) {
        return open(settings.own(ScoreSettings.class).pooling(), meaning(), dtype, device)
                .reading(ScoreSettings.reading(settings));
    }

    final RewardModel open(Optional<Pooling> pooling, ScoreMeaning meaning, DType dtype, Device device) {
        HeadOptions head = new HeadOptions(kind.labels(), pooling, data.tokenizer().vocabulary().pad(),
                Optional.of(meaning), settings.training().seed(), settings.own(ScoreSettings.class).roleEmbeddings());
        return ModelOpening.of(settings).scorer(head, dtype, device);
    }

    private ScoreMeaning meaning() {
        if (kind.data() == DataKind.STEPS) {
            return ScoreMeaning.steps(settings.own(LabelledSettings.class).separator());
        }
        return objective instanceof ClassObjective ? ScoreMeaning.BINS : ScoreMeaning.LABELS;
    }

    @Override public Training prepare(Run run, RewardModel model) {
        List<Example> heldOut = data.heldOut();
        return steps(run, model, heldOut, new Subject.Scorer(model, data, false)).training()
                .endingWith(() -> quality(model));
    }

    /** @param rows the number of rows in all steps */
    record Steps(Training training, long rows) {}

    final Steps steps(Run run, RewardModel model, List<Example> evaluated, Subject subject) {
        model.report(data.template(), run.listener().notices());
        data.trainingSamples().stream().limit(1).forEach(model::warnOfGuess);
        boolean shared = sharesPrompt(model.sharesPrefixes(run.dropout()));
        TrainingRows rows = rows(evaluated, examples -> RowList.map(examples, row -> kind.row(row, shared)));
        StepPlan plan = run.plan(rows.size());
        PrefixSharing sharing = model.sharesAcrossRows(run.dropout())
                ? sharing(model.backbone())
                : PrefixSharing.NONE;
        if (sharing.isOn()) { storeFrozenOutputs(run, model, rows, plan); }
        TrainStep step = new SequenceStep<>(new ScoreInputBuilder<>(model, plan.options(), kind, sharing), objective);
        return new Steps(rows.with(sharing).trainedBy(step, plan, RowColumns.NONE, subject),
                plan.to() * settings.training().rowsPerStep());
    }

    /** Each rank would compute nearly all outputs, and so would a run that ends early in its first epoch. */
    private void storeFrozenOutputs(Run run, RewardModel model, TrainingRows rows, StepPlan plan) {
        boolean readsAll = plan.to() * settings.training().rowsPerStep() >= rows.training().size();
        if (readsAll && run.ranks().size() == 1 && plan.options().routerLoss().isEmpty() && !hasImages()
                && model.backbone() instanceof Decoder decoder) {
            List<Stream<Encoded>> sets = Stream.of(rows.heldOut(), rows.training())
                    .map(examples -> examples.stream().flatMap(Example::sequences)).toList();
            FrozenOutputs.of(decoder, run.frozenLayers(), sets, FrozenOutputs.MOST_BYTES).ifPresent(model::startFrom);
        }
    }

    /** Measures the held-out pairs or lists, and fits the normaliser if the settings request it. */
    private Training.FinalMetrics quality(RewardModel model) {
        RewardScorer scorer = new RewardScorer(model, SCORED_TOGETHER);
        Optional<RewardQuality> quality = data.evaluation().map(EncodedDataset::examples)
                .filter(held -> data.kind() == DataKind.PREFERENCES && !held.isEmpty())
                .map(held -> RewardQuality.of(scorer, held, pair -> RewardQuality.firstLonger(pair, data.tokenizer())));
        if (settings.own(ScoreSettings.class).normaliseScores()) {
            List<Encoded> answers = data.training().examples().stream().map(row -> kind.row(row, false))
                    .flatMap(Example::sequences).limit(MOST_SCORED).toList();
            model.normaliser(ScoreNormaliser.of(scorer.score(answers)));
        }
        Optional<RankingQuality> ranking = data.evaluation().map(EncodedDataset::examples)
                .filter(held -> data.kind() == DataKind.RANKED && !held.isEmpty())
                .map(held -> RankingQuality.of(scorer, held));
        return new Training.FinalMetrics(
                quality.map(RewardQuality::numbers).or(() -> ranking.map(RankingQuality::numbers)).orElse(Map.of()),
                quality.map(RewardQuality::render).or(() -> ranking.map(RankingQuality::render)).stream().toList(),
                Stream.concat(model.notes().stream(), quality.stream().flatMap(each -> each.warnings().stream()))
                        .toList(),
                Map.of());
    }

    /** Computes the scores of completions, at their ends or at every token. */
    record ScoreInputBuilder<S extends LossInputs>(RewardModel model, ForwardOptions options,
            ScoreKind<S> kind, PrefixSharing sharing) implements LossInputBuilder<S> {
        @Override public Outputs outputs(Tape tape, List<Example> microbatch) {
            TokenBatch rows = Batch.input(microbatch, model.backbone(), sharing);
            if (kind.everyToken()) {
                return Outputs.NONE.recorded(Signal.SCORES, model.tokenScores(tape, rows, options),
                        Batch.tokens(microbatch));
            }
            Tensor scores = model.scores(tape, rows, options, rows.given());
            RewardScorer.cache(model, microbatch, scores); // no cache is active in a step
            return Outputs.NONE.recorded(Signal.SCORES, scores, rows.given());
        }

        @Override public S inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
            return kind.inputs().of(outputs.get(Signal.SCORES), rows, totals);
        }

        @Override public LossDivisors counts(Example row) { return new LossDivisors(kind.count(row), 0); }
    }
}
