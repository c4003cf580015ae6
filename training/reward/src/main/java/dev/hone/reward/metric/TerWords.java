package dev.hone.reward.metric;

import module java.base;

/**
 * The ways in which sacreBLEU splits texts for {@link Ter}.
 *
 * @param asian whether punctuation marks are split off, as tercom does, and each ideograph becomes a word
 */
public record TerWords(boolean asian) {
    /** sacreBLEU's defaults: lower case, words between blanks. */
    public static final TerWords DEFAULT = new TerWords(false);
    /** For Chinese and Japanese text: ideographs and punctuation marks are words. */
    public static final TerWords ASIAN = new TerWords(true);

    private static final Pattern WIDE_MARKS = Pattern.compile(
            "[\\u3001\\u3002\\u3008-\\u3011\\u3014-\\u301f\\uff61-\\uff65\\u30fb．，？：；！＂（）]");
    /** Ideographs, their strokes and radicals, and enclosed letters. */
    private static final Pattern IDEOGRAPH = Pattern.compile(
            "[\\u2e80-\\u2eff\\u31c0-\\u31ef\\u3200-\\u4dbf\\u4e00-\\u9fff\\uf900-\\ufaff\\ufe30-\\ufe4f]");

    List<String> split(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return NGrams.words(asian ? apart(WIDE_MARKS, apart(IDEOGRAPH, normalised(lower))) : lower);
    }

    private static String apart(Pattern pattern, String text) { return pattern.matcher(text).replaceAll(" $0 "); }

    private static String normalised(String text) {
        String joined = Bleu.unescaped(text.replace("\n-", "").replace('\n', ' '));
        return Bleu.numbersKept(Bleu.symbolsApart(" " + joined + " ").replace("'s ", " 's "));
    }

    String signature() { return "case:lc|tok:tercom|norm:%s|punct:yes|asian:%<s".formatted(asian ? "yes" : "no"); }
}
