package dev.hone.text;

import module java.base;
import dev.hone.text.tokenizer.Tokenizer;

/** @deprecated Use {@link Tokenizer}. */
@Deprecated
public record HubTokenizer(Tokenizer current) {
    public static HubTokenizer load(Path folder) { return new HubTokenizer(Tokenizer.load(folder)); }

    public int[] encode(String text) { return current.encode(text); }

    public String decode(int[] ids) { return current.decode(ids); }

    public String decodeWithoutSpecialTokens(int[] ids) { return current.decodeWithoutSpecialTokens(ids); }
}
