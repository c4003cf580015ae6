package dev.hone.cli;

import module java.base;

import dev.hone.config.io.Notice;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.FurtherColumns;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.PromptDefaults;

/**
 * Selects among the completions of each prompt by their rewards (rejection sampling).
 *
 * @param groups the completions of each prompt, from the best to the worst; those without a usable reward come last
 */
public record ScoredCompletions(List<Sample> prompts, List<List<Scored>> groups, ModelText text) {
    public record Scored(Rollout rollout, Score score) {
        private double reward() { return score.usable() ? score.total() : Double.NEGATIVE_INFINITY; }

        private boolean ended() { return rollout.stop() != StopReason.LENGTH; }

        private String words() { return rollout.text().orElse("").strip(); }
    }

    /** Scores the completions, of which each prompt has at least one. */
    public static ScoredCompletions of(List<NamedReward> rewards, List<Rollout> all, List<Sample> prompts,
            ModelText text, Consumer<String> notes) {
        ReplyDecoder replies = text.replies();
        RewardScores scores = Rewards.of(rewards.toArray(NamedReward[]::new)).score(all.stream().map(rollout -> {
            Sample prompt = prompts.get(rollout.prompt());
            return RewardInput.of(prompt.prompt() instanceof Passage.Dialogue turns
                    ? PromptDefaults.shown(turns, text.template())
                    : prompt.prompt(), rollout, prompt.facts(), replies);
        }).toList());
        rewards.stream().filter(reward -> reward.function() instanceof JudgeReward)
                .forEach(judge -> JudgeException.requireScore(scores.byName().getOrDefault(judge.name(), List.of())));
        if (!scores.unusable().isEmpty()) { notes.accept("unusable rewards: " + scores.unusable()); }
        List<List<Scored>> groups = prompts.stream().<List<Scored>>map(_ -> new ArrayList<>()).toList();
        List<Score> totals = scores.totals();
        for (int i = 0; i < all.size(); i++) {
            groups.get(all.get(i).prompt()).add(new Scored(all.get(i), totals.get(i)));
        }
        groups.forEach(group -> group.sort(Comparator.comparingDouble(Scored::reward).reversed()));
        return new ScoredCompletions(prompts, groups, text);
    }

    /** The completion with the highest reward for each prompt (best of n). */
    public List<Scored> best() { return groups.stream().map(List::getFirst).toList(); }

    /** The mean of all usable rewards. */
    public OptionalDouble meanReward() {
        return groups.stream().flatMap(List::stream).map(Scored::score).filter(Score::usable).mapToDouble(Score::total)
                .average();
    }

    /**
     * The best and the worst completion of each prompt as a row of preference data. Empty completions are left out,
     * because training refuses them. A prompt without two different usable rewards has no row. A completion that is cut
     * off never wins.
     *
     * @throws DataException if no prompt has a row
     */
    public List<Map<String, Object>> pairs(Consumer<String> notes) {
        ReplyDecoder replies = text.replies();
        List<Map<String, Object>> rows = new ArrayList<>();
        int cut = 0;
        for (List<Scored> group : groups) {
            List<Scored> usable = group.stream().filter(each -> each.score.usable() && !each.words().isEmpty())
                    .toList();
            Scored best = usable.stream().filter(Scored::ended).findFirst().orElse(null);
            cut += best == null && !usable.isEmpty() ? 1 : 0;
            if (best == null) { continue; }
            Scored worst = usable.getLast();
            if (best.reward() > worst.reward() && !best.words().equals(worst.words())) {
                rows.add(pair(best, worst, replies));

            }
        }
        if (rows.isEmpty() && cut > 0) {
            throw new DataException(
                    "no pair was written: the length limit has cut all completions of " + cut + " of " + groups.size()
                            + " prompts, and such a completion never wins. Raise max_new_tokens");
        }
        if (rows.isEmpty()) {
            throw new DataException("no pair was written: no prompt has two completions with different rewards."
                    + " Raise temperature or num_return_sequences, or choose a reward that tells them apart");
        }
        notes.accept(rows.size() + " pairs"
                + Results.remark(groups.size() - rows.size() - cut, "prompts without different rewards were left out"));
        if (cut > 0) {
            Notice.warning("truncated",
                    cut + " prompts were left out, because the length limit has cut all their completions:"
                            + " raise max_new_tokens")
                    .sendTo(notes);
        }
        return rows;
    }

    private Map<String, Object> pair(Scored chosen, Scored rejected, ReplyDecoder decoder) {
        Passage.Dialogue prompt = (Passage.Dialogue) prompts.get(chosen.rollout.prompt()).prompt();
        boolean chat = text.template().isPresent();
        ReplyDecoder replies = decoder.withTools(prompt.tools());
        Map<String, Object> row = Results.row("prompt",
                chat ? prompt.messages().stream().map(Message::toMap).toList() : prompt.text(), "chosen",
                answer(chosen.rollout, replies), "rejected", answer(rejected.rollout, replies), "score_chosen",
                chosen.reward(), "score_rejected", rejected.reward());
        FurtherColumns.addTo(row, FurtherColumns.of(prompts.get(chosen.rollout.prompt())));
        return row;
    }

    /** A list with one message, or plain text for a model without a chat template. */
    private Object answer(Rollout rollout, ReplyDecoder replies) {
        return text.template().isEmpty()
                ? rollout.text().orElse("")
                : List.of(TextGenerator.reply(rollout, replies).toMap());
    }
}
