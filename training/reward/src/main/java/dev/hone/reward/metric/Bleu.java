package dev.hone.reward.metric;

import module java.base;

/**
 * BLEU (Papineni et al. 2002) as in sacreBLEU, in [0, 100]: the geometric mean of the n-gram precisions for n = 1 to 4,
 * times a penalty for texts shorter than the references. The score of a set is computed from the sums over all rows,
 * not as a mean of row scores. For a single row, orders longer than the text are ignored.
 *
 * @param tokens how texts are split
 * @param smoothing replaces a precision of 0
 */
public record Bleu(BleuTokens tokens, Smoothing smoothing) implements SetMetric {
    private static final int ORDER = 4;
    private static final int CANDIDATE = 2 * ORDER;
    private static final int REFERENCE = CANDIDATE + 1;
    private static final Bleu DEFAULT = new Bleu(BleuTokens.V13A, Smoothing.EXP);

    /** The precision of an order without matches (Chen and Cherry 2014). */
    public enum Smoothing {
        /** Half a match for the first such order, a quarter for the next, and so on. */
        EXP("exp"),
        /** 0, which makes BLEU 0. */
        NONE("none");

        private final String label;

        Smoothing(String label) { this.label = label; }
    }

    /** sacreBLEU's defaults: 13a, case-sensitive, exponential smoothing. */
    public static Bleu defaults() { return DEFAULT; }

    /** Splits a text like WMT's script mteval-v13a, sacreBLEU's default. */
    public static List<String> words(String text) {
        return NGrams.words(punctuation(
                " " + unescaped(text.replace("<skipped>", "").replace("-\n", "").replace("\n", " ")) + " "));
    }

    static String unescaped(String text) {
        return text.replace("&quot;", "\"").replace("&amp;", "&").replace("&lt;", "<").replace("&gt;", ">");
    }

    /** Puts blanks around ASCII punctuation, except inside numbers. */
    static String punctuation(String text) { return numbersKept(symbolsApart(text)); }

    /** Puts blanks around ASCII symbols except {@code . , - '}. */
    static String symbolsApart(String text) {
        return text.replaceAll("([{-~\\[-` -&(-+:-@/])", " $1 ");
    }

    /** Puts blanks around full stops and commas outside numbers, and around dashes after a digit. */
    static String numbersKept(String text) {
        return text.replaceAll("([^0-9])([.,])", "$1 $2 ").replaceAll("([.,])([^0-9])", " $1 $2")
                .replaceAll("([0-9])(-)", "$1 $2 ");
    }

    /**
     * Returns the matches of orders 1 to 4, the n-grams of orders 1 to 4, the length, and the length of the nearest
     * reference.
     */
    @Override public double[] counts(String answer, List<String> references) {
        List<String> candidate = split(answer);
        List<List<String>> others = references.stream().map(this::split).toList();
        double[] counts = new double[REFERENCE + 1];
        for (int n = 1; n <= ORDER; n++) {
            Map<List<String>, Integer> most = new HashMap<>();
            for (List<String> other : others) {
                NGrams.count(other, n).forEach((gram, count) -> most.merge(gram, count, Math::max));
            }
            Map<List<String>, Integer> found = NGrams.count(candidate, n);
            counts[n - 1] = NGrams.shared(found, most);
            counts[ORDER + n - 1] = NGrams.total(found);
        }
        counts[CANDIDATE] = candidate.size();
        counts[REFERENCE] = nearest(candidate.size(), others);
        return counts;
    }

    private List<String> split(String text) { return tokens.split(text.stripTrailing()); }

    /** Returns the nearest reference length; the shorter one of two equally near lengths. */
    private static int nearest(int length, List<List<String>> references) {
        return references.stream().map(List::size)
                .min(Comparator.comparingInt((Integer size) -> Math.abs(size - length)).thenComparingInt(size -> size))
                .orElse(0);
    }

    @Override public double score(double[] sums) { return parts(sums, false).score(); }

    @Override public double score(String answer, List<String> references) {
        return parts(counts(answer, references), true).score();
    }

    /**
     * The factors of a score.
     *
     * @param precisions in percent, after smoothing, of the orders that the text is long enough for
     * @param brevity penalty for a text shorter than the references, at most 1
     */
    record Parts(double score, List<Double> precisions, double brevity) {}

    /** @param shortened whether to ignore orders that are longer than the text */
    Parts parts(double[] sums, boolean shortened) {
        List<Double> precisions = new ArrayList<>();
        double stand = 1;
        for (int n = 0; n < ORDER; n++) {
            double total = sums[ORDER + n];
            double matches = sums[n];
            if (total == 0) { break; }
            if (matches == 0) {
                stand /= 2;
                matches = smoothing == Smoothing.EXP ? stand : 0;
            }
            precisions.add(100 * matches / total);
        }
        double candidateLength = sums[CANDIDATE];
        double brevity = candidateLength >= sums[REFERENCE]
                ? 1
                : candidateLength == 0 ? 0 : Math.exp(1 - sums[REFERENCE] / candidateLength);
        boolean none = Arrays.stream(sums, 0, ORDER).sum() == 0;
        double score = none || !shortened && precisions.size() < ORDER
                ? 0
                : brevity * Math.exp(precisions.stream().mapToDouble(Math::log).average().orElseThrow());
        return new Parts(score, List.copyOf(precisions), brevity);
    }

    /**
     * The {@code bleu} of RL4LMs and of the {@code evaluate} library for split texts, in [0, 1]: words between blanks,
     * no smoothing, and the length of the shortest reference. A set without a common 4-gram scores 0.
     */
    public static SetMetric withoutSmoothing() {
        Bleu plain = new Bleu(BleuTokens.NONE, Smoothing.NONE);
        return new SetMetric() {
            @Override public double[] counts(String answer, List<String> references) {
                double[] counts = plain.counts(answer, references);
                counts[REFERENCE] = references.stream().mapToInt(each -> plain.split(each).size()).min().orElse(0);
                return counts;
            }

            @Override public double score(double[] sums) { return plain.score(sums) / 100; }

            @Override public String signature(int references) {
                return plain.signature(references).replace("|version:", "|length:shortest|version:");
            }
        };
    }

    @Override public String signature(int references) {
        return "nrefs:" + (references == 0 ? "var" : references) + "|case:mixed|eff:no|tok:" + tokens.label()
                + "|smooth:" + smoothing.label + "|version:" + version();
    }

    /** Returns Hone's version for the signature. */
    static String version() {
        return "hone-" + Optional.ofNullable(Bleu.class.getPackage().getImplementationVersion()).orElse("dev");
    }
}
