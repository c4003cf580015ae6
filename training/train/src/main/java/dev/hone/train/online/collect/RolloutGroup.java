package dev.hone.train.online.collect;

import module java.base;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.data.PromptRow;

/**
 * The completions of one prompt, with their scores.
 *
 * @param rollouts sampled tokens of each completion or episode
 * @param scores total of each completion; unusable if its cost is unknown
 * @param costs total cost of each completion; empty for methods without costs
 * @param byName the scores of each reward and each cost
 * @param attempts the completions with appended tokens
 */
public record RolloutGroup(PromptRow prompt, List<Rollout> rollouts, List<Score> scores, List<Score> costs,
        Map<String, List<Score>> byName, List<Attempt> attempts) {
    public RolloutGroup {
        rollouts = List.copyOf(rollouts);
        scores = List.copyOf(scores);
        costs = List.copyOf(costs);
        attempts = List.copyOf(attempts);
    }

    /** The same completions with other scores. */
    public RolloutGroup with(List<Score> other) {
        return new RolloutGroup(prompt, rollouts, other, costs, byName, attempts);
    }

    /**
     * A completion as a row of {@code rollouts.jsonl}.
     *
     * @param step the first step that uses it
     * @param more additional numbers; non-finite ones are omitted
     */
    public Map<String, Object> row(long step, int index, Map<String, Double> more) {
        Map<String, Object> row = new LinkedHashMap<>();
        Rollout rollout = rollouts.get(index);
        row.put("step", step);
        row.put("prompt", prompt.text());
        if (prompt.prompt().messages().size() > 1) {
            row.put("dialogue", PromptRow.dialogue(prompt.prompt().messages()));
        }
        row.put("completion", rollout.text().orElse(""));
        if (attempts.get(index).isEpisode()) {
            row.put("turns", JsonText.plain(JsonText.MAPPER.readTree(attempts.get(index).turns())));
        }
        row.put("stop", rollout.stop().name().toLowerCase(Locale.ROOT));
        row.put("tokens", rollout.completionIds().length);
        row.put("reward", value(scores.get(index)));
        if (!costs.isEmpty()) { row.put("cost", value(costs.get(index))); }
        row.put("rewards", rewards(index));
        more.forEach((name, value) -> { if (Double.isFinite(value)) { row.put(name, value); } });
        return row;
    }

    /** The score of each reward and each cost, by name. */
    Map<String, Object> rewards(int index) {
        Map<String, Object> rewards = new LinkedHashMap<>();
        byName.forEach((name, all) -> rewards.put(name, value(all.get(index))));
        return rewards;
    }

    /** The score, or the reason why it is missing. */
    static Object value(Score score) {
        return score instanceof Score.Unusable(String reason) ? "unusable: " + reason : score.total();
    }

    /** The group without completions that have no score. */
    public RolloutGroup judged() {
        return only(IntStream.range(0, scores.size()).filter(i -> scores.get(i).usable()).toArray());
    }

    /** @param kept indices of completions, in rising order */
    public RolloutGroup only(int[] kept) {
        if (kept.length == scores.size()) { return this; }
        Map<String, List<Score>> named = new HashMap<>();
        byName.forEach((name, all) -> named.put(name, pick(all, kept)));
        return new RolloutGroup(prompt, pick(rollouts, kept), pick(scores, kept),
                costs.isEmpty() ? costs : pick(costs, kept), named, pick(attempts, kept));
    }

    private static <T> List<T> pick(List<T> all, int[] kept) { return IntStream.of(kept).mapToObj(all::get).toList(); }

    /** The total of a usable score, less the penalty if the completion does not end. */
    public double score(int index, MissingEosPenalty penalty) {
        return penalty.score(scores.get(index).total(), rollouts.get(index).stop() != StopReason.LENGTH);
    }

    public boolean usable() { return scores.stream().anyMatch(Score::usable); }

    /** Whether all scores are equal, so that comparisons give no training signal. */
    public boolean flat() {
        return scores.stream().filter(Score::usable).mapToDouble(Score::total).distinct().count() <= 1;
    }
}
