package dev.hone.train.verdict;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.reward.BatchReward;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.loop.Resources;
import dev.hone.train.report.Metric;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.verdict.Measurement.Reply;

/** Scores the answers of both models with {@code verdict_judge}: rewards that took no part in the training. */
final class SecondJudge {
    private SecondJudge() {}

    /** The inputs are the old answers and then the new ones. Each old answer meets only the new one of its row. */
    private static BatchReward oldAgainstNew(JudgeReward judge, List<RewardInput> inputs, int old) {
        List<Integer> rows = IntStream.range(0, inputs.size()).mapToObj(i -> i < old ? i : i - old).toList();
        judge.plan(judge.requests(inputs, rows));
        return judge.within(rows);
    }

    /** @throws NoVerdictException if the judge fails */
    static Difference compare(RunSettings run, Measurement before, Measurement after) {
        int old = before.replies().size();
        RewardScores scores = score(run,
                Stream.concat(before.replies().stream(), after.replies().stream()).map(Reply::input).toList(), old);
        return Difference
                .of(Metric.JUDGE, totals(scores, 0, old), totals(scores, old, old + after.replies().size()), after)
                .orElseThrow(
                        () -> failed("it has scored the answers to fewer than " + CheckBudget.LEAST_ROWS + " prompts"));
    }

    private static RewardScores score(RunSettings run, List<RewardInput> inputs, int old) {
        Judges judges = Judges.in(run.out(), Log.NOTICES);
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            return Rewards.of(RewardRules.parse(run.verdictJudge()).stream()
                    .map(each -> judges.open(each, opened, Optional.empty()))
                    .map(each -> each.function() instanceof JudgeReward judge
                            ? new NamedReward(each.name(), oldAgainstNew(judge, inputs, old), each.weight())
                            : each)
                    .toArray(NamedReward[]::new)).score(inputs);
        } catch (RuntimeException failure) {
            throw failed(String.valueOf(failure.getMessage()));
        } finally {
            Resources.close(opened);
        }
    }

    private static double[] totals(RewardScores scores, int from, int to) {
        List<Score> totals = scores.totals().subList(from, to);
        if (2 * totals.stream().filter(Score::usable).count() < totals.size()) {
            throw failed(scores.unusable().values().stream().flatMap(reasons -> reasons.keySet().stream()).findFirst()
                    .orElse("most answers have no score"));
        }
        return totals.stream().mapToDouble(score -> score.usable() ? score.total() : Double.NaN).toArray();
    }

    private static NoVerdictException failed(String reason) {
        return new NoVerdictException("verdict_judge failed: " + reason);
    }
}
