package dev.hone.cli;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.rollout.pick.BestOf;
import dev.hone.tensor.Engine;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Settings of best-of-n sampling. */
@SettingGroup("Best of several answers")
public record BestOfSettings(
        @Setting(names = Setting.Names.MODEL, doc = "Reward model that picks each answer from best_of candidates.")
        Optional<Path> rewardModel,
        @Setting(doc = "Rewards that pick instead, such as a judge; docs/rewards.md lists them.")
        List<String> reward,
        @Setting(files = true, doc = "Markdown file with guidelines that pick instead; docs/guidelines.md describes it.")
        Optional<Path> guidelines,
        @Setting(needs = "guidelines", doc = GuidelineReward.Settings.RATER)
        String rater,
        @Setting(min = 1, doc = "Number of candidates: the model's own answer and samples. Default: 6.")
        Optional<Integer> bestOf) {
    public BestOfSettings {
        boolean rules = !reward.isEmpty() || guidelines.isPresent();
        new Checks().require(bestOf.orElse(1) == 1 || rewardModel.isPresent() || rules, "best_of", bestOf.orElse(1),
                "no value without reward_model",
                "Add --reward_model DIR, --guidelines FILE or --reward, which picks among the candidates.")
                .require(rewardModel.isEmpty() || !rules, "reward_model", rewardModel,
                        "no value with reward or guidelines",
                        "Give it as --reward 'model(DIR)'.")
                .done();
    }

    /** What picks, for messages; empty if nothing does. */
    public Optional<String> name(Function<Path, String> ofModel) {
        return rewardModel.map(ofModel).or(() -> guidelines.map(Path::toString))
                .or(() -> reward.stream().findAny().map(_ -> "the reward"));
    }

    public int candidates() { return bestOf.orElse(name(Path::toString).isPresent() ? BestOf.USUAL_CANDIDATES : 1); }

    /**
     * Opens a reward model on the device of the language model, or the rewards.
     *
     * @param input the setting {@code scorer_input}
     */
    public Picker open(ModelSettings files, Map<String, String> input, Consumer<String> notes) {
        List<RewardRules.Chosen> rules = RewardSettings.chosen(Optional.empty(), reward);
        return Picker.open(candidates(), notes, owned -> rewardModel.<BestOf.Scorer>map(folder -> {
            AnswerScorer.require(folder);
            if (files.threads() > 0) { Engine.threads(files.threads()); }
            AnswerScorer scorer = AnswerScorer.open(folder, files.computed(folder), files.place(), input);
            owned.add(scorer);
            return scorer;
        }).or(() -> Picker.scorer(
                Stream.concat(rules.stream(),
                        guidelines.map(file -> new GuidelineReward.Settings(file, rater).chosen()).stream()).toList(),
                files.model(), owned, notes)));
    }
}
