package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.NamedReward;
import dev.hone.reward.registry.RewardRules;

/** Costs of completions, for methods that limit the cost while they maximise the reward. */
@SettingGroup("Costs")
public record CostSettings(
        @Setting(doc = "Cost functions, in the same form as reward. Costs above threshold are too high.")
        List<String> cost,
        @Setting(names = Setting.Names.MODEL, aliases = "cost_model_path", doc = "Cost model, used in addition to cost.")
        Optional<Path> costModel,
        @Setting(value = "", min = 0, doc = "Use the reward R - cost_penalty * C with a single critic. Default:"
                + " a multiplier that adapts to threshold, with a separate critic for costs.")
        Optional<Double> costPenalty,
        @Setting(names = Setting.Names.MODEL, needs = "critic separate", doc = "Initial model of a separate cost"
                + " critic, such as the cost model. Default: as critic_init says.")
        Optional<Path> costValueModel,
        @Setting(value = "false", doc = "Measure costs in standard deviations, so that the limit works in any unit."
                + " false = the formulas of Safe-RLHF. New runs default to true.")
        boolean standardiseCosts,
        @Setting(doc = "Label whose score is the cost, if cost_model is a classifier, such as toxic.")
        Optional<String> costLabel,
        @Setting(value = "false", needs = "cost_model", doc = "Use the probability of harm as the cost, instead of the"
                + " model's score. A very safe answer then cannot offset a harmful one.")
        boolean costProbability) {
    public CostSettings {
        cost = List.copyOf(cost);
        new Checks().require(costPenalty.isEmpty() || costValueModel.isEmpty(), "cost_value_model", costValueModel,
                "no value with cost_penalty", "A fixed penalty needs no cost critic.")
                .require(costLabel.isEmpty() || costModel.isPresent(), "cost_label", costLabel,
                        "no value without cost_model",
                        "cost_label selects a label of a classifier.")
                .done();
    }

    /** Whether a multiplier adapts to the cost limit; otherwise the penalty is constant. */
    public boolean bounded() { return costPenalty.isEmpty(); }

    /** Parses the cost functions without opening them. */
    public List<RewardRules.Chosen> chosen() {
        return RewardSettings.chosen(costModel, costLabel, costProbability, cost);
    }

    /** @param given costs that the calling program provides */
    public void require(List<NamedReward> given) {
        new Checks().require(!given.isEmpty() || costModel.isPresent() || !cost.isEmpty(), "cost", "nothing",
                "a cost, such as length(target=50), or cost_model", "The method needs a cost to limit.").done();
        costModel.ifPresent(folder -> RewardSettings.requireLabel(folder, costLabel, "cost"));
    }
}
