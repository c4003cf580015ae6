package dev.hone.reward.metric;

import module java.base;

/** sacreBLEU's tokenizers, except those that require a dictionary or a model. */
public enum BleuTokens {
    /** WMT's mteval-v13a, the default: splits off ASCII punctuation. */
    V13A("13a") {
        @Override List<String> split(String text) { return Bleu.words(text); }
    },
    /** Splits off all Unicode punctuation and symbols. */
    INTL("intl") {
        @Override List<String> split(String text) {
            return NGrams.words(SYMBOL.matcher(BEFORE.matcher(AFTER.matcher(text).replaceAll("$1 $2 "))
                    .replaceAll(" $1 $2")).replaceAll(" $1 "));
        }
    },
    /** Splits Chinese text into characters and other text like 13a. */
    ZH("zh") {
        @Override List<String> split(String text) {
            StringBuilder spaced = new StringBuilder();
            text.strip().codePoints().forEach(letter -> {
                boolean alone = chinese(letter);
                spaced.append(alone ? " " : "").appendCodePoint(letter).append(alone ? " " : "");
            });
            return NGrams.words(Bleu.punctuation(spaced.toString()));
        }
    },
    /** Every character is a token. */
    CHAR("char") {
        @Override List<String> split(String text) { return NGrams.characters(NGrams.withoutBlanks(text)); }
    },
    /** Splits only at blanks, for tokenised texts. */
    NONE("none") {
        @Override List<String> split(String text) { return NGrams.words(text); }
    };

    private static final Pattern AFTER = Pattern.compile("(\\P{N})(\\p{P})");
    private static final Pattern BEFORE = Pattern.compile("(\\p{P})(\\P{N})");
    private static final Pattern SYMBOL = Pattern.compile("(\\p{S})");
    /**
     * First and last characters of the ranges that sacreBLEU treats as Chinese. The range from U+2001 is a mistake in
     * sacreBLEU that affects scores: it contains curly quotes, dashes and arrows.
     */
    private static final int[] CHINESE = {0x3400, 0x4db5, 0x4e00, 0x9fbb, 0xf900, 0xfa2d, 0xfa30, 0xfa6a, 0xfa70,
            0xfad9, 0x2001, 0x2a6d, 0x2f81, 0x2fa1, 0xff00, 0xffef, 0x2e80, 0x2eff, 0x3000, 0x303f, 0x31c0, 0x31ef,
            0x2f00, 0x2fdf, 0x2ff0, 0x2fff, 0x3100, 0x312f, 0x31a0, 0x31bf, 0xfe10, 0xfe1f, 0xfe30, 0xfe4f, 0x3200,
            0x33ff};

    private final String label;

    BleuTokens(String label) { this.label = label; }

    /** The name in sacreBLEU's signature. */
    public String label() { return label; }

    abstract List<String> split(String text);

    private static boolean chinese(int letter) {
        for (int i = 0; i < CHINESE.length; i += 2) {
            if (letter >= CHINESE[i] && letter <= CHINESE[i + 1]) { return true; }
        }
        return false;
    }
}
