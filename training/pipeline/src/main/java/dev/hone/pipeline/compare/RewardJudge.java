package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.io.Notice;
import dev.hone.eval.statistics.Sample;
import dev.hone.model.hub.MergedQlora;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.data.AnswerRange;
import dev.hone.train.loop.Resources;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;

/**
 * Ranks answers by the rewards of the training, if there is no rater. A harmless answer beats a harmful one.
 *
 * @param given the rewards of a program
 */
record RewardJudge(CompareSettings settings, ModelSettings machine, List<NamedReward> given,
        TrainingJob.RunContext context) {
    private static final int BATCH = 64;

    String name() {
        return Stream.of(settings.rewardModel().map(_ -> "the reward model"),
                Optional.of("the rewards").filter(_ -> !settings.reward().isEmpty() || !given.isEmpty()),
                settings.costModel().map(_ -> "the cost model")).flatMap(Optional::stream)
                .collect(Collectors.joining(" and "));
    }

    /** The cost of each answer of each group; no groups without a cost model. Empty if the stage was stopped. */
    Optional<List<List<Double>>> costs(List<Rater.Group> groups) {
        return settings.costModel().isEmpty()
                ? Optional.of(List.of())
                : scores(RewardSettings.chosen(settings.costModel(), List.of()), List.of(), groups);
    }

    /** @param groups one for each answer of the models */
    Optional<List<Ranking>> rank(List<Rater.Group> groups, List<Contestant> models) {
        Optional<OutlierPenalty> penalty = settings.rewardModel().flatMap(AnswerRange::read).map(OutlierPenalty::new);
        return scores(settings.rewards(), given, groups).map(rewards -> {
            double factor = settings.outlierPenalty() * deviation(rewards);
            return IntStream.range(0, groups.size()).mapToObj(draw -> {
                Rater.Group group = groups.get(draw);
                List<Double> totals = IntStream.range(0, models.size()).mapToObj(i -> rewards.get(draw).get(i)
                        + factor * penalty.map(each -> each.score(group.answers().get(i)).total()).orElse(0.0))
                        .toList();
                double lowest = Collections.min(totals);
                return Ranking.of(group.set(), IntStream.range(0, models.size())
                        .mapToObj(i -> models.get(i).isHarmful(draw) ? lowest - 1 : totals.get(i)).toList());
            }).toList();
        });
    }

    /** The standard deviation among the rewards of one prompt. */
    private static double deviation(List<List<Double>> rewards) {
        return Math.sqrt(rewards.stream().map(group -> group.stream().mapToDouble(Double::doubleValue).toArray())
                .mapToDouble(group -> Math.pow(Sample.deviation(group), 2)).filter(Double::isFinite).average()
                .orElse(0));
    }

    /** An answer without a score has NaN. The models are closed afterwards. */
    private Optional<List<List<Double>>> scores(List<RewardRules.Chosen> chosen, List<NamedReward> more,
            List<Rater.Group> groups) {
        Judges judges = Judges.in(settings.ratings(), Stage.notices(context));
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            Rewards rewards = Rewards.of(Stream
                    .concat(chosen.stream().map(each -> judges.open(placed(each), owned, Optional.empty())),
                            more.stream())
                    .toArray(NamedReward[]::new));
            RewardScores scores = RewardScores.NONE;
            for (List<Rater.Group> batch : groups.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                if (context.stop().getAsBoolean()) { return Optional.empty(); }
                scores = scores.plus(rewards.score(batch.stream().flatMap(group -> group.answers().stream()).toList()));
            }
            if (scores.usable() == 0) {
                throw new FatalRewardException("no answer of the comparison has a score: " + scores.unusable()
                        + ". Correct the reward, or set a rater");
            }
            if (scores.usable() < scores.totals().size()) {
                Stage.notices(context)
                        .notice(Notice.warning("rater", "some answers have no score: " + scores.unusable()));
            }
            return Optional.of(scores.totals().stream().map(score -> score.usable() ? score.total() : Double.NaN)
                    .gather(Gatherers.windowFixed(groups.getFirst().answers().size())).toList());
        } finally {
            Resources.close(owned);
        }
    }

    /** The reward model and the cost model open as in the gate, with the stage's device and number type. */
    private RewardRules.Chosen placed(RewardRules.Chosen reward) {
        return reward.settings() instanceof ModelReward.Settings model
                && List.of(settings.rewardModel(), settings.costModel()).contains(Optional.of(model.path()))
                        ? new RewardRules.Chosen(reward.name(),
                                Config.with(model, Map.of("device", machine.device(), "dtype", machine.dtype(), "path",
                                        MergedQlora.unmerged(model.path()))),
                                reward.weight())
                        : reward;
    }
}
