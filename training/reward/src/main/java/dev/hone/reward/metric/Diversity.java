package dev.hone.reward.metric;

import module java.base;

/**
 * The diversity of a set of answers, with the metrics of the GEM benchmark that RL4LMs reports. N-grams are counted
 * over all answers but do not cross their boundaries. Distinct-n decreases with the amount of text, so compare only
 * sets of equal size.
 */
public final class Diversity {
    private static final int ORDER = 3;
    private static final int WINDOW = 100;
    private static final String MARKS = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~，。、；：！？（）《》「」";

    private Diversity() {}

    /**
     * Returns the metrics by name, without undefined ones such as {@code msttr-100} for fewer than 100 words.
     *
     * @param punctuation whether punctuation marks count as words
     */
    public static Map<String, Double> of(List<String> answers, boolean punctuation) {
        return ofWords(words(answers, punctuation));
    }

    static List<List<String>> words(List<String> answers, boolean punctuation) {
        return answers.stream().map(answer -> EnglishText.words(Scripts.spaced(answer)).stream()
                .map(word -> word.toLowerCase(Locale.ROOT))
                .filter(word -> punctuation || word.length() != 1 || !MARKS.contains(word)).toList()).toList();
    }

    static Map<String, Double> ofWords(List<List<String>> answers) {
        Map<String, Double> figures = new LinkedHashMap<>();
        if (answers.isEmpty()) { return figures; }
        double[] lengths = answers.stream().mapToDouble(List::size).sorted().toArray();
        double mean = Arrays.stream(lengths).average().orElse(0);
        figures.put("total_length", Arrays.stream(lengths).sum());
        figures.put("mean_pred_length", mean);
        figures.put("std_pred_length",
                Math.sqrt(Arrays.stream(lengths).map(each -> (each - mean) * (each - mean)).average().orElse(0)));
        figures.put("median_pred_length", (lengths[(lengths.length - 1) / 2] + lengths[lengths.length / 2]) / 2);
        figures.put("min_pred_length", lengths[0]);
        figures.put("max_pred_length", lengths[lengths.length - 1]);
        Map<List<String>, Integer> shorter = Map.of();
        for (int n = 1; n <= ORDER; n++) {
            Map<List<String>, Integer> counts = new HashMap<>();
            for (List<String> answer : answers) {
                NGrams.count(answer, n).forEach((gram, count) -> counts.merge(gram, count, Integer::sum));
            }
            if (counts.isEmpty()) { break; }
            double total = NGrams.total(counts);
            figures.put("distinct-" + n, counts.size() / total);
            figures.put("vocab_size-" + n, (double) counts.size());
            figures.put("unique-" + n, (double) counts.values().stream().filter(count -> count == 1).count());
            figures.put("entropy-" + n, entropy(counts, gram -> 1.0));
            if (n > 1) {
                Map<List<String>, Integer> prefixes = shorter;
                double all = NGrams.total(prefixes);
                figures.put("cond_entropy-" + n,
                        entropy(counts, gram -> prefixes.getOrDefault(gram.subList(0, gram.size() - 1), 0) / all));
            }
            shorter = counts;
        }
        msttr(answers.stream().flatMap(List::stream).toList(), WINDOW)
                .ifPresent(value -> figures.put("msttr-" + WINDOW, value));
        return figures;
    }

    /** −Σ p(g)·log2(p(g)/p(condition of g)). */
    private static double entropy(Map<List<String>, Integer> counts, ToDoubleFunction<List<String>> condition) {
        double total = NGrams.total(counts);
        return counts.entrySet().stream().mapToDouble(gram -> {
            double share = gram.getValue() / total;
            return -share * Math.log(share / condition.applyAsDouble(gram.getKey())) / Math.log(2);
        }).sum();
    }

    /** The mean share of distinct words in windows of this length. An incomplete last window is ignored. */
    static OptionalDouble msttr(List<String> words, int window) {
        return words.stream().gather(Gatherers.windowFixed(window)).filter(each -> each.size() == window)
                .mapToDouble(each -> (double) new HashSet<>(each).size() / window).average();
    }
}
