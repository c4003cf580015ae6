package dev.hone.train.plan;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.HttpReward;
import dev.hone.reward.judge.ImplicitReward;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;

/**
 * The rewards and costs of a run, parsed but not opened.
 *
 * @param costSettings empty for methods without costs
 * @param problems of rewards and costs that cannot be parsed
 */
public record RewardPlan(RewardSettings settings, List<RewardRules.Chosen> rewards, Optional<CostSettings> costSettings,
        List<RewardRules.Chosen> costs, RolloutSettings.Environment environment, ProgramInputs program,
        List<Problem> problems) {
    static RewardPlan of(JobSettings job, ProgramInputs program) {
        RewardSettings settings = job.own(RewardSettings.class);
        Optional<CostSettings> costSettings = job.find(CostSettings.class);
        List<RewardRules.Chosen> rewards = new ArrayList<>();
        List<RewardRules.Chosen> costs = new ArrayList<>();
        List<Problem> problems = PlanChecks.problems(() -> rewards.addAll(settings.chosen()),
                () -> costSettings.map(CostSettings::chosen).ifPresent(costs::addAll));
        return new RewardPlan(settings, rewards, costSettings, costs, job.find(RolloutSettings.Environment.class)
                .orElseGet(() -> ConfigReader.record(RolloutSettings.Environment.class, Map.of())), program, problems);
    }

    /** Whether the policy plays episodes, which their environment can reward. */
    public boolean hasEnvironment() {
        return program.episodes().isPresent() || environment.environment().isPresent();
    }

    /** The folders of the reward and cost models that run in this process. */
    public List<Path> models() { return models(Stream.concat(rewards.stream(), costs.stream()).toList()); }

    /** The folders of the models among some rewards. */
    public static List<Path> models(List<RewardRules.Chosen> rewards) {
        return rewards.stream().map(RewardRules.Chosen::settings)
                .filter(ModelReward.Settings.class::isInstance).map(each -> ((ModelReward.Settings) each).path())
                .toList();
    }

    /** Whether a model or a list of guidelines gives one of the rewards. A policy can find the gaps of such a reward. */
    public static boolean isExploitable(List<RewardRules.Chosen> rewards) {
        return rewards.stream().anyMatch(reward -> switch (reward.settings()) {
            case ModelReward.Settings _,ImplicitReward.Settings _,JudgeReward.Settings _,GuidelineReward.Settings _ ->
                true;
            case HttpReward.Settings service -> service.learned();
            default -> false;
        });
    }

    public static boolean isExploitable(JobSettings job) {
        return isExploitable(job.find(RewardSettings.class).map(RewardSettings::chosen).orElse(List.of()));
    }
}
