package dev.hone.reward.metric;

import module java.base;

/**
 * Finds words in scripts without spaces: Chinese, Japanese, Thai, Lao, Khmer, Burmese and Tibetan. Each of their
 * characters counts as a word, together with its combining marks.
 */
public final class Scripts {
    /** The content of a character class with these scripts. */
    static final String UNSPACED = "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}ー\\p{IsThai}\\p{IsLao}\\p{IsKhmer}"
            + "\\p{IsMyanmar}\\p{IsTibetan}";
    /** A character class with the letters and digits of all scripts but Latin. */
    static final String NOT_LATIN = "[\\p{L}\\p{Nd}&&[^\\p{IsLatin}\\p{IsCommon}]]";
    private static final Pattern CHARACTER = Pattern.compile("[" + UNSPACED + "]\\p{M}*+");
    private static final Pattern WIDE_MARK = Pattern.compile("[\\p{P}&&[\\u3000-\\u303f\\uff00-\\uff65]]");
    private static final Pattern MARKS = Pattern.compile("[\\p{P}\\p{Cf}]+");

    private Scripts() {}

    /** Whether a text has a character of such a script. */
    public static boolean occurIn(String text) { return CHARACTER.matcher(text).find(); }

    /** Puts blanks around their characters and punctuation marks. Any other text is returned unchanged. */
    public static String spaced(String text) {
        return occurIn(text) ? WIDE_MARK.matcher(CHARACTER.matcher(text).replaceAll(" $0 ")).replaceAll(" $0 ") : text;
    }

    /** The words of a text in any script. In scripts without spaces, punctuation marks do not count. */
    public static List<String> words(String text) {
        return occurIn(text)
                ? NGrams.words(spaced(text)).stream().filter(MARKS.asMatchPredicate().negate()).toList()
                : NGrams.words(text);
    }

    /** The {@link #words} in lower case, without punctuation. */
    public static List<String> plainWords(String text) {
        return words(text.toLowerCase(Locale.ROOT).replaceAll("\\p{P}", " "));
    }

    /**
     * Creates a metric that compares words. If the references have a script without spaces, it gets {@link #spaced} texts,
     * and its signature says so.
     */
    public static SetMetric metric(Function<List<List<String>>, SetMetric> maker, List<List<String>> references) {
        if (references.stream().flatMap(List::stream).noneMatch(Scripts::occurIn)) { return maker.apply(references); }
        SetMetric metric = maker.apply(references.stream().map(Scripts::allSpaced).toList());
        return new SetMetric() {
            @Override public double[] counts(String answer, List<String> expected) {
                return metric.counts(spaced(answer), allSpaced(expected));
            }

            @Override public double score(double[] sums) { return metric.score(sums); }

            @Override public String signature(int count) { return metric.signature(count) + "|unspaced:char"; }
        };
    }

    static List<String> allSpaced(List<String> texts) { return texts.stream().map(Scripts::spaced).toList(); }
}
