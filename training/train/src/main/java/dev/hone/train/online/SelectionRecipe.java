package dev.hone.train.online;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.advantage.Selection;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.Training;
import dev.hone.train.online.collect.Given;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.experience.SelectionMaker;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;

/** Trains a policy on its best completions. */
public final class SelectionRecipe extends OnlineRecipe<Decoder> {
    private static final double TEMPERATURE = 0.85;

    private final Objective<TokenInputs> objective;

    /** @param given rewards and episodes defined by the program */
    public SelectionRecipe(JobSettings settings, Objective<TokenInputs> objective, Given given) {
        super(settings, settings.own(RolloutSettings.class).usually(TEMPERATURE), given);
        this.objective = objective;
    }

    @Override public String title() { return "Learning the best answers"; }

    @Override public Decoder open(DType dtype, Device device) { return policy(dtype, device); }

    @Override public Training prepare(Run run, Decoder policy) {
        Selection selection = settings.own(Selection.class);
        RolloutCollector collector = collectors(run, policy).of(policy);
        StepPlan plan = run.plan(size(false, 1, samples() * selection.cycle(), List.of()));
        return new Training(batches(policy, order(), collector, List.of(),
                new SelectionMaker(selection, rollouts.maskTruncatedCompletions()), plan, run),
                new TokenStep(policy, objective, plan.options()), evaluation(collector), samples(policy));
    }
}
