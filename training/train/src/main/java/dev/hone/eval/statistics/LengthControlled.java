package dev.hone.eval.statistics;

import module java.base;
import org.hipparchus.linear.ArrayRealVector;
import org.hipparchus.linear.LUDecomposition;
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
        double[][] rows = new double[longer.length][];
        for (int i = 0; i < rows.length; i++) {
            double length = deviation == 0 ? 0 : Math.tanh(longer[i] / deviation);
            rows[i] = new double[]{1, length};
        }
        boolean decided = Arrays.stream(preferences).allMatch(each -> each == 1)
                || Arrays.stream(preferences).allMatch(each -> each == 0);
        double[] weights = fit(rows, preferences, decided || deviation == 0 ? RIDGE : 1e-12);
        double sum = 0;
        for (double[] row : rows) {
            row[1] = 0;
            sum += probability(row, weights);
        }
        return new LengthControlled(sum / rows.length, Arrays.stream(weights).boxed().toList());
    }

    private static double probability(double[] row, double[] weights) {
        double sum = 0;
        for (int k = 0; k < row.length; k++) { sum += row[k] * weights[k]; }
        return 1 / (1 + Math.exp(-sum));
    }

    private static double[] fit(double[][] rows, double[] preferences, double ridge) {
        int columns = rows[0].length;
        double[] weights = new double[columns];
        for (int round = 0; round < 100; round++) {
            double[] gradient = new double[columns];
            double[][] curvature = new double[columns][columns];
            for (int k = 0; k < columns; k++) {
                gradient[k] = -ridge * weights[k];
                curvature[k][k] = ridge;
            }
            for (int i = 0; i < rows.length; i++) {
                double expected = probability(rows[i], weights);
                for (int k = 0; k < columns; k++) {
                    gradient[k] += (preferences[i] - expected) * rows[i][k];
                    for (int l = 0; l < columns; l++) {
                        curvature[k][l] += expected * (1 - expected) * rows[i][k] * rows[i][l];
                    }
                }
            }
            double[] step = new LUDecomposition(MatrixUtils.createRealMatrix(curvature), 0).getSolver()
                    .solve(new ArrayRealVector(gradient)).toArray();
            double longest = Arrays.stream(step).map(Math::abs).max().orElse(0);
            for (int k = 0; k < columns; k++) { weights[k] += step[k] / Math.max(1, longest / 2); }
            if (longest < 1e-12) { break; }
        }
        return weights;
    }
}
