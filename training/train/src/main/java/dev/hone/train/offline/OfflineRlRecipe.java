package dev.hone.train.offline;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.IlqlModel;
import dev.hone.model.head.QValueHeads;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.Objective;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.Subject;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.settings.ImitationSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.QHeadSettings;

/** Offline RL: learns a policy, Q and V from completions with rewards. */
public final class OfflineRlRecipe extends OfflineRecipe<IlqlModel> {
    private final Objective<IlqlInputs> objective;
    private final QHeadSettings heads;
    private final ModelOpening opening;
    private final double mean;
    private final double deviation;
    private final DoublePredicate isBad;

    public OfflineRlRecipe(JobSettings settings, Objective<IlqlInputs> objective) {
        super(settings, labelled(settings, DataKind.GRADED, SampleOrder.Reads.ALL));
        this.objective = objective;
        this.heads = settings.own(QHeadSettings.class);
        this.opening = ModelOpening.of(settings);
        double[] scores = data.training().examples().stream()
                .mapToDouble(row -> row.numbers(Label.SCORE).getFirst()).toArray();
        RunningMeanStd seen = RunningMeanStd.NONE.plus(scores);
        if (heads.normaliseRewards() && !(seen.standardDeviation() > 0)) {
            throw new DataException("all " + scores.length + " rows (from " + data.training().origins().getFirst()
                    + " on) have the reward " + seen.mean()
                    + ": expected different rewards, because the method learns which completions score higher. Add"
                    + " rows with other rewards");
        }
        this.isBad = Feedback.isBad(data.report().mapping().scale(), Arrays.stream(scores).summaryStatistics());
        this.mean = heads.normaliseRewards() ? seen.mean() : 0;
        this.deviation = heads.normaliseRewards() ? seen.standardDeviation() : 1;
    }

    @Override public String title() { return "Learning from answers with rewards"; }

    @Override public IlqlModel open(DType dtype, Device device) {
        return Resources.opening(open -> {
            Decoder policy = open.add(opening.policy(dtype, device, data.tokenizer()));
            return new IlqlModel(policy, heads(policy));
        });
    }

    /** The heads in the model folder, or new ones. */
    private QValueHeads heads(Decoder policy) {
        Path folder = opening.former().orElse(settings.model().model());
        if (!QValueHeads.areIn(folder)) { return QValueHeads.fresh(policy, heads.heads(), settings.training().seed()); }
        QValueHeads found = QValueHeads.load(folder, policy);
        int count = found.heads().size();
        if (count != heads.heads()) {
            found.close();
            throw new ModelException(count + " Q heads in " + folder.resolve(QValueHeads.FILE) + ", expected "
                    + heads.heads() + " with two_qs " + heads.twoQs() + ": set two_qs " + (count == 2));
        }
        return found;
    }

    @Override public Training prepare(Run run, IlqlModel model) {
        double share = imitationShare();
        TrainingRows rows = rows(
                examples -> RowList.map(examples, row -> rewarded(share > 0 ? judged(row) : row, mean, deviation)));
        StepPlan plan = run.plan(rows.size());
        TrainStep step = new SequenceStep<>(new IlqlInputBuilder(model, plan.options()), objective);
        if (share > 0) {
            step = ImitationStep.of(model.policy(), plan.options(), step, step,
                    ImitationStep.steps(share, run, plan, "good"));
        }
        return rows.trainedBy(step, plan, RowColumns.NONE,
                new Subject.Policy(model.policy(), Perturbed.by(model.actionValues(), 1), data))
                .with(new SlowHeads(model.actionValues(), heads));
    }

    /** Only people's ratings have a scale that shows which answers are good. */
    private double imitationShare() {
        boolean rated = data.report().mapping().feedback().isPresent();
        return settings.find(ImitationSettings.class)
                .map(imitation -> imitation.share().orElse(rated ? ImitationStep.AUTO_SHARE : 0)).orElse(0.0);
    }

    private Example judged(Example row) {
        return row.with(Label.DESIRABLE, List.of(isBad.test(row.numbers(Label.SCORE).getFirst()) ? 0.0 : 1.0));
    }

    /** Updates the target copies of the Q heads. */
    record SlowHeads(QValueHeads heads, QHeadSettings settings) implements StepCallback {
        @Override public void stepped(long steps) {
            if (steps % settings.stepsForTargetQSync() == 0) { heads.follow(settings.alpha()); }
        }
    }

    /** Gives the reward to the last token of the completion, standardised over all rows as in trlX. */
    static Example rewarded(Example row, double mean, double deviation) {
        float[] rewards = new float[row.packed().trained()];
        if (rewards.length > 0) {
            rewards[rewards.length - 1] = (float) ((row.numbers(Label.SCORE).getFirst() - mean) / deviation);
        }
        return row.with(Column.REWARD, rewards);
    }
}
