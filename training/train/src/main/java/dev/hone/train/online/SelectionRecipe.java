package dev.hone.train.online;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.Training;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.SelectionMaker;
import dev.hone.train.plan.RunPlan;

/** Trains a policy on its best completions. */
public final class SelectionRecipe extends OnlineRecipe<Decoder> {
    private final Objective<TokenInputs> objective;

    public SelectionRecipe(RunPlan plan, Objective<TokenInputs> objective) {
        super(plan);
        this.objective = objective;
    }

    @Override public String title() { return "Learning the best answers"; }

    @Override public Decoder open(DType dtype, Device device) { return policy(dtype, device); }

    @Override public Training prepare(Run run, Decoder policy) {
        Optional<ReferenceModel> reference = reference(run, policy);
        Sources sources = sources(run, policy);
        StepPlan steps = run.plan(size(false, List.of()));
        ExperienceMaker maker = new SelectionMaker(online.selection().orElseThrow(), online.penalty(),
                rollouts.maskTruncatedCompletions());
        maker = withKlMetric(maker, reference, false, run, steps);
        return new Training(batches(run, sources, maker, steps), new TokenStep(policy, objective, steps.options()),
                evaluation(sources, policy), subject(sources, policy)).with(klLimit(policy));
    }
}
