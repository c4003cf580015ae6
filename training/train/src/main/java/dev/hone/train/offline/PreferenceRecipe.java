package dev.hone.train.offline;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.model.ModelSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.TokenStatistic;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.KlCompletions;
import dev.hone.text.encode.Packed;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ImitationSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ReferenceSettings;

/** Trains a policy on preference pairs or on completions with individual labels. */
public final class PreferenceRecipe extends OfflineRecipe<Decoder> {
    private final Objective<?> objective;
    private final ModelOpening opening;
    private final ReferenceSettings named;
    private final Optional<ReferenceSync> sync;

    /** @param objective for pairs or for single completions */
    public PreferenceRecipe(RunPlan plan, Objective<?> objective) {
        JobSettings settings = plan.settings();
        new Checks().require(settings.training().rowsPerStep() >= settings.leastRows(), "per_device_train_batch_size",
                settings.training().rowsPerStep(), "at least 2", "The objective compares the rows of a step.").done();
        super(settings, objective instanceof PreferenceObjective pairs
                ? pairs.imitatesChosen()
                        ? TrainingData.imitablePairs(settings.text(), settings.data(),
                                settings.own(LabelledSettings.class), SampleOrder.Reads.of(settings))
                        : labelled(settings, DataKind.PREFERENCES, SampleOrder.Reads.of(settings))
                : labelled(settings, DataKind.JUDGED, SampleOrder.Reads.ALL));
        this.objective = objective;
        requireRows("training rows", data.training());
        data.evaluation().ifPresent(held -> requireRows("held-out rows", held));
        this.opening = ModelOpening.of(settings);
        this.named = settings.own(ReferenceSettings.class);
        this.sync = plan.referenceSync();
    }

    private void requireRows(String label, EncodedDataset rows) {
        if (rows.size() < settings.leastRows()) {
            throw new DataException(label + ": found " + rows.size() + ", expected at least " + settings.leastRows()
                    + ": the objective compares the rows of a step; give more rows, or another share to eval_split");
        }
    }

    private boolean needs(Need need) { return objective.needs().contains(need); }

    @Override public String title() {
        return data.kind() == DataKind.PREFERENCES ? "Learning from preferences" : "Learning from judged answers";
    }

    @Override public Decoder open(DType dtype, Device device) {
        return opening.policy(dtype, device, data.tokenizer(), data.training().examples());
    }

    @Override public Training prepare(Run run, Decoder policy) {
        boolean shared = sharesPrompt(policy.sharesPrefixes(run.dropout()));
        Set<Need> needs = new HashSet<>(objective.needs());
        if (policy.spec().architecture() instanceof ModelSpec.Architecture.EncoderDecoder) {
            needs.remove(Need.PROMPT_TOKENS); // the encoder reads the prompt, and nothing predicts it
        }
        TrainingRows encoded = rows(examples -> rows(examples, needs, shared));
        Optional<FollowingCopy> moving = sync.map(each -> run.own(moving(policy, each)));
        StepPlan plan = run.plan(encoded.size());
        TrainingRows rows = needs(Need.DENSITY_RATIO)
                ? encoded.map(part -> DensityRatios.add(policy, part, plan.microbatches()))
                : encoded;
        RowColumns reference = needs(Need.REFERENCE) && moving.isEmpty() ? columns(policy, plan, run) : RowColumns.NONE;
        CompletionReader reader = new CompletionReader(policy, plan.options(), moving.map(FollowingCopy::decoder), 1,
                TokenStatistic.ALL)
                .serving(objective);
        TrainStep step = switch (objective) {
            case PreferenceObjective pairs -> pairStep(run, policy, plan, new PairInputBuilder(reader), pairs);
            case UnpairedObjective judged -> labelStep(run, policy, plan, new UnpairedInputBuilder(reader), judged);
            default -> throw new IllegalArgumentException(objective + " is not a preference objective");
        };
        return rows.trainedBy(step, plan, reference, subject(policy)).with(moving)
                .with(needs(Need.REFERENCE) ? Optional.of(new ChosenAlarm()) : Optional.empty());
    }

    private TrainStep pairStep(Run run, Decoder policy, StepPlan plan, PairInputBuilder inputs,
            PreferenceObjective pairs) {
        double share = settings.find(ImitationSettings.class)
                .map(imitation -> imitation.share().orElseGet(() -> neededShare(run, policy))).orElse(0.0);
        if (share == 0) { return new SequenceStep<>(inputs, pairs); }
        return ImitationStep.of(policy, plan.options(), inputs, pairs, ImitationStep.steps(share, run, plan, "chosen"));
    }

    /** A chosen answer may only be the less bad one. A good answer is always worth imitating, so nothing is measured. */
    private TrainStep labelStep(Run run, Decoder policy, StepPlan plan, UnpairedInputBuilder inputs,
            UnpairedObjective judged) {
        double share = settings.find(ImitationSettings.class)
                .map(imitation -> imitation.share().orElse(ImitationStep.AUTO_SHARE)).orElse(0.0);
        if (share == 0) { return new SequenceStep<>(inputs, judged); }
        return ImitationStep.of(policy, plan.options(), inputs, judged, ImitationStep.steps(share, run, plan, "good"));
    }

    /** The first rank measures the initial weights. A resumed run has not loaded its checkpoint yet. */
    private double neededShare(Run run, Decoder policy) {
        boolean needed = false;
        if (run.ranks().isFirst()) {
            ImitationNeed need = ImitationNeed.of(policy, data.modelText(), data.training().examples());
            run.listener().message(need.describe());
            needed = need.exists();
        }
        return run.ranks().sum(needed ? 1 : 0)[0] > 0 ? ImitationStep.AUTO_SHARE : 0;
    }

    private List<Example> rows(List<Example> examples, Set<Need> needs, boolean shared) {
        if (needs(Need.MISMATCHED)) {
            return KlCompletions.with(examples, settings.training().perDeviceTrainBatchSize(),
                    settings.data().window(settings.text()));
        }
        return data.kind() == DataKind.PREFERENCES
                ? RowList.map(examples, pair -> pair(pair, needs).shared(shared))
                : examples;
    }

    /**
     * Selects the parts of a pair that the objective needs: the gold completion, and the prompt tokens of the chosen
     * one.
     */
    static Example pair(Example pair, Set<Need> needs) {
        boolean third = pair.packed().sequences() > 2;
        if (needs.contains(Need.GOLD) && !third) {
            throw new DataException(
                    "a pair without a third completion: expected a gold completion in the column reference of every"
                            + " row");
        }
        Example chosen = third && !needs.contains(Need.GOLD) ? pair.keep(0, 1) : pair;
        return needs.contains(Need.PROMPT_TOKENS) ? chosen.with(withPrompt(chosen)) : chosen;
    }

    /**
     * Gives weight to the prompt tokens of the first sequence, except the first token, which is never predicted. Tokens
     * after the prompt keep their weights, so that both completions are treated alike: a line break after the end token
     * belongs to neither.
     */
    private static Packed withPrompt(Example pair) {
        Packed packed = pair.packed();
        float[] weight = packed.weight().clone();
        if (pair.promptLength() > 1) { Arrays.fill(weight, 1, pair.promptLength(), 1f); }
        return new Packed(packed.ids(), packed.starts(), weight, packed.parents(), packed.shared());
    }

    private RowColumns columns(Decoder policy, StepPlan plan, Run run) {
        String form = opening.referenceForm(policy.dtype(), named.refModel(), plan.weights());
        ReferenceReader reader = new ReferenceReader(ReferenceReader.Reading.LOG_PROBS, new ReferenceStore(
                named.referenceCache().orElse(new RunFolder(settings.run().out()).reference()), form),
                () -> reference(policy), plan.microbatches(), run.listener(),
                named.refModel().isEmpty() && policy.adapter().isPresent());
        return needs(Need.MISMATCHED) ? new MismatchedToo(reader) : reader;
    }

    /** Adds the reference's log-probs to mismatched completions, too. */
    private record MismatchedToo(ReferenceReader reference) implements RowColumns {
        @Override public List<Example> fill(List<Example> rows) {
            List<Example> read = reference.fill(rows);
            List<Example> others = reference.fill(rows.stream().map(row -> row.mismatched().orElseThrow()).toList());
            return IntStream.range(0, rows.size()).mapToObj(i -> read.get(i).withMismatched(others.get(i))).toList();
        }

        @Override public boolean canWait() { return reference.canWait(); }
    }

    /** The initial policy, unless {@code ref_model} names another model. */
    private ReferenceModel reference(Decoder policy) {
        return named.refModel().map(folder -> ReferenceModel.of(ModelOpening.fitting(
                opening.frozen(folder, policy.dtype(), policy.device()), data.tokenizer())))
                .orElseGet(() -> policy.adapter().isPresent()
                        ? ReferenceModel.within(policy, opening.former())
                        : ReferenceModel.itself(policy));
    }

    /** With an adapter, the reference is a second adapter. It shares the base, unless ranks gather and free its matrices. */
    private FollowingCopy moving(Decoder policy, ReferenceSync sync) {
        Decoder copy;
        if (policy.adapter().isPresent()) {
            copy = settings.training().sharding() == ForecastSettings.Sharding.ZERO3
                    ? open(policy.dtype(), policy.device())
                    : opening.copy(policy, data.tokenizer(), data.training().examples());
        } else {
            copy = ModelOpening.fitting(
                    opening.reference(named.refModel().orElse(settings.model().model()), policy), data.tokenizer());
        }
        return new FollowingCopy("reference", copy, policy, sync.refModelMixupAlpha(), sync.refModelSyncSteps(),
                sync.refModelFromAverage());
    }
}
