package dev.hone.text.tokenizer;

/**
 * The tokens of a text with their ranges.
 *
 * @param ids [T] token ids
 * @param starts [T] first UTF-16 index of each token
 * @param ends [T] UTF-16 index after each token; equal to the start for a token without characters. If a character is
 *         split into several tokens, each of them covers the whole character
 */
public record TokenSpans(int[] ids, int[] starts, int[] ends) {
    public TokenSpans {
        if (starts.length != ids.length || ends.length != ids.length) {
            throw new IllegalArgumentException("inconsistent token spans: " + ids.length + " ids, " + starts.length
                    + " starts, " + ends.length + " ends");
        }
    }

    public int size() { return ids.length; }
}
