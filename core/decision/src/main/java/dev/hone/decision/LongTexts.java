package dev.hone.decision;

import java.util.function.ToIntFunction;

/**
 * Measures and cuts very long texts piece by piece. A tokenizer needs about 200 bytes of memory for each character, so
 * it must not read all of a text that cannot fit.
 *
 * @param counter counts the tokens of a text
 */
public record LongTexts(ToIntFunction<String> counter) {
    /** Texts of up to this many characters are tokenized whole. */
    public static final int LONG = 500_000;
    /** Tokenizers refuse texts with more characters. */
    public static final int MOST = 4_000_000;

    /** Several times more than any language needs. */
    private static final int CHARACTERS_PER_TOKEN = 32;
    private static final int BYTES_PER_CHARACTER = 3;
    private static final int PIECE = 16_384;
    /** The most tokens that a cut between two pieces is taken to add. */
    private static final int TOKENS_OF_CUT = 32;

    /** The most characters that are read to fill a window of tokens. */
    public static int limit(int tokens) {
        return (int) Math.max(LONG, Math.min(MOST, (long) CHARACTERS_PER_TOKEN * tokens));
    }

    /** Whether a text is very long and cannot fit the window. If not, it still can have more tokens. */
    public boolean exceeds(String text, int tokens) {
        return text.length() > limit(tokens) || reach(text, tokens, false) < text.length();
    }

    /** A start of the text that fills the window, or else has the {@link #limit}. Usual texts stay whole. */
    public String start(String text, int tokens) {
        return text.substring(0, boundary(text, reach(text, tokens, false)));
    }

    /** As {@link #start}, for the end. */
    public String end(String text, int tokens) {
        return text.substring(boundary(text, text.length() - reach(text, tokens, true)));
    }

    /** The number of tokens. For a very long text, it is estimated from the start. */
    public int count(String text) {
        return text.length() <= LONG
                ? counter.applyAsInt(text)
                : (int) ((long) counter.applyAsInt(text.substring(0, PIECE)) * text.length() / PIECE);
    }

    /** The number of characters that have more tokens than the window. */
    private int reach(String text, int tokens, boolean fromEnd) {
        int most = Math.min(text.length(), limit(tokens));
        if (text.length() <= LONG) { return text.length(); }
        long counted = 0;
        int read = 0;
        while (read < most && counted <= tokens) {
            if (counted + (long) BYTES_PER_CHARACTER * (most - read) <= tokens) { return most; }
            int size = Math.min(PIECE, most - read);
            int from = fromEnd ? text.length() - read - size : read;
            counted += Math.max(0, counter.applyAsInt(text.substring(from, from + size)) - TOKENS_OF_CUT);
            read += size;
        }
        return read;
    }

    /** An index that does not divide a surrogate pair. */
    private static int boundary(String text, int index) {
        return index > 0 && index < text.length() && Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
    }
}
