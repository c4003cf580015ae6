package dev.hone.train.classes;

import module java.base;
import dev.hone.model.head.ClassifierSpec;
import org.hipparchus.special.Beta;

/**
 * Finds the confidence below which a classifier declines a text.
 *
 * <p>For a promised accuracy, the rows are ordered by confidence, and a binomial test checks the most confident ones
 * (Geifman and El-Yaniv, arXiv 1705.08500). A sequence of tests adds row after row until a test fails, which needs no
 * correction for their number (Angelopoulos et al., arXiv 2110.01052). One early mistake would end a single sequence, so
 * several start at different counts and share the risk.
 */
public final class DeclineRule {
    /** Each sequence starts with this many times the rows of the one before. */
    private static final int SPACING = 3;
    private static final int MOST_SEQUENCES = 4;
    /** The share of a FAQ's questions that would be declined if their own entry was missing. */
    private static final double UNKNOWN_DECLINED = 2.0 / 3;

    private DeclineRule() {}

    /**
     * Adds the threshold to the spec of some results. A classifier that cannot keep its promise declines every text.
     *
     * @param fixed the threshold if there is no promise, or no row to test it
     */
    public static ClassifierSpec applied(ClassResults test, Optional<ClassifierSpec.Promise> promise,
            Optional<Double> fixed) {
        if (promise.isEmpty() || test.size() == 0 && fixed.isPresent()) {
            return test.spec().withThreshold(fixed.orElse(0.0), Optional.empty());
        }
        OptionalDouble found = threshold(test, promise.get());
        return test.spec().withThreshold(found.orElse(ClassifierSpec.DECLINES_ALL),
                promise.filter(_ -> found.isPresent()));
    }

    /** The fewest rows that can support a promise. They must all be right. */
    public static int rowsNeeded(ClassifierSpec.Promise promise) {
        return rowsNeeded(promise.accuracy(), 1 - promise.confidence());
    }

    private static int rowsNeeded(double accuracy, double risk) {
        return (int) Math.ceil(Math.log(risk) / Math.log(accuracy));
    }

    /**
     * The lowest threshold that keeps a promise; empty if the rows support none.
     *
     * @param results of independent rows that were not used for fitting
     */
    public static OptionalDouble threshold(ClassResults results, ClassifierSpec.Promise promise) {
        int rows = results.size();
        double[] confidences = IntStream.range(0, rows).mapToDouble(results::confidence).toArray();
        int[] order = IntStream.range(0, rows).boxed().sorted(Comparator.comparingDouble(row -> -confidences[row]))
                .mapToInt(row -> row).toArray();
        int[] right = new int[rows + 1];
        for (int i = 0; i < rows; i++) { right[i + 1] = right[i] + (results.isRight(order[i]) ? 1 : 0); }

        int sequences = MOST_SEQUENCES;
        while (sequences > 1 && rowsNeeded(promise.accuracy(), (1 - promise.confidence()) / sequences)
                * Math.pow(SPACING, sequences - 1) > rows) {
            sequences--;
        }
        double risk = (1 - promise.confidence()) / sequences;
        int answered = 0;
        for (int sequence = 0,
                start = rowsNeeded(promise.accuracy(), risk); sequence < sequences; sequence++, start *= SPACING) {
            for (int count = start; count <= rows; count++) {
                if (count < rows && confidences[order[count]] == confidences[order[count - 1]]) { continue; }
                if (right[count] == 0
                        || Beta.regularizedBeta(promise.accuracy(), right[count], count - right[count] + 1.0) > risk) {
                    break;
                }
                answered = Math.max(answered, count);
            }
        }
        return answered == 0 ? OptionalDouble.empty() : OptionalDouble.of(confidences[order[answered - 1]]);
    }

    /**
     * A threshold for a FAQ that has no other questions to test with. It is no promise. A question without the score of
     * its own entry simulates a question that the FAQ does not answer.
     */
    public static double forUnknownQuestions(ClassResults trained) {
        double[] confidences = IntStream.range(0, trained.size()).mapToDouble(row -> {
            double[] scores = trained.scores().get(row).clone();
            scores[trained.targets().get(row).getFirst()] = Arrays.stream(scores).average().orElseThrow();
            return trained.spec().confidence(scores);
        }).sorted().toArray();
        return confidences[(int) (UNKNOWN_DECLINED * confidences.length)];
    }
}
