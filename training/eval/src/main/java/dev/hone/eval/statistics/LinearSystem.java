package dev.hone.eval.statistics;

import module java.base;

/** Solves small linear systems. */
final class LinearSystem {
    private LinearSystem() {}

    /** Solves {@code matrix · x = right} by Gaussian elimination with partial pivoting. Overwrites both arrays. */
    static double[] solve(double[][] matrix, double[] right) {
        int n = right.length;
        for (int column = 0; column < n; column++) {
            int pivot = column;
            for (int row = column; row < n; row++) {
                if (Math.abs(matrix[row][column]) > Math.abs(matrix[pivot][column])) { pivot = row; }
            }
            double[] line = matrix[pivot];
            matrix[pivot] = matrix[column];
            matrix[column] = line;
            double value = right[pivot];
            right[pivot] = right[column];
            right[column] = value;
            for (int row = column + 1; row < n; row++) {
                double factor = matrix[row][column] / line[column];
                for (int k = column; k < n; k++) { matrix[row][k] -= factor * line[k]; }
                right[row] -= factor * value;
            }
        }
        for (int row = n - 1; row >= 0; row--) {
            for (int k = row + 1; k < n; k++) { right[row] -= matrix[row][k] * right[k]; }
            right[row] /= matrix[row][row];
        }
        return right;
    }
}
