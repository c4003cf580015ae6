package dev.hone.eval.statistics;

import module java.base;
import org.hipparchus.linear.MatrixUtils;

/**
 * A win rate that does not reward long answers (Dubois et al. 2024, arXiv 2404.04475). A logistic regression separates
 * the preference for the model from the preference for length.
 *
 * @param winRate estimated win rate if both answers always had the same length
 * @param weights of the model and of the difference in length
 */
public record LengthControlled(double winRate, List<Double> weights) {
    /** Regularisation that keeps the weights finite if one model always wins. */
    private static final double RIDGE = 1e-3;

    /**
     * Fits the regression.
     *
     * @param preferences for the model on each question, from 0 to 1; 0.5 = a tie
     * @param lengths of the model's answers
     * @param baseline lengths of the other model's answers
     */
    public static LengthControlled of(double[] preferences, int[] lengths, int[] baseline) {
        double[] longer = IntStream.range(0, lengths.length).mapToDouble(i -> baseline[i] - lengths[i]).toArray();
        double deviation = longer.length < 2 ? 0 : Sample.deviation(longer);
        List<Regression.Row> rows = IntStream.range(0, longer.length).mapToObj(i -> new Regression.Row(
                new double[]{1, deviation == 0 ? 0 : Math.tanh(longer[i] / deviation)}, preferences[i], 1)).toList();
        boolean decided = Arrays.stream(preferences).allMatch(each -> each == 1)
                || Arrays.stream(preferences).allMatch(each -> each == 0);
        double[] weights = Regression.fit(rows,
                MatrixUtils.createRealIdentityMatrix(2).scalarMultiply(decided || deviation == 0 ? RIDGE : 1e-12));
        return new LengthControlled(Regression.probability(weights[0]), Arrays.stream(weights).boxed().toList());
    }
}
