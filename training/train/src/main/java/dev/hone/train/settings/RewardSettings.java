package dev.hone.train.settings;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.hub.Hub;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Rewards;
import dev.hone.reward.Rewards.MissingScores;
import dev.hone.reward.Rewards.RewardLimits;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.registry.RewardRules;

/** The rewards for completions. */
@SettingGroup("Rewards")
public record RewardSettings(
        @Setting(aliases = "reward_funcs", doc = "Reward functions with options and weights, such as"
                + " numeric_match:2, length(target=50):0.1; docs/rewards.md lists them.")
        List<String> reward,
        @Setting(names = Setting.Names.MODEL, aliases = {
                "reward_model_path",
                "reward_model_name_or_path"}, doc = "Reward model, used in addition to reward.")
        Optional<Path> rewardModel,
        @Setting(doc = "Label whose score is the reward, if reward_model is a classifier, such as POSITIVE.")
        Optional<String> rewardLabel,
        @Setting(files = true, doc = GuidelineReward.Settings.FILE)
        Optional<Path> guidelines,
        @Setting(needs = "guidelines", doc = GuidelineReward.Settings.RATER)
        String rater,
        @Setting(doc = "Weights of the reward model, the reward functions and the guidelines, in this order; they multiply the"
                + " weights in reward. Empty = 1 each.")
        List<Double> rewardWeights,
        @Setting(value = "10", above = 0, doc = "Maximum seconds per reward and completion.")
        double rewardTimeout,
        @Setting(value = "leave_out", doc = "If only some rewards can score a completion, leave it out or add up these"
                + " rewards.")
        MissingScores missingScores,
        @Setting(value = "false", doc = "Divide rewards by the standard deviation of all rewards so far,"
                + " without subtracting the mean (trlX's scale_reward: running).")
        boolean scaleRewardsRunning,
        @Setting(names = Setting.Names.DATASET, doc = "Preference pairs that test the reward model before training.")
        List<String> gateData,
        @Setting(value = "0.6", above = 0, max = 1, needs = "gate_data", doc = "Training starts only if the reward"
                + " model orders at least this share of gate_data correctly.")
        double gateAccuracy) {
    public RewardSettings {
        reward = List.copyOf(reward);
        rewardWeights = List.copyOf(rewardWeights);
        gateData = List.copyOf(gateData);
        new Checks().require(gateData.isEmpty() || rewardModel.isPresent(), "gate_data", gateData,
                "no value without reward_model", "gate_data tests a reward model.")
                .require(rewardLabel.isEmpty() || rewardModel.isPresent(), "reward_label", rewardLabel,
                        "no value without reward_model", "reward_label selects a label of a classifier.")
                .done();
    }

    /** Parses the rewards without opening them, so that errors are reported before a model is loaded. */
    public List<RewardRules.Chosen> chosen() {
        List<RewardRules.Chosen> all = chosen(rewardModel, rewardLabel, false, reward);
        guidelines.ifPresent(file -> all.add(new GuidelineReward.Settings(file, rater).chosen()));
        if (rewardWeights.isEmpty()) { return all; }
        new Checks().require(rewardWeights.size() == all.size(), "reward_weights", rewardWeights,
                "one number for each of the " + all.size() + " rewards").done();
        return IntStream.range(0, all.size()).mapToObj(i -> all.get(i).times(rewardWeights.get(i))).toList();
    }

    /** Parses an optional reward model and a list of reward functions. */
    public static List<RewardRules.Chosen> chosen(Optional<Path> model, List<String> rules) {
        return chosen(model, Optional.empty(), false, rules);
    }

    static List<RewardRules.Chosen> chosen(Optional<Path> model, Optional<String> label, boolean probability,
            List<String> rules) {
        List<RewardRules.Chosen> all = new ArrayList<>();
        String options = label.map(name -> ", label=\"" + name + "\"").orElse("")
                + (probability ? ", output=probability" : "")
                + (model.filter(ModelReward::readsSingleTexts).isPresent() ? ", with_prompt=false" : "");
        model.ifPresent(folder -> all.addAll(
                RewardRules.parse(List.of("model(path=\"" + folder + "\"" + options + ")"))));
        if (!rules.isEmpty()) { all.addAll(RewardRules.parse(rules)); }
        return all;
    }

    /** @param given rewards that the calling program provides */
    public void require(List<NamedReward> given) {
        new Checks()
                .require(!given.isEmpty() || rewardModel.isPresent() || !reward.isEmpty() || guidelines.isPresent(),
                        "reward", "nothing",
                        "a reward, such as numeric_match, or reward_model", "The method needs a reward to learn from.")
                .done();
        rewardModel.ifPresent(folder -> requireLabel(folder, rewardLabel, "reward"));
    }

    /**
     * Checks the label of a classifier before any weights are read.
     *
     * @param use reward or cost
     */
    static void requireLabel(Path folder, Optional<String> label, String use) {
        if (!Files.isRegularFile(folder.resolve("config.json"))) { return; }
        List<String> labels = ModelReward.labels(folder);
        new Checks().require(labels.size() < 2 || label.filter(labels::contains).isPresent(), use + "_label",
                label.orElse("nothing"),
                "a label of the classifier " + Hub.withNames(folder.toString()) + ": " + String.join(", ", labels),
                "Give the label " + (use.equals("cost") ? "to avoid" : "to reward") + ", as in --" + use + "_label "
                        + (labels.isEmpty() ? "NAME" : labels.getLast())
                        + ". --" + use + " 'model(path=…, label=…, output=probability)' has more options.")
                .done();
    }

    public Rewards rewards(List<NamedReward> opened) {
        return new Rewards(opened, new RewardLimits(Duration.ofMillis(Math.round(rewardTimeout * 1000)), 4),
                missingScores);
    }
}
