package dev.hone.train.offline;

import module java.base;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.settings.Deadline;
import dev.hone.train.spoiled.SimilarPrompts;
import dev.hone.train.spoiled.SpoiledAnswers;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;

/**
 * How often a preferred answer beats the preferred answer to the most similar other prompt. A reward model that ignores
 * the prompt wins about half of these comparisons, however well it orders the pairs.
 *
 * @param share of the wins; a tie counts half
 */
public record OwnPrompt(int answers, double share) {
    /** @param rows held-out rows whose first answer is the best one */
    public static OwnPrompt of(RewardScorer scorer, ExampleEncoder encoder, List<Sample> rows, Deadline deadline) {
        List<Sample> drawn = SpoiledWins.drawn(rows).stream().map(encoder::scored).toList();
        return of(drawn.stream().map(Answer::of).toList(), deadline,
                SpoiledWins.scorer(scorer, encoder, drawn, () -> {}));
    }

    /** Each prompt counts once. */
    static OwnPrompt of(List<Answer> answers, Deadline deadline, SpoiledWins.Scorer scorer) {
        SimilarPrompts similar = new SimilarPrompts(answers, 0, new SpoiledAnswers(answers, 0).general());
        Set<String> seen = new HashSet<>();
        List<SpoiledWins.Version> versions = new ArrayList<>();
        for (int row = 0; row < answers.size() && seen.size() < SpoiledWins.MOST_ANSWERS; row++) {
            Optional<String> other = similar.answer(row);
            if (other.isEmpty() || !seen.add(answers.get(row).prompt())) { continue; }
            versions.add(new SpoiledWins.Version(row, answers.get(row).text()));
            versions.add(new SpoiledWins.Version(row, other.get()));
        }
        DoubleSummaryStatistics wins = new DoubleSummaryStatistics();
        for (var batch : versions.stream().gather(Gatherers.windowFixed(2 * SpoiledWins.TOGETHER)).toList()) {
            double[] scores = scorer.score(batch);
            for (int i = 0; i < scores.length; i += 2) {
                double lead = scores[i] - scores[i + 1];
                if (Double.isFinite(lead)) { wins.accept((1 + Math.signum(lead)) / 2); }
            }
            if (deadline.hasPassed()) { break; }
        }
        return new OwnPrompt((int) wins.getCount(), wins.getAverage());
    }

    /** Empty if too few answers were compared. */
    public Map<String, Double> numbers() {
        return answers < SpoiledWins.LEAST_ANSWERS ? Map.of() : Map.of("own_prompt", share);
    }

    public String render() {
        if (numbers().isEmpty()) {
            return "own prompt: not tested, because it needs " + SpoiledWins.LEAST_ANSWERS
                    + " similar prompts with their own, different answers";
        }
        RewardQuality.Interval interval = RewardQuality.Interval.wilson(share, answers);
        return String.format(Locale.ROOT, "own prompt: the preferred answer beats that of the most similar prompt in"
                + " %.0f %% (%.0f to %.0f %%) of %d comparisons; ignoring the prompt gives about 50 %%", 100 * share,
                100 * interval.low(), 100 * interval.high(), answers);
    }
}
