package dev.hone.text.encode;

import module java.base;
import dev.hone.decision.LongTexts;
import dev.hone.text.Image;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * Leaves out the middle of a very long text. Start and end each keep more tokens than the window, so such a text is
 * still too long, and truncation gives the same tokens on either side.
 */
record WindowTokenizer(Tokenizer source, int window) implements Tokenizer {
    @Override public int[] encode(String text) {
        return text.length() <= LongTexts.LONG ? source.encode(text) : encodeWithSpans(text).ids();
    }

    @Override public int[] encodeWithSpecialTokens(String text) { return source.encodeWithSpecialTokens(text); }

    /** @throws LeftOutException if a very long text has too few tokens to fill the window, or cannot be cut */
    @Override public TokenSpans encodeWithSpans(String text) {
        LongTexts texts = source.longTexts();
        if (!texts.exceeds(text, window)) { return source.encodeWithSpans(text); }
        String start = texts.start(text, window);
        String end = texts.end(text, window);
        int shift = text.length() - end.length();
        // the caller must see each image that truncation would lose
        boolean whole = shift <= start.length() || Image.occursIn(text);
        if (whole && text.length() <= LongTexts.MOST) { return source.encodeWithSpans(text); }
        if (whole || Math.max(start.length(), end.length()) >= LongTexts.limit(window) - 1) {
            throw LeftOutException.farTooLong(text.length(), window);
        }
        TokenSpans first = source.encodeWithSpans(start);
        TokenSpans last = source.encodeWithSpans(end);
        return new TokenSpans(PlainTokens.concat(first.ids(), last.ids()), joined(first.starts(), last.starts(), shift),
                joined(first.ends(), last.ends(), shift));
    }

    private static int[] joined(int[] first, int[] last, int shift) {
        return PlainTokens.concat(first, IntStream.of(last).map(index -> index + shift).toArray());
    }

    @Override public String decode(int[] ids) { return source.decode(ids); }

    @Override
    public String decodeWithoutSpecialTokens(int[] ids) { return source.decodeWithoutSpecialTokens(ids); }

    @Override public Vocabulary vocabulary() { return source.vocabulary(); }
}
