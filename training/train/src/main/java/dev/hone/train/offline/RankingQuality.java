package dev.hone.train.offline;

import module java.base;
import dev.hone.model.head.RewardScorer;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;

/**
 * Measures a reward model on ranked lists of answers. A list whose scores are all equal has the correlation 0.
 *
 * @param exact share of lists in which every answer has a higher score than all worse ones
 * @param kendall mean of Kendall's τ-b between the scores and the ranks of a list
 * @param spearman mean of Spearman's ρ
 */
public record RankingQuality(int lists, double exact, double kendall, double spearman) {
    /**
     * The answers to one prompt.
     *
     * @param places a lower place is better; equal answers share one
     */
    public record Ranking(double[] scores, double[] places) {
        private double[] merits() { return Arrays.stream(places).map(place -> 0 - place).toArray(); }

        private boolean isExact() {
            return IntStream.range(0, scores.length).allMatch(i -> IntStream.range(0, scores.length)
                    .filter(j -> places[i] < places[j]).allMatch(j -> scores[i] > scores[j]));
        }
    }

    /** @param lists at least one */
    public static RankingQuality of(List<Ranking> lists) {
        return new RankingQuality(lists.size(), mean(lists, list -> list.isExact() ? 1 : 0),
                mean(lists, list -> kendall(list.scores, list.merits()).orElse(0)),
                mean(lists, list -> spearman(list.scores, list.merits()).orElse(0)));
    }

    /** Scores the answers of ranked rows. */
    public static RankingQuality of(RewardScorer scorer, List<Example> rows) {
        return of(rows.stream().map(row -> new Ranking(
                scorer.score(row.sequences().toList()).stream().mapToDouble(scorer.meaning()::number).toArray(),
                row.numbers(Label.PLACE).stream().mapToDouble(Double::doubleValue).toArray())).toList());
    }

    private static double mean(List<Ranking> lists, ToDoubleFunction<Ranking> value) {
        return lists.stream().mapToDouble(value).average().orElseThrow();
    }

    /** Kendall's τ-b, which accounts for ties; empty if one side is constant. */
    public static OptionalDouble kendall(double[] one, double[] other) {
        double agreeing = 0;
        double distinctOne = 0;
        double distinctOther = 0;
        for (int i = 0; i < one.length; i++) {
            for (int j = 0; j < i; j++) {
                double a = Math.signum(one[i] - one[j]);
                double b = Math.signum(other[i] - other[j]);
                agreeing += a * b;
                distinctOne += Math.abs(a);
                distinctOther += Math.abs(b);
            }
        }
        return distinctOne == 0 || distinctOther == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(agreeing / Math.sqrt(distinctOne * distinctOther));
    }

    /** Spearman's ρ, the correlation of ranks. Equal values have their mean rank. Empty if one side is constant. */
    public static OptionalDouble spearman(double[] one, double[] other) {
        return RewardQuality.correlation(ranks(one), ranks(other));
    }

    private static double[] ranks(double[] values) {
        return Arrays.stream(values).map(value -> Arrays.stream(values).filter(other -> other < value).count()
                + (Arrays.stream(values).filter(other -> other == value).count() + 1) / 2.0).toArray();
    }

    /** The metrics by name. */
    public Map<String, Double> numbers() {
        return new TreeMap<>(Map.of("exact_list_accuracy", exact, "kendall_tau", kendall, "spearman_rho", spearman));
    }

    public String render() {
        return String.format(Locale.ROOT,
                "exactly ordered %.1f %% of %,d lists, Kendall's tau %.3f, Spearman's rho %.3f",
                100 * exact, lists, kendall, spearman);
    }
}
