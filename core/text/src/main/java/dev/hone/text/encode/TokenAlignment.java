package dev.hone.text.encode;

import module java.base;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.tokenizer.StreamDecoder;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * The positions at which two tokenizers both split a text.
 *
 * @param ids tokens of the other tokenizer, with its begin token
 * @param spans pieces between these positions, without gaps, in the order of the text
 */
public record TokenAlignment(int[] ids, List<Span> spans) {
    public TokenAlignment { spans = List.copyOf(spans); }

    /**
     * Tokens {@code from} to {@code to} of one tokenizer cover the same text as {@code otherFrom} to {@code otherTo} of
     * the other.
     */
    public record Span(int from, int to, int otherFrom, int otherTo) {}

    /**
     * Aligns tokens with those of another tokenizer for the same text, in which special tokens are plain text.
     *
     * @param ids tokens of one tokenizer
     */
    public static TokenAlignment of(int[] ids, Tokenizer one, Tokenizer other) {
        StringBuilder text = new StringBuilder();
        NavigableMap<Integer, Integer> cuts = new TreeMap<>(); // number of tokens before each position
        StreamDecoder decoder = new StreamDecoder(one);
        Deque<ImageTokenizer.Piece> images = new ArrayDeque<>(
                ImageTokenizer.of(one).map(tokenizer -> tokenizer.pieces(ids)).orElse(List.of()));
        for (int i = 0; i < ids.length; i++) {
            if (!images.isEmpty() && i >= images.element().from()) {
                if (i + 1 == images.element().to()) {
                    ImageTokenizer.requireSupport(other, images.element().text());
                    cuts.put(text.append(images.remove().text()).length(), i + 1);
                    decoder = new StreamDecoder(one);
                }
                continue;
            }
            boolean special = one.vocabulary().isSpecial(ids[i]);
            String piece = special ? one.vocabulary().token(ids[i]).orElse("") : decoder.next(ids[i]);
            if (special) { decoder = new StreamDecoder(one); }
            text.append(piece);
            if (!piece.isEmpty()) { cuts.put(text.length(), i + 1); }
        }
        TokenSpans cut = other.encodeWithSpans(text.toString());
        OptionalInt begin = begin(other);
        int first = begin.isPresent() ? 1 : 0;
        List<Span> spans = new ArrayList<>();
        Span last = new Span(0, 0, 0, first);
        for (int j = 0; j < cut.size(); j++) {
            boolean whole = j + 1 == cut.size() || cut.starts()[j + 1] >= cut.ends()[j]; // characters are not split
            Integer before = whole ? cuts.get(cut.ends()[j]) : null;
            if (before != null && before > last.to()) {
                last = new Span(last.to(), before, last.otherTo(), j + 1 + first);
                spans.add(last);
            }
        }
        int[] all = new int[cut.size() + first];
        begin.ifPresent(id -> all[0] = id);
        System.arraycopy(cut.ids(), 0, all, first, cut.size());
        return new TokenAlignment(all, spans);
    }

    /** The token that a tokenizer adds before every text. */
    private static OptionalInt begin(Tokenizer tokenizer) {
        int[] around = tokenizer.encodeWithSpecialTokens("a");
        OptionalInt begin = tokenizer.vocabulary().bos();
        return begin.isPresent() && around[0] == begin.getAsInt() ? begin : OptionalInt.empty();
    }
}
