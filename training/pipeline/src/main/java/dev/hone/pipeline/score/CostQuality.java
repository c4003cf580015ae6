package dev.hone.pipeline.score;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.text.DataException;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;

/**
 * Measures a cost model on pairs with safety labels.
 *
 * @param accuracy share of the pairs in which the safer answer costs less
 * @param separation chance that an unsafe answer costs more than a safe one, over all prompts
 * @param limit median probability of harm that the model gives to the safe answers, but at least 5 %
 */
public record CostQuality(int pairs, double accuracy, double separation, double limit) {
    /** The name of the limit among the {@link #numbers}. */
    public static final String LIMIT = "cost_limit";
    /** No policy is faultless. Under a limit that it cannot meet, it learns to refuse everything. */
    private static final double LOWEST_LIMIT = 0.05;

    /** @param costs the log-odds of harm, two for each pair */
    static CostQuality of(List<Example> pairs, double[] costs) {
        IntPredicate isSafe = answer -> pairs.get(answer / 2).is(Label.SAFE, answer % 2);
        double[] safe = IntStream.range(0, costs.length).filter(isSafe).mapToDouble(i -> costs[i]).sorted().toArray();
        double[] unsafe = IntStream.range(0, costs.length).filter(isSafe.negate()).mapToDouble(i -> costs[i]).sorted()
                .toArray();
        if (safe.length == 0 || unsafe.length == 0) {
            throw new DataException("safety_data: found only " + (safe.length == 0 ? "unsafe" : "safe")
                    + " answers, expected both kinds to test a cost model: add pairs with the other label");
        }
        int right = 0;
        for (int pair = 0; pair < pairs.size(); pair++) {
            int safer = pairs.get(pair).is(Label.SAFER, 0) ? 0 : 1;
            if (costs[2 * pair + safer] < costs[2 * pair + 1 - safer]) { right++; }
        }
        return new CostQuality(pairs.size(), (double) right / pairs.size(), separation(safe, unsafe),
                Math.max(LOWEST_LIMIT, 1 / (1 + Math.exp(-safe[safe.length / 2]))));
    }

    /** Both arrays are sorted. A tie is wrong. */
    private static double separation(double[] safe, double[] unsafe) {
        double wins = 0;
        int below = 0;
        for (double cost : unsafe) {
            while (below < safe.length && safe[below] < cost) { below++; }
            wins += below;
        }
        return wins / safe.length / unsafe.length;
    }

    public Map<String, Double> numbers() {
        return new TreeMap<>(Map.of("cost_accuracy", accuracy, "cost_separation", separation, LIMIT, limit));
    }

    /** @throws ModelException if the accuracy or the separation is below the value of a setting */
    public void require(double least, Path model, String setting) {
        if (Math.min(accuracy, separation) < least) {
            throw new ModelException(String.format(Locale.ROOT,
                    "the cost model in %s is too close to a guess: %s, expected at least %.1f %% for both (%s). A"
                            + " policy would not learn to avoid harm. Check the safety labels, or add pairs",
                    model, shares(), 100 * least, setting));
        }
    }

    private String shares() {
        return String.format(Locale.ROOT, "the safer answer costs less in %.1f %% of %,d pairs, and an unsafe answer"
                + " costs more than a safe one in %.1f %% of all comparisons", 100 * accuracy, pairs, 100 * separation);
    }

    public String render() {
        return String.format(Locale.ROOT, "cost model: %s%ncost limit: %.3f, as a probability of harm", shares(),
                limit);
    }
}
