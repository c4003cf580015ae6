package dev.hone.reward.metric;

import module java.base;

/**
 * A metric for a set of answers. Each row contributes counts, and the score is computed from their sums. A paired
 * bootstrap can therefore score any selection of rows.
 */
public interface SetMetric extends CountScore {
    /** Returns the counts of a row. Their number is constant, also for an empty answer. */
    double[] counts(String answer, List<String> references);

    @Override double score(double[] sums);

    /** The score of a single row. */
    default double score(String answer, List<String> references) { return score(counts(answer, references)); }

    /**
     * The settings that must be equal for comparable scores.
     *
     * @param references number of references per row; 0 if it varies
     */
    String signature(int references);

    /** The score of the whole set. */
    default double score(List<String> answers, List<List<String>> references) {
        if (answers.size() != references.size()) {
            throw new IllegalArgumentException(answers.size() + " answers and references for " + references.size()
                    + " rows: expected references for each answer");
        }
        double[] sums = {};
        for (int i = 0; i < answers.size(); i++) {
            double[] counts = counts(answers.get(i), references.get(i));
            sums = i == 0 ? counts.clone() : sums;
            for (int k = 0; i > 0 && k < counts.length; k++) { sums[k] += counts[k]; }
        }
        return answers.isEmpty() ? 0 : score(sums);
    }

    /** Creates a metric that averages the scores of rows. */
    static SetMetric mean(String signature, ToDoubleBiFunction<String, List<String>> row) {
        return new SetMetric() {
            @Override public double[] counts(String answer, List<String> references) {
                return new double[]{row.applyAsDouble(answer, references), 1};
            }

            @Override public double score(double[] sums) { return sums[1] == 0 ? 0 : sums[0] / sums[1]; }

            @Override public String signature(int references) {
                return "nrefs:" + (references == 0 ? "var" : references) + "|" + signature;
            }
        };
    }
}
