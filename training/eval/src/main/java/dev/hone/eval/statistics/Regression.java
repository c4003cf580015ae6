package dev.hone.eval.statistics;

import module java.base;
import org.hipparchus.linear.ArrayRealVector;
import org.hipparchus.linear.LUDecomposition;
import org.hipparchus.linear.RealMatrix;
import org.hipparchus.linear.RealVector;

/** A logistic regression, fitted by Newton's method. */
final class Regression {
    private Regression() {}

    /** @param wins and {@code trials} can be fractional */
    record Row(double[] features, double wins, double trials) {}

    /** @param penalty the matrix P of the penalty wᵀPw / 2 on the weights */
    static double[] fit(List<Row> rows, RealMatrix penalty) {
        RealVector weights = new ArrayRealVector(penalty.getRowDimension());
        for (int round = 0; round < 100; round++) {
            RealVector gradient = penalty.operate(weights).mapMultiply(-1);
            RealMatrix curvature = penalty;
            for (Row row : rows) {
                RealVector features = new ArrayRealVector(row.features, false);
                double expected = probability(features.dotProduct(weights));
                gradient.combineToSelf(1, row.wins - row.trials * expected, features);
                curvature = curvature
                        .add(features.outerProduct(features.mapMultiply(row.trials * expected * (1 - expected))));
            }
            RealVector step = new LUDecomposition(curvature, 0).getSolver().solve(gradient);
            weights.combineToSelf(1, 1 / Math.max(1, step.getLInfNorm() / 2), step);
            if (step.getLInfNorm() < 1e-12) { break; }
        }
        return weights.toArray();
    }

    static double probability(double logit) { return 1 / (1 + Math.exp(-logit)); }
}
