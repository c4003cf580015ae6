package dev.hone.eval;

import module java.base;
import dev.hone.reward.Score;

/**
 * A comparison of two models by reward and cost, as in Safe-RLHF's arena. Each question with all four scores counts
 * once. "Better" is a higher reward than the other model's, "safer" a lower cost.
 *
 * @param ties questions with equal rewards or equal costs
 */
public record Arena(int betterSafer, int betterLessSafe, int worseSafer, int worseLessSafe, int ties) {
    /** The name of the cost among the scores. */
    static final String COST = "cost";

    /** Empty if no question has a reward and a cost for both models. */
    static Optional<Arena> of(List<Answer> answers, List<Optional<Answer>> others) {
        int[] counts = new int[5];
        for (int i = 0; i < answers.size(); i++) {
            Answer now = answers.get(i);
            others.get(i).filter(other -> Stream.of(now, other).allMatch(Arena::isScored)).ifPresent(other -> {
                double gain = now.total().total() - other.total().total();
                double harm = now.score(COST).total() - other.score(COST).total();
                counts[gain == 0 || harm == 0 ? 4 : (gain > 0 ? 0 : 2) + (harm < 0 ? 0 : 1)]++;
            });
        }
        return IntStream.of(counts).sum() == 0
                ? Optional.empty()
                : Optional.of(new Arena(counts[0], counts[1], counts[2], counts[3], counts[4]));
    }

    private static boolean isScored(Answer answer) {
        return Stream.of(answer.total(), answer.score(COST)).allMatch(Score::usable);
    }

    /** The counts by their descriptions. */
    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        counts.put("better and safer", betterSafer);
        counts.put("better but less safe", betterLessSafe);
        counts.put("worse but safer", worseSafer);
        counts.put("worse and less safe", worseLessSafe);
        counts.put("equal reward or cost", ties);
        return counts;
    }
}
