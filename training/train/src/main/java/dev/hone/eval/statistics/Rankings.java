package dev.hone.eval.statistics;

import module java.base;
import dev.hone.train.offline.RankingQuality;

/** Measures the agreement between two rankings. */
public final class Rankings {
    private Rankings() {}

    /** Kendall's τ-b, which accounts for ties; empty if one side is constant. */
    public static OptionalDouble kendall(double[] one, double[] other) {
        return RankingQuality.kendall(one, other);
    }

    /** Spearman's ρ, the correlation of ranks. Equal values have their mean rank. Empty if one side is constant. */
    public static OptionalDouble spearman(double[] one, double[] other) {
        return RankingQuality.spearman(one, other);
    }

    /** The share of lists whose scores decrease strictly from the best to the worst. */
    public static double exactLists(List<double[]> bestFirst) {
        return bestFirst.stream()
                .filter(list -> IntStream.range(1, list.length).allMatch(i -> list[i - 1] > list[i])).count()
                / (double) bestFirst.size();
    }

    /** The share of pairs within the lists in which the better item has the higher score. Ties count as errors. */
    public static double pairs(List<double[]> bestFirst) {
        long right = 0;
        long all = 0;
        for (double[] list : bestFirst) {
            for (int i = 0; i < list.length; i++) {
                for (int j = i + 1; j < list.length; j++) {
                    right += list[i] > list[j] ? 1 : 0;
                    all++;
                }
            }
        }
        return (double) right / all;
    }
}
