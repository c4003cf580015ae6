package dev.hone.text.tokenizer;

import module java.base;

/**
 * Decodes tokens while they are sampled. The pieces together are the decoded text. No piece ends inside a character:
 * incomplete bytes are held back.
 *
 * <p>Each call decodes only the tokens since the piece before the last one. The cost thus does not grow with the text,
 * and decoders that treat the first token of a text specially work correctly. Not thread-safe.
 */
public final class StreamDecoder {
    private static final char INCOMPLETE = '\uFFFD';

    private final Function<int[], String> decoder;
    private int[] window = new int[16];
    private int size;
    private int emittedTokens;

    public StreamDecoder(Tokenizer tokenizer) { this(tokenizer::decodeWithoutSpecialTokens); }

    /** @param decoder converts tokens to text, and decides which special tokens have a text */
    public StreamDecoder(Function<int[], String> decoder) { this.decoder = decoder; }

    /** Adds a token and returns the newly completed text, which is often empty. Special tokens have no text. */
    public String next(int id) {
        if (size == window.length) { window = Arrays.copyOf(window, size * 2); }
        window[size++] = id;
        String text = decode(size);
        return !text.isEmpty() && text.charAt(text.length() - 1) == INCOMPLETE ? "" : emit(text);
    }

    /** The remaining text at the end of a reply; an incomplete character becomes U+FFFD. */
    public String flush() { return emit(decode(size)); }

    private String emit(String text) {
        String before = decode(emittedTokens);
        if (text.length() <= before.length()) { return ""; }
        System.arraycopy(window, emittedTokens, window, 0, size - emittedTokens);
        size -= emittedTokens;
        emittedTokens = size;
        return text.substring(before.length());
    }

    private String decode(int length) { return length == 0 ? "" : decoder.apply(Arrays.copyOf(window, length)); }
}
