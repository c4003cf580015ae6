package dev.hone.reward;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.reward.Rewards.MissingScores;
import dev.hone.tensor.RunningMeanStd;

/**
 * The scores of several rewards for some completions.
 *
 * @param byName the scores of each reward, in the order of the rewards and the completions
 * @param totals [N] weighted sum for each completion. If a reward has a score for each token, the total does too, and
 *         scores of whole completions count for the last token
 */
public record RewardScores(Map<String, List<Score>> byName, List<Score> totals) {
    /** For no completions. */
    public static final RewardScores NONE = new RewardScores(Map.of(), List.of());

    /** Maximum number of different reasons that are counted separately for a reward. */
    private static final int REASONS = 20;

    static RewardScores of(List<NamedReward> rewards, Map<String, List<Score>> byName, List<RewardInput> inputs,
            MissingScores missing) {
        List<Score> totals = new ArrayList<>(inputs.size());
        for (int i = 0; i < inputs.size(); i++) {
            Map<NamedReward, Score> row = new LinkedHashMap<>();
            for (NamedReward reward : rewards) {
                if (reward.weight() != 0 || rewards.size() == 1) {
                    row.put(reward, byName.getOrDefault(reward.name(), List.of()).get(i));
                }
            }
            totals.add(total(row, inputs.get(i).completionIds().length, missing));
        }
        return new RewardScores(new LinkedHashMap<>(byName), List.copyOf(totals));
    }

    private static Score total(Map<NamedReward, Score> row, int tokens, MissingScores missing) {
        List<NamedReward> without = row.keySet().stream().filter(reward -> !usable(row, reward)).toList();
        if (without.size() == row.size() || missing == MissingScores.LEAVE_OUT && !without.isEmpty()) {
            return Score.unusable("no score of "
                    + without.stream().map(NamedReward::name).collect(Collectors.joining(", ")));
        }
        double whole = 0;
        double[] each = new double[tokens];
        boolean dense = false;
        for (Map.Entry<NamedReward, Score> entry : row.entrySet()) {
            double weight = entry.getKey().weight();
            switch (entry.getValue()) {
                case Score.Value(double value) -> whole += weight * value;
                case Score.Dense(float[] values) -> {
                    dense = true;
                    for (int t = 0; t < tokens; t++) { each[t] += weight * values[t]; }
                }
                case Score.Unusable ignored -> whole += 0;
            }
        }
        if (!dense || tokens == 0) { return Score.of(whole); }
        each[tokens - 1] += whole;
        float[] values = new float[tokens];
        for (int t = 0; t < tokens; t++) { values[t] = (float) each[t]; }
        return Score.dense(values);
    }

    private static boolean usable(Map<NamedReward, Score> row, NamedReward reward) {
        return row.getOrDefault(reward, Score.unusable("")).usable();
    }

    /** Appends the scores of other completions. */
    public RewardScores plus(RewardScores other) {
        Map<String, List<Score>> all = new LinkedHashMap<>(byName);
        other.byName.forEach((name, scores) -> all.merge(name, scores, RewardScores::joined));
        return new RewardScores(all, joined(totals, other.totals));
    }

    private static List<Score> joined(List<Score> first, List<Score> then) {
        return Stream.concat(first.stream(), then.stream()).toList();
    }

    /** The number of completions with a total. A run should end if it is 0 for many steps. */
    public int usable() { return (int) totals.stream().filter(Score::usable).count(); }

    /** Whether a reward has thrown an exception. */
    @Internal
    public boolean hasException() {
        return unusable().values().stream().flatMap(each -> each.keySet().stream()).anyMatch(Guard::isException);
    }

    /** Up to three reasons for missing scores, for a message. */
    @Internal
    public String firstReasons() {
        return unusable().values().stream().flatMap(each -> each.entrySet().stream()).limit(3)
                .map(reason -> reason.getValue() + " × " + reason.getKey()).collect(Collectors.joining("; "));
    }

    /** The number of missing scores by the reward's name and the reason; rewards without missing scores are omitted. */
    public Map<String, Map<String, Integer>> unusable() {
        Map<String, Map<String, Integer>> counts = new LinkedHashMap<>();
        byName.forEach((name, scores) -> scores.forEach(score -> {
            if (score instanceof Score.Unusable(String reason)) {
                Map<String, Integer> byReason = counts.computeIfAbsent(name, key -> new TreeMap<>());
                byReason.merge(byReason.size() < REASONS || byReason.containsKey(reason) ? reason : "other reasons", 1,
                        Integer::sum);
            }
        }));
        return counts;
    }

    /**
     * Metrics for the log: {@code reward} (mean of the totals), {@code rewards/unusable} (completions without a total),
     * and for each reward {@code rewards/NAME/mean}, {@code /std} (with count - 1 in the divisor; 0 for fewer than two)
     * and {@code /unusable}. Unusable completions do not count in means; means of no values are omitted.
     */
    public Map<String, Double> metrics() {
        Map<String, Double> metrics = new LinkedHashMap<>();
        RunningMeanStd all = moments(totals);
        if (all.count() > 0) { metrics.put("reward", all.mean()); }
        metrics.put("rewards/unusable", (double) (totals.size() - usable()));
        byName.forEach((name, scores) -> {
            RunningMeanStd moments = moments(scores);
            if (moments.count() > 0) {
                metrics.put("rewards/" + name + "/mean", moments.mean());
                metrics.put("rewards/" + name + "/std", moments.standardDeviation());
            }
            metrics.put("rewards/" + name + "/unusable", scores.size() - moments.count());
        });
        return metrics;
    }

    /** The usable scores. */
    private static RunningMeanStd moments(List<Score> scores) {
        return RunningMeanStd.NONE.plus(scores.stream().filter(Score::usable).mapToDouble(Score::total).toArray());
    }
}
