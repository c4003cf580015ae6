package dev.hone.serve.annotate;

import module java.base;

import dev.hone.text.annotation.Judgement;

/**
 * Agreement between annotators. Ranks are compared by pairs of answers: better, equal, worse or both bad.
 *
 * @param compared number of compared judgements
 * @param share of them that are equal
 * @param alpha Krippendorff's alpha: 1 is full agreement, 0 is that of chance; NaN if all labels are the same. The
 *         difference between two labels is nominal, and squared on a scale
 */
record Agreement(long compared, double share, double alpha) {
    private static final double BOTH_BAD = 2;

    /** Two labels of the same thing by different people. */
    record Labels(double one, double other, int people) {}

    /** How often each two labels occur together. */
    record Counts(Task task, Map<Labels, Long> pairs) {
        Counts(Task task) { this(task, new HashMap<>()); }

        /** @param sign 1 to add the finished judgements of a record, and −1 to take them back */
        void add(List<Judgement> done, int answers, int sign) {
            List<List<Double>> labels = done.stream().map(each -> labels(task, each, answers))
                    .filter(each -> !each.isEmpty()).toList();
            for (int a = 0; a < labels.size(); a++) {
                for (int b = 0; b < labels.size(); b++) {
                    for (int i = 0; a != b && i < labels.get(a).size(); i++) {
                        pairs.merge(new Labels(labels.get(a).get(i), labels.get(b).get(i), labels.size()), (long) sign,
                                Long::sum);
                    }
                }
            }
        }

        Agreement result() { return of(pairs, task == Task.SCALE); }
    }

    /** Each pair is counted in both orders. A record with n people has n-1 pairs for each label. */
    private static Agreement of(Map<Labels, Long> counts, boolean scale) {
        Map<Double, Double> frequency = new TreeMap<>();
        double observed = 0;
        double labels = 0;
        long equal = 0;
        long pairs = 0;
        for (Map.Entry<Labels, Long> counted : counts.entrySet()) {
            Labels pair = counted.getKey();
            double weight = counted.getValue() / (pair.people() - 1.0);
            labels += weight;
            observed += weight * distance(pair.one(), pair.other(), scale);
            frequency.merge(pair.one(), weight, Double::sum);
            pairs += counted.getValue();
            equal += pair.one() == pair.other() ? counted.getValue() : 0;
        }
        double expected = 0;
        for (Map.Entry<Double, Double> one : frequency.entrySet()) {
            for (Map.Entry<Double, Double> other : frequency.entrySet()) {
                expected += one.getValue() * other.getValue() * distance(one.getKey(), other.getKey(), scale);
            }
        }
        double alpha = expected == 0 ? Double.NaN : 1 - (labels - 1) * observed / expected;
        return new Agreement(pairs / 2, pairs == 0 ? Double.NaN : (double) equal / pairs, alpha);
    }

    private static double distance(double one, double other, boolean scale) {
        return scale ? (one - other) * (one - other) : one == other ? 0 : 1;
    }

    private static List<Double> labels(Task task, Judgement judgement, int answers) {
        if (task != Task.RANK) { return task == Task.WRITE ? List.of() : judgement.scores(); }
        if (judgement.allBad()) { return Collections.nCopies(answers * (answers - 1), BOTH_BAD); }
        List<Integer> places = judgement.places(answers);
        List<Double> labels = new ArrayList<>();
        for (int i = 0; i < places.size(); i++) {
            for (int j = 0; j < places.size(); j++) {
                if (i != j) { labels.add((double) Integer.signum(places.get(j) - places.get(i))); }
            }
        }
        return labels;
    }
}
