package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.config.io.Sha256;

/**
 * Tokenizes only the texts that a store lacks. A key depends on the tokenizer and the whole text, so no setting or
 * template can make an entry wrong.
 *
 * @param digest of the tokenizer's file
 */
record StoredTokenizer(Tokenizer source, String digest, TokenStore store) implements Tokenizer {
    @Override public int[] encode(String text) { return stored("ids", text, () -> source.encode(text)); }

    @Override public int[] encodeWithSpecialTokens(String text) {
        return stored("special", text, () -> source.encodeWithSpecialTokens(text));
    }

    /** Stores each token's id, its distance from the last start, and its length, because small numbers take one byte. */
    @Override public TokenSpans encodeWithSpans(String text) {
        int[] numbers = stored("spans", text, () -> numbers(source.encodeWithSpans(text)));
        int size = numbers.length / 3;
        TokenSpans spans = new TokenSpans(Arrays.copyOf(numbers, size), new int[size], new int[size]);
        for (int i = 0; i < size; i++) {
            spans.starts()[i] = numbers[size + i] + (i == 0 ? 0 : spans.starts()[i - 1]);
            spans.ends()[i] = numbers[2 * size + i] + spans.starts()[i];
        }
        return spans;
    }

    private static int[] numbers(TokenSpans spans) {
        int size = spans.size();
        int[] numbers = Arrays.copyOf(spans.ids(), 3 * size);
        for (int i = 0; i < size; i++) {
            numbers[size + i] = spans.starts()[i] - (i == 0 ? 0 : spans.starts()[i - 1]);
            numbers[2 * size + i] = spans.ends()[i] - spans.starts()[i];
        }
        return numbers;
    }

    private int[] stored(String form, String text, Supplier<int[]> tokenize) {
        ByteBuffer hash = ByteBuffer.wrap(Sha256.newDigest().digest(
                (digest + form + " " + CodePoints.withoutUnpairedSurrogates(text)).getBytes(StandardCharsets.UTF_8)));
        UUID key = new UUID(hash.getLong(), hash.getLong());
        return store.get(key).map(StoredTokenizer::unpacked).orElseGet(() -> {
            int[] numbers = tokenize.get();
            store.put(key, packed(numbers));
            return numbers;
        });
    }

    /** The count, and then the numbers with 7 bits in each byte. */
    private static byte[] packed(int[] numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + 5 * numbers.length).putInt(numbers.length);
        for (int number : numbers) {
            int left = number;
            for (; (left & ~0x7F) != 0; left >>>= 7) { bytes.put((byte) (left | 0x80)); }
            bytes.put((byte) left);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static int[] unpacked(byte[] packed) {
        ByteBuffer bytes = ByteBuffer.wrap(packed);
        int[] numbers = new int[bytes.getInt()];
        for (int i = 0; i < numbers.length; i++) {
            for (int shift = 0, next = -1; next < 0; shift += 7) {
                next = bytes.get();
                numbers[i] |= (next & 0x7F) << shift;
            }
        }
        return numbers;
    }

    @Override public String decode(int[] ids) { return source.decode(ids); }

    @Override
    public String decodeWithoutSpecialTokens(int[] ids) { return source.decodeWithoutSpecialTokens(ids); }

    @Override public Vocabulary vocabulary() { return source.vocabulary(); }
}
