package dev.hone.text;

/** @deprecated Use {@link dev.hone.text.tokenizer.StreamDecoder}. */
@Deprecated
public final class StreamDecoder {
    private final dev.hone.text.tokenizer.StreamDecoder current;

    public StreamDecoder(HubTokenizer tokenizer) {
        current = new dev.hone.text.tokenizer.StreamDecoder(tokenizer.current());
    }

    public String next(int id) { return current.next(id); }

    public String flush() { return current.flush(); }
}
