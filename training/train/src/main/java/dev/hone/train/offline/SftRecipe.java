package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.encode.LossMode;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.Training;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.settings.JobSettings;

/** Trains a policy on demonstrations. */
public final class SftRecipe extends OfflineRecipe<Decoder> {
    private final Objective<TokenInputs> objective;

    public SftRecipe(JobSettings settings, Objective<TokenInputs> objective) {
        super(settings, TrainingData.demonstrations(settings.text(), settings.data(),
                SampleOrder.Reads.of(settings)));
        this.objective = objective;
    }

    @Override public String title() { return "Supervised fine-tuning"; }

    @Override public Decoder open(DType dtype, Device device) {
        return ModelOpening.of(settings).policy(dtype, device, data.tokenizer(), data.training().examples());
    }

    @Override public boolean dropout() { return true; }

    @Override public Optional<LossMode> learned() { return Optional.of(data.learned()); }

    @Override public Training prepare(Run run, Decoder policy) {
        TrainingRows rows = rows(examples -> examples);
        StepPlan plan = run.plan(rows.size());
        return rows.with(sharing(policy))
                .trainedBy(new TokenStep(policy, objective, plan.options()), plan, RowColumns.NONE, subject(policy));
    }
}
