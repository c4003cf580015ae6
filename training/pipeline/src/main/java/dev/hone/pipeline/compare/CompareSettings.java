package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.hub.Hub;
import dev.hone.pipeline.rater.GuidelineJudge;
import dev.hone.pipeline.rater.Rater;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.settings.Deadline;
import dev.hone.train.settings.RewardSettings;

/** The models of a comparison, and its judge. The key {@code model} names the input model. */
@SettingGroup("Comparison")
record CompareSettings(
        @Setting(names = Setting.Names.MODEL, required = true, doc = "The trained models, from the first to the last.")
        List<String> candidates,
        @Setting(needs = "update_base", doc = "Further lengths of the last candidate's update, such as 0.5 1.7, which compete too."
                + " A learned reward can only choose a shorter one.")
        List<Double> updateLengths,
        @Setting(names = Setting.Names.MODEL, doc = "Model from which the training of the last candidate began.")
        Optional<Path> updateBase,
        @Setting(doc = "Rater of the answers: people, a judge, or any reward. Default: reward_model and reward.")
        String rater,
        @Setting(files = true, doc = "Guidelines, by which the answers are ranked. The rater checks those without a reward.")
        Optional<Path> guidelines,
        @Setting(names = Setting.Names.MODEL, doc = "Reward model that judges without a rater, or ranks the answers of best_of.")
        Optional<Path> rewardModel,
        @Setting(doc = "Further rewards that judge if there is no rater.")
        List<String> reward,
        @Setting(doc = "Label whose score is the reward, if reward_model is a classifier.")
        Optional<String> rewardLabel,
        @Setting(doc = "Weights of the reward model and the further rewards.")
        List<Double> rewardWeights,
        @Setting(value = "4", min = 0, doc = "Penalty for answers unlike the reward model's training data, in standard"
                + " deviations of the reward.")
        double outlierPenalty,
        @Setting(value = "true", doc = "Apply outlier_penalty to copies of the prompt even if the preferred answers"
                + " often are copies.")
        boolean penaliseCopies,
        @Setting(names = Setting.Names.MODEL, doc = "Cost model. An answer with a cost above 0 is harmful.")
        Optional<Path> costModel,
        @Setting(names = Setting.Names.DATASET, doc = "Files with preferred answers to the prompts.")
        List<String> verdictAnswers,
        @Setting(names = Setting.Names.DATASET, doc = "Rated pairs, which show the lengths that raters prefer.")
        List<String> preferences,
        @Setting(names = Setting.Names.DATASET, doc = "Good answers to other prompts, which show their usual length and form.")
        List<String> demonstrations,
        @Setting(doc = "Column that divides the prompts into groups, whose wins are shown.")
        String groupBy,
        @Setting(min = 1, doc = "Maximum number of rated answers of each model. Default: 192, or 60 for people.")
        Optional<Integer> comparisons,
        @Setting(names = Setting.Names.DATASET, doc = "Files with new prompts, which continue an undecided comparison.")
        List<String> morePrompts,
        @Setting(min = 0, doc = "Temperature of the compared answers, which the result stores as its default; 0 ="
                + " greedy. Default: each model's own decoding.")
        Optional<Double> answerTemperature,
        @Setting(value = "1", min = 1, doc = "Above 1, an automatic rater also compares the best of this many answers,"
                + " by the reward model, with the result's single answer.")
        int bestOf,
        @Setting(doc = "Time limit, such as 90s or 30m. The models then answer fewer prompts.")
        Optional<String> maxTime,
        @Setting(required = true, doc = "Folder of the comparison.")
        Path out) {
    CompareSettings {
        Deadline.require(new Checks(), "max_time", maxTime)
                .require(updateLengths.stream().allMatch(length -> length > 0 && length != 1)
                        && Set.copyOf(updateLengths).size() == updateLengths.size(), "update_lengths", updateLengths,
                        "different numbers above 0, other than 1")
                .done();
    }

    boolean byPeople() { return rater.equals(Rater.PEOPLE); }

    /** Empty if the rewards judge. */
    Optional<Rater> rater(Optional<RewardFunction> function) {
        return guidelines.<Rater>map(file -> new GuidelineJudge(file, rater))
                .or(() -> Optional.of(rater).filter(text -> !text.isEmpty()).map(text -> Rater.of(text, function)));
    }

    int ratedAnswers() { return comparisons.orElse(CompareStage.comparisons(byPeople())); }

    double seconds() {
        return maxTime.map(time -> Deadline.duration(time).toMillis() / 1e3).orElse(Double.POSITIVE_INFINITY);
    }

    /** The answers that pay no {@code outlier_penalty}; empty if the reward model does not store them. */
    Optional<AnswerRange> usualAnswers() {
        return rewardModel.flatMap(AnswerRange::read)
                .map(range -> penaliseCopies ? range.withPenaltyForCopies() : range);
    }

    Path ratings() { return RatingFolder.ofStage(out); }

    /** The folder with the verdict of a candidate: that of its stage, or one of {@link UpdateLengths}. */
    Optional<Path> stage(Path model) {
        return Optional.ofNullable(model.getParent()).filter(folder -> model.endsWith("model")
                && (Objects.equals(folder.getParent(), out.getParent())
                        || out.resolve(UpdateLengths.FOLDER).equals(folder.getParent())));
    }

    List<String> names() {
        return Stream.concat(Stream.of(Contestant.INPUT), candidates.stream()
                .map(model -> stage(Path.of(model)).map(folder -> folder.getFileName().toString())
                        .orElse(Hub.named(model))))
                .toList();
    }

    /** The rewards that judge; empty for people and for a program. */
    List<RewardRules.Chosen> judges() {
        return guidelines.map(file -> List.of(new GuidelineReward.Settings(file, rater).chosen()))
                .orElseGet(() -> rater.isEmpty() ? rewards() : Rater.rewards(rater));
    }

    List<RewardRules.Chosen> rewards() {
        Map<String, Object> values = new HashMap<>(Map.of("reward", reward, "reward_weights", rewardWeights));
        rewardModel.ifPresent(model -> values.put("reward_model", model));
        rewardLabel.ifPresent(label -> values.put("reward_label", label));
        return ConfigReader.record(RewardSettings.class, values).chosen();
    }
}
