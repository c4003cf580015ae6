package dev.hone.reward.judge.label;

import module java.base;

/**
 * The agreement between a judge and the labels in the data, measured on pairs of answers with different labels.
 *
 * @param pairs number of compared pairs
 * @param share of the pairs in the same order; a tie of the judge counts as half a pair
 * @param ties share of the pairs that the judge considers equal
 */
public record Agreement(long pairs, double share, double ties) {
    /**
     * An answer with its labels.
     *
     * @param written the judge's score without probabilities
     * @param length in characters
     */
    record Rated(double given, double judged, double written, int length) {}

    /** @param judge the score to compare with the given one */
    static Agreement of(List<List<Rated>> groups, ToDoubleFunction<Rated> judge) {
        long pairs = 0;
        long ties = 0;
        double same = 0;
        for (List<Rated> group : groups) {
            for (int i = 0; i < group.size(); i++) {
                for (int j = 0; j < i; j++) {
                    double given = Math.signum(group.get(i).given() - group.get(j).given());
                    double judged = Math.signum(judge.applyAsDouble(group.get(i)) - judge.applyAsDouble(group.get(j)));
                    if (given == 0) { continue; }
                    pairs++;
                    if (judged == 0) { ties++; }
                    same += judged == 0 ? 0.5 : given == judged ? 1 : 0;
                }
            }
        }
        return new Agreement(pairs, pairs == 0 ? Double.NaN : same / pairs,
                pairs == 0 ? Double.NaN : (double) ties / pairs);
    }
}
