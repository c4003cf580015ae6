package dev.hone.cli;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.rollout.pick.BestOf;
import dev.hone.tensor.Engine;
import dev.hone.train.settings.ModelSettings;
import org.jspecify.annotations.Nullable;

/** Settings of best-of-n sampling. */
@SettingGroup("Best of several answers")
public record BestOfSettings(
        @Setting(names = Setting.Names.MODEL, doc = "Reward model that picks each answer from best_of candidates.")
        Optional<Path> rewardModel,
        @Setting(min = 1, doc = "Number of candidates for reward_model: the usual answer and samples. Default: 6.")
        Optional<Integer> bestOf) {
    public BestOfSettings {
        new Checks().require(bestOf.orElse(1) == 1 || rewardModel.isPresent(), "best_of", bestOf.orElse(1),
                "no value without reward_model", "Add --reward_model DIR, which picks among the candidates.").done();
    }

    public int candidates() { return bestOf.orElse(rewardModel.isPresent() ? BestOf.USUAL_CANDIDATES : 1); }

    /**
     * Opens the reward model on the device of the language model.
     *
     * @param input the setting {@code scorer_input}
     */
    public Optional<AnswerScorer> open(ModelSettings files, Map<String, String> input) {
        return rewardModel.map(folder -> {
            AnswerScorer.require(folder);
            if (files.threads() > 0) { Engine.threads(files.threads()); }
            return AnswerScorer.open(folder, files.computed(folder), files.place(), input);
        });
    }

    /** @param scorer the result of {@link #open} */
    public Optional<BestOf> with(@Nullable AnswerScorer scorer, Consumer<String> notes) {
        return Optional.ofNullable(scorer).map(each -> new BestOf(candidates(), each, notes));
    }
}
