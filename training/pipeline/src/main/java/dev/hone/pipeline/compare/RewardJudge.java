package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.config.Config;
import dev.hone.config.io.Notice;
import dev.hone.eval.statistics.Sample;
import dev.hone.model.hub.MergedQlora;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.online.collect.Scorers;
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

    /** The answers with a cost above 0. Empty if the stage was stopped. */
    Optional<Set<RewardInput>> harmful(List<Rater.Group> groups) {
        if (settings.costModel().isEmpty()) { return Optional.of(Set.of()); }
        return scores(RewardSettings.chosen(settings.costModel(), List.of()), List.of(), groups).map(costs -> {
            costs.values().removeIf(cost -> cost.isNaN() || cost <= 0);
            return costs.keySet();
        });
    }

    /** Each ranking has two lists of scores: the rewards, and the rewards with the {@code outlier_penalty}. */
    Optional<List<Ranking>> rank(List<Rater.Group> groups, Set<RewardInput> harmful) {
        Optional<OutlierPenalty> penalty = settings.usualAnswers().map(OutlierPenalty::new);
        return scores(settings.rewards(), given, groups).map(rewards -> {
            double factor = settings.outlierPenalty() * deviation(groups, rewards);
            harmful.forEach(answer -> rewards.put(answer, -Double.MAX_VALUE / 2));
            return groups.stream().map(group -> {
                Ranking plain = Ranking.of(group.set(), of(group, rewards).boxed().toList());
                return plain.scores().isEmpty()
                        ? plain
                        : new Ranking(plain.set(), plain.state(),
                                List.of(plain.scores().getFirst(), group.answers().stream()
                                        .map(answer -> rewards.getOrDefault(answer, 0.0)
                                                + factor * penalty.map(each -> each.score(answer).total()).orElse(0.0))
                                        .toList()));
            }).toList();
        });
    }

    private static DoubleStream of(Rater.Group group, Map<RewardInput, Double> scores) {
        return group.answers().stream().mapToDouble(answer -> scores.getOrDefault(answer, Double.NaN));
    }

    /** The standard deviation among the rewards of one prompt. */
    private static double deviation(List<Rater.Group> groups, Map<RewardInput, Double> rewards) {
        return Math.sqrt(groups.stream().map(group -> of(group, rewards).toArray())
                .mapToDouble(group -> Math.pow(Sample.deviation(group), 2)).filter(Double::isFinite).average()
                .orElse(0));
    }

    /** An answer without a score has NaN. The models are closed afterwards. */
    private Optional<Map<RewardInput, Double>> scores(List<RewardRules.Chosen> chosen, List<NamedReward> more,
            List<Rater.Group> groups) {
        try (Scorers scorers = new Scorers(chosen.stream().map(this::placed).toList(), more,
                Judges.in(settings.ratings(), Stage.notices(context)))) {
            scorers.plan(groups.stream().map(Rater.Group::answers).toList());
            RewardScores scores = RewardScores.NONE;
            for (List<Rater.Group> batch : groups.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                if (context.stop().getAsBoolean()) { return Optional.empty(); }
                scores = scores.plus(scorers.score(batch.stream().map(Rater.Group::answers).toList()));
            }
            if (scores.usable() == 0) {
                throw new FatalRewardException("no answer of the comparison has a score: " + scores.unusable()
                        + ". Correct the reward, or set a rater");
            }
            if (scores.usable() < scores.totals().size()) {
                Stage.notices(context)
                        .notice(Notice.warning("rater", "some answers have no score: " + scores.unusable()));
            }
            Iterator<Double> totals = scores.totals().stream().map(Score::totalOrNaN)
                    .iterator();
            Map<RewardInput, Double> byAnswer = new HashMap<>();
            groups.forEach(group -> group.answers().forEach(answer -> byAnswer.put(answer, totals.next())));
            return Optional.of(byAnswer);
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
