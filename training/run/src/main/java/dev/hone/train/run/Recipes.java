package dev.hone.train.run;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.registry.MethodKind;
import dev.hone.reward.NamedReward;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.data.PromptText;
import dev.hone.train.distillation.DistillationRecipe;
import dev.hone.train.loop.Recipe;
import dev.hone.train.offline.OfflineRlRecipe;
import dev.hone.train.offline.PreferenceRecipe;
import dev.hone.train.offline.RewardModelRecipe;
import dev.hone.train.offline.SftRecipe;
import dev.hone.train.online.OnlinePreferenceRecipe;
import dev.hone.train.online.PolicyGradientRecipe;
import dev.hone.train.online.SelectionRecipe;
import dev.hone.train.plan.ProgramInputs;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.plan.SharedVocabulary;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.task.DataSample;
import dev.hone.train.verdict.RunCheck;

/** Creates the training job for an objective. The recipe follows from the {@link MethodKind}. */
public final class Recipes {
    private Recipes() {}

    /**
     * Checks the settings before any data is read, for example for unknown rewards or incomplete groups.
     *
     * @throws dev.hone.config.ConfigException with all problems
     */
    public static void require(JobSettings settings) { RunPlan.of(settings).require(); }

    /**
     * Reads the data of a run as the run would, without opening a model. Of large data, it encodes a sample.
     *
     * @throws dev.hone.text.DataException if the run would refuse it
     */
    public static void requireData(JobSettings settings) {
        RunPlan plan = RunPlan.of(settings);
        // A recipe would start the environment.
        boolean environment = plan.online().filter(online -> online.rewards().hasEnvironment()).isPresent();
        DataSample.forCheck(settings)
                .during(() -> environment ? PromptText.load(settings.text(), settings.data()) : recipe(plan));
    }

    /**
     * Creates a job for the objective in the settings.
     *
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public static TrainingJob<?> job(JobSettings settings, TrainingJob.RunContext context) {
        return job(settings, context, List.of(), List.of());
    }

    /**
     * Creates a job with additional reward and cost functions of your program.
     *
     * @param rewards functions to add to the rewards in the settings; must be empty for objectives on labelled data
     * @param costs functions to add to the costs in the settings; must be empty for methods without costs
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public static TrainingJob<?> job(JobSettings given, TrainingJob.RunContext context,
            List<NamedReward> rewards, List<NamedReward> costs) {
        RunPlan plan = plan(given.resolved(Models.names(context.out()::println)), context, rewards, costs);
        return new TrainingJob<>(plan, () -> recipe(plan), context, Optional.empty(), Optional.empty());
    }

    /** @param settings without hub names */
    static RunPlan plan(JobSettings settings, TrainingJob.RunContext context, List<NamedReward> rewards,
            List<NamedReward> costs) {
        RunPlan plan = TimeBudget.applied(RunPlan.of(settings, new ProgramInputs(rewards, costs, context.episodes())),
                context.ranks(), context.out()::println);
        if (!costs.isEmpty() && plan.online().flatMap(each -> each.rewards().costSettings()).isEmpty()) {
            throw new IllegalArgumentException("costs for a method that uses only rewards: expected none");
        }
        boolean online = plan.kind().isOnline();
        if (!online && context.episodes().isPresent()) {
            throw new IllegalArgumentException("an environment for an objective on labelled data: expected none");
        }
        if (!online && !rewards.isEmpty()) {
            throw new IllegalArgumentException("rewards for an objective on labelled data: expected none");
        }
        return plan;
    }

    @SuppressWarnings("unchecked") // the kind follows from the objective's type argument
    static Recipe<?> recipe(RunPlan plan) {
        plan.require();
        SharedVocabulary.require(plan);
        RunCheck.requireData(plan.settings());
        JobSettings settings = plan.settings();
        Objective<?> objective = settings.objective();
        return switch (plan.kind()) {
            case DEMONSTRATIONS -> new SftRecipe(settings, (Objective<TokenInputs>) objective);
            case DISTILLATION -> new DistillationRecipe(plan, objective);
            case PAIRS, LABELS -> new PreferenceRecipe(plan, objective);
            case OFFLINE_RL -> new OfflineRlRecipe(settings, (Objective<IlqlInputs>) objective);
            case REWARD_MODEL -> RewardModelRecipe.of(settings, objective);
            case POLICY_GRADIENT -> new PolicyGradientRecipe(plan, (Objective<RolloutInputs>) objective);
            case SELECTION -> new SelectionRecipe(plan, (Objective<TokenInputs>) objective);
            case ONLINE_PAIRS -> new OnlinePreferenceRecipe(plan, objective);
        };
    }
}
