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
import dev.hone.train.data.PromptText;
import dev.hone.train.loop.Recipe;
import dev.hone.train.distillation.DistillationRecipe;
import dev.hone.train.offline.OfflineRlRecipe;
import dev.hone.train.offline.PreferenceRecipe;
import dev.hone.train.offline.RewardModelRecipe;
import dev.hone.train.offline.SftRecipe;
import dev.hone.train.online.OnlineRecipe;
import dev.hone.train.online.OnlinePreferenceRecipe;
import dev.hone.train.online.PolicyGradientRecipe;
import dev.hone.train.online.SelectionRecipe;
import dev.hone.train.online.collect.Given;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;

/** Creates the training job for an objective. The recipe follows from the {@link MethodKind}. */
public final class Recipes {
    private Recipes() {}

    /**
     * Checks the settings before any data is read, for example for unknown rewards or incomplete groups.
     *
     * @throws dev.hone.config.ConfigException with all problems
     */
    public static void require(JobSettings settings) {
        if (kind(settings).isOnline()) { OnlineRecipe.require(settings, Given.NOTHING); }
    }

    /**
     * Reads the data of a run as the run would, without opening a model.
     *
     * @throws dev.hone.text.DataException if the run would refuse it
     */
    public static void requireData(JobSettings settings) {
        boolean plays = Given.NOTHING.plays(settings); // its recipe would start the environment
        if (plays) {
            PromptText.load(settings.model().text(), settings.data());
        } else {
            recipe(settings, Given.NOTHING);
        }
    }

    /**
     * Creates a job for the objective in the settings.
     *
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public static TrainingJob<?> job(JobSettings settings, TrainingJob.RunContext context) {
        return job(settings, context, List.of());
    }

    /**
     * Creates a job with additional reward functions of your program.
     *
     * @param rewards functions to add to the rewards in the settings; must be empty for objectives on labelled data
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public static TrainingJob<?> job(JobSettings settings, TrainingJob.RunContext context, List<NamedReward> rewards) {
        return job(settings, context, rewards, List.of());
    }

    /**
     * Creates a job with additional reward and cost functions of your program.
     *
     * @param costs functions to add to the costs in the settings; must be empty for methods without costs
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public static TrainingJob<?> job(JobSettings given, TrainingJob.RunContext context,
            List<NamedReward> rewards, List<NamedReward> costs) {
        JobSettings settings = given.resolved(Models.names(context.out()::println));
        if (!costs.isEmpty() && settings.find(CostSettings.class).isEmpty()) {
            throw new IllegalArgumentException("costs for a method that uses only rewards: expected none");
        }
        boolean online = kind(settings).isOnline();
        if (!online && context.episodes().isPresent()) {
            throw new IllegalArgumentException("an environment for an objective on labelled data: expected none");
        }
        if (!online && !rewards.isEmpty()) {
            throw new IllegalArgumentException("rewards for an objective on labelled data: expected none");
        }
        return new TrainingJob<>(settings, () -> recipe(settings, new Given(rewards, costs, context.episodes())),
                context);
    }

    private static MethodKind kind(JobSettings settings) {
        return MethodKind.of(settings.objective().getClass(), settings.find(RolloutSettings.class).isPresent());
    }

    @SuppressWarnings("unchecked") // the kind follows from the objective's type argument
    private static Recipe<?> recipe(JobSettings settings, Given given) {
        Objective<?> objective = settings.objective();
        return switch (kind(settings)) {
            case DEMONSTRATIONS -> new SftRecipe(settings, (Objective<TokenInputs>) objective);
            case DISTILLATION -> new DistillationRecipe(settings, objective);
            case PAIRS, LABELS -> new PreferenceRecipe(settings, objective);
            case OFFLINE_RL -> new OfflineRlRecipe(settings, (Objective<IlqlInputs>) objective);
            case REWARD_MODEL -> new RewardModelRecipe<>(settings, objective);
            case POLICY_GRADIENT -> new PolicyGradientRecipe(settings, (Objective<RolloutInputs>) objective, given);
            case SELECTION -> new SelectionRecipe(settings, (Objective<TokenInputs>) objective, given);
            case ONLINE_PAIRS -> new OnlinePreferenceRecipe(settings, objective, given);
        };
    }
}
