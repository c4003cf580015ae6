package dev.hone.reward.metric;

import module java.base;

/**
 * chrF (Popović 2015) and chrF++ (Popović 2017) as in sacreBLEU, in [0, 100]: the F score of n-grams of up to six
 * characters, with double weight on recall. chrF++ also uses n-grams of words. The best of several references counts.
 *
 * @param words maximum length of word n-grams; 0 for chrF, 2 for chrF++
 */
public record Chrf(int words) implements SetMetric {
    private static final int CHARACTERS = 6;
    private static final double BETA_SQUARED = 4;
    private static final String MARKS = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~";

    /** For each order: the n-grams of the answer, of the best reference, and the shared ones. */
    @Override public double[] counts(String answer, List<String> references) {
        List<Map<List<String>, Integer>> candidate = grams(answer);
        double[] best = new double[3 * candidate.size()];
        double highest = -1;
        for (String reference : references) {
            double[] counts = counts(candidate, grams(reference));
            if (score(counts) > highest) {
                highest = score(counts);
                best = counts;
            }
        }
        return best;
    }

    private static double[] counts(List<Map<List<String>, Integer>> candidate, List<Map<List<String>, Integer>> other) {
        double[] counts = new double[3 * candidate.size()];
        for (int n = 0; n < candidate.size(); n++) {
            counts[3 * n] = other.get(n).isEmpty() ? 0 : NGrams.total(candidate.get(n));
            counts[3 * n + 1] = NGrams.total(other.get(n));
            counts[3 * n + 2] = NGrams.shared(candidate.get(n), other.get(n));
        }
        return counts;
    }

    @Override public double score(double[] sums) {
        double precision = 0;
        double recall = 0;
        int orders = 0;
        for (int n = 0; n < sums.length; n += 3) {
            if (sums[n] > 0 && sums[n + 1] > 0) {
                precision += sums[n + 2] / sums[n];
                recall += sums[n + 2] / sums[n + 1];
                orders++;
            }
        }
        return precision + recall == 0
                ? 0
                : 100 * (1 + BETA_SQUARED) * precision * recall / (BETA_SQUARED * precision + recall) / orders;
    }

    @Override public String signature(int references) {
        return "nrefs:" + (references == 0 ? "var" : references) + "|case:mixed|eff:yes|nc:" + CHARACTERS + "|nw:"
                + words + "|space:no|version:" + Bleu.version();
    }

    private List<Map<List<String>, Integer>> grams(String text) {
        List<String> letters = NGrams.characters(NGrams.withoutBlanks(text));
        List<String> parts = words == 0 ? List.of() : parts(text);
        return Stream.concat(IntStream.rangeClosed(1, CHARACTERS).mapToObj(n -> NGrams.count(letters, n)),
                IntStream.rangeClosed(1, words).mapToObj(n -> NGrams.count(parts, n))).toList();
    }

    /**
     * Splits a text into words. A punctuation mark at the end of a word, or otherwise at its start, becomes a separate
     * token.
     */
    private static List<String> parts(String text) {
        List<String> parts = new ArrayList<>();
        for (String word : NGrams.words(text)) {
            int last = word.length() - 1;
            int cut = last > 0 && MARKS.indexOf(word.charAt(last)) >= 0
                    ? last
                    : last > 0 && MARKS.indexOf(word.charAt(0)) >= 0 ? 1 : 0;
            if (cut > 0) { parts.add(word.substring(0, cut)); }
            parts.add(word.substring(cut));
        }
        return parts;
    }
}
