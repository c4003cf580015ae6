package dev.hone.eval.statistics;

import module java.base;

/** Measures the agreement between two rankings. */
public final class Rankings {
    private Rankings() {}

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
        double[] a = ranks(one);
        double[] b = ranks(other);
        double middle = (one.length + 1) / 2.0;
        double together = 0;
        double alone = 0;
        double otherAlone = 0;
        for (int i = 0; i < a.length; i++) {
            together += (a[i] - middle) * (b[i] - middle);
            alone += (a[i] - middle) * (a[i] - middle);
            otherAlone += (b[i] - middle) * (b[i] - middle);
        }
        return alone == 0 || otherAlone == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(together / Math.sqrt(alone * otherAlone));
    }

    private static double[] ranks(double[] values) {
        return Arrays.stream(values).map(value -> Arrays.stream(values).filter(other -> other < value).count()
                + (Arrays.stream(values).filter(other -> other == value).count() + 1) / 2.0).toArray();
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
