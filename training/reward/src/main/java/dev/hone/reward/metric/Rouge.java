package dev.hone.reward.metric;

import module java.base;

/**
 * ROUGE (Lin 2004): the overlap between a text and a reference as precision, recall and F score, each in [0, 1]. Words
 * are sequences of a to z and 0 to 9 in lower case, as in rouge-score. Unlike there, words of other scripts count too.
 * In {@linkplain Scripts scripts without spaces}, each character is a word.
 *
 * @param precision share of the text that the reference contains
 * @param recall share of the reference that the text contains
 */
public record Rouge(double precision, double recall) {
    /** A single Greek letter is left out, because English texts use it as a symbol. */
    private static final Pattern WORD = Pattern
            .compile("[a-z0-9]+|(?!\\p{IsGreek}(?!\\p{IsGreek}))" + Scripts.NOT_LATIN + "[\\p{M}"
                    + Scripts.NOT_LATIN + "]*+");
    private static final Pattern WIDE_STOP = Pattern.compile("(?<=[。！？។။])");
    private static final int SHORT = 3;
    private static final int LIMIT = 100;
    private static final double WEIGHT = 1.2;

    /** Variants of ROUGE. */
    public enum Kind {
        /** Shared words. */
        N1,
        /** Shared pairs of words. */
        N2,
        /** The longest common subsequence of all words. */
        L,
        /** The longest common subsequence line by line, for summaries with one sentence per line. */
        LSUM,
        /** Like {@link #LSUM}, but sentence by sentence, for summaries without line breaks. */
        LSUM_SENTENCES
    }

    /** ROUGE-N: shared n-grams. */
    public static Rouge n(int order, String text, String reference) {
        return n(order, words(text, false), words(reference, false));
    }

    /** ROUGE-L: the longest common subsequence. */
    public static Rouge l(String text, String reference) { return l(words(text, false), words(reference, false)); }

    /**
     * The score against the reference with the best F.
     *
     * @param stemmed whether words of more than three letters are compared by their Porter stems
     */
    public static Rouge best(Kind kind, String text, List<String> references, boolean stemmed) {
        Rouge best = new Rouge(0, 0);
        for (String reference : references) {
            Rouge found = switch (kind) {
                case N1 -> n(1, words(text, stemmed), words(reference, stemmed));
                case N2 -> n(2, words(text, stemmed), words(reference, stemmed));
                case L -> l(words(text, stemmed), words(reference, stemmed));
                case LSUM -> lsum(text.lines(), reference.lines(), stemmed);
                case LSUM_SENTENCES -> lsum(sentences(text), sentences(reference), stemmed);
            };
            best = found.f() > best.f() ? found : best;
        }
        return best;
    }

    /**
     * ROUGE-L against the best reference, as RL4LMs computes {@code rouge_l_max}: line by line, with stems, for
     * the first 100 words of each text. Precision and recall are raised to the power 1/1.2.
     */
    public static double max(String text, List<String> references) {
        return references.stream().map(reference -> best(Kind.LSUM, start(text), List.of(start(reference)), true))
                .mapToDouble(found -> new Rouge(Math.pow(found.precision(), 1 / WEIGHT),
                        Math.pow(found.recall(), 1 / WEIGHT)).f())
                .max().orElse(0);
    }

    private static Stream<String> sentences(String text) {
        return EnglishText.sentences(text).stream().flatMap(WIDE_STOP::splitAsStream);
    }

    private static String start(String text) {
        StringBuilder start = new StringBuilder();
        int left = LIMIT;
        for (String line : text.split("\n", -1)) {
            List<String> words = Scripts.words(line);
            start.append(String.join(" ", words.subList(0, Math.min(left, words.size())))).append('\n');
            left -= Math.min(left, words.size());
        }
        return start.toString();
    }

    /** The metric for a set of answers: the mean F score. */
    public static SetMetric metric(Kind kind, boolean stemmed) {
        return SetMetric.mean("stem:" + (stemmed ? "porter" : "no") + "|refs:best|version:" + Bleu.version(),
                (text, references) -> best(kind, text, references, stemmed).f());
    }

    private static Rouge n(int order, List<String> text, List<String> reference) {
        Map<List<String>, Integer> candidate = NGrams.count(text, order);
        Map<List<String>, Integer> other = NGrams.count(reference, order);
        return of(NGrams.shared(candidate, other), NGrams.total(candidate), NGrams.total(other));
    }

    private static Rouge l(List<String> candidate, List<String> other) {
        return of(common(other, candidate)[other.size()][candidate.size()], candidate.size(), other.size());
    }

    private static Rouge lsum(Stream<String> text, Stream<String> reference, boolean stemmed) {
        return lsum(words(text, stemmed), words(reference, stemmed));
    }

    /**
     * Compares each line of the reference with all lines of the text. Words count at most as often as they occur in
     * both texts.
     */
    private static Rouge lsum(List<List<String>> text, List<List<String>> reference) {
        Map<String, Integer> candidate = new HashMap<>();
        Map<String, Integer> other = new HashMap<>();
        text.forEach(line -> line.forEach(word -> candidate.merge(word, 1, Integer::sum)));
        reference.forEach(line -> line.forEach(word -> other.merge(word, 1, Integer::sum)));
        int inText = NGrams.total(candidate);
        int inReference = NGrams.total(other);
        int hits = 0;
        for (List<String> line : reference) {
            BitSet matched = new BitSet();
            text.forEach(each -> match(line, each, matched));
            for (String word : matched.stream().mapToObj(line::get).toList()) {
                if (candidate.getOrDefault(word, 0) > 0 && other.getOrDefault(word, 0) > 0) {
                    candidate.merge(word, -1, Integer::sum);
                    other.merge(word, -1, Integer::sum);
                    hits++;
                }
            }
        }
        return of(hits, inText, inReference);
    }

    /** Marks the words of the line in one longest common subsequence, traced from the end. */
    private static void match(List<String> line, List<String> text, BitSet matched) {
        int[][] common = common(line, text);
        int i = line.size();
        int j = text.size();
        while (i > 0 && j > 0) {
            if (line.get(i - 1).equals(text.get(j - 1))) {
                matched.set(--i);
                j--;
            } else if (common[i][j - 1] > common[i - 1][j]) {
                j--;
            } else {
                i--;
            }
        }
    }

    /** Returns the lengths of the longest common subsequences of all prefixes. */
    static int[][] common(List<String> one, List<String> other) {
        int[][] common = new int[one.size() + 1][other.size() + 1];
        for (int i = 1; i <= one.size(); i++) {
            for (int j = 1; j <= other.size(); j++) {
                common[i][j] = one.get(i - 1).equals(other.get(j - 1))
                        ? common[i - 1][j - 1] + 1
                        : Math.max(common[i - 1][j], common[i][j - 1]);
            }
        }
        return common;
    }

    private static List<List<String>> words(Stream<String> lines, boolean stemmed) {
        return lines.map(line -> words(line, stemmed)).filter(line -> !line.isEmpty()).toList();
    }

    private static List<String> words(String text, boolean stemmed) {
        return WORD.matcher(Scripts.spaced(text).toLowerCase(Locale.ROOT)).results().map(MatchResult::group)
                .map(word -> stemmed && word.length() > SHORT ? PorterStemmer.stem(word) : word).toList();
    }

    private static Rouge of(int shared, int candidate, int other) {
        return new Rouge(candidate == 0 ? 0 : (double) shared / candidate, other == 0 ? 0 : (double) shared / other);
    }

    /** The harmonic mean of precision and recall. */
    public double f() { return precision + recall == 0 ? 0 : 2 * precision * recall / (precision + recall); }
}
