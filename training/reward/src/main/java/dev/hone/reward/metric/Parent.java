package dev.hone.reward.metric;

import module java.base;

/**
 * PARENT (Dhingra et al. 2019) as in ToTTo's evaluation, in [0, 1]: compares a text about a table with the references
 * and the table. Case is ignored.
 *
 * @param precision share of the text that the reference or the table supports
 * @param recall share of the reference and the table's values that the text contains
 */
public record Parent(double precision, double recall) {
    private static final int ORDER = 4;
    private static final double SMALL = 1e-5;

    /**
     * The score against the reference with the best F.
     *
     * @param table all values that a text may use
     * @param chosen the values that it should use
     * @param tableWeight weight of the table in the recall, 0 to 1; NaN = the share of the table that the reference
     *     omits, as in ToTTo
     */
    public static Parent best(String text, List<String> references, List<String> table, List<String> chosen,
            double tableWeight) {
        List<String> candidate = words(text.isBlank() ? "<null>" : text);
        List<List<String>> values = chosen.stream().map(Parent::words).toList();
        Set<String> known = table.stream().map(Parent::words).flatMap(List::stream).collect(Collectors.toSet());
        return references.stream().map(reference -> of(candidate, words(reference), known, values, tableWeight))
                .reduce((one, other) -> other.f() > one.f() ? other : one).orElse(new Parent(0, 0));
    }

    /** The harmonic mean of precision and recall. */
    public double f() { return 2 * precision * recall / (precision + recall + 1e-8); }

    private static List<String> words(String text) { return Bleu.words(Scripts.spaced(text).toLowerCase(Locale.ROOT)); }

    private static Parent of(List<String> candidate, List<String> reference, Set<String> known,
            List<List<String>> values, double tableWeight) {
        double weight = Double.isNaN(tableWeight) ? 1 - covered(values, reference) : tableWeight;
        double precision = 0;
        double recall = 0;
        for (int n = 1; n <= ORDER; n++) {
            double p = precision(NGrams.count(candidate, n), NGrams.count(reference, n), known);
            double r = recall(NGrams.count(candidate, n), NGrams.count(reference, n), known);
            if (n == 1 && p == 0) { precision = Double.NEGATIVE_INFINITY; }
            if (n == 1 && r == 0) { recall = ORDER * Math.log(SMALL); }
            precision += Math.log(p == 0 ? SMALL : p) / ORDER;
            recall += Math.log(r == 0 ? SMALL : r) / ORDER;
        }
        double fromReference = Math.max(SMALL, Math.exp(recall));
        double fromTable = Math.max(SMALL, covered(values, candidate));
        return new Parent(Math.exp(precision), Math.pow(fromReference, 1 - weight) * Math.pow(fromTable, weight));
    }

    private static double precision(Map<List<String>, Integer> candidate, Map<List<String>, Integer> reference,
            Set<String> known) {
        double sum = 0;
        for (Map.Entry<List<String>, Integer> gram : candidate.entrySet()) {
            double shared = Math.min(1.0, (double) reference.getOrDefault(gram.getKey(), 0) / gram.getValue());
            sum += gram.getValue() * (shared + (1 - shared) * weight(gram.getKey(), known));
        }
        return candidate.isEmpty() ? 0 : sum / NGrams.total(candidate);
    }

    private static double recall(Map<List<String>, Integer> candidate, Map<List<String>, Integer> reference,
            Set<String> known) {
        double found = 0;
        double all = 0;
        for (Map.Entry<List<String>, Integer> gram : reference.entrySet()) {
            double weight = gram.getValue() * weight(gram.getKey(), known);
            found += weight * Math.min(1.0, (double) candidate.getOrDefault(gram.getKey(), 0) / gram.getValue());
            all += weight;
        }
        return all == 0 ? 1 : found / all;
    }

    private static double weight(List<String> gram, Set<String> known) {
        return (double) gram.stream().filter(known::contains).count() / gram.size();
    }

    /** The mean share of each value's words that a text contains in the same order. */
    private static double covered(List<List<String>> values, List<String> text) {
        return values.stream().filter(value -> !value.isEmpty())
                .mapToDouble(value -> (double) Rouge.common(value, text)[value.size()][text.size()] / value.size())
                .average().orElse(0);
    }
}
