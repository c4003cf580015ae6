package dev.hone.text.encode;

import module java.base;

/**
 * The tokens of a sample.
 *
 * @param ids [T] token ids
 * @param weight [T] weight of each token in the loss; 0 for the first token, which is not predicted
 */
public record Encoded(int[] ids, float[] weight) {
    public Encoded {
        if (ids.length != weight.length) {
            throw new IllegalArgumentException(ids.length + " ids with " + weight.length + " weights");
        }
        if (weight.length > 0 && weight[0] != 0) {
            throw new IllegalArgumentException(
                    "the first token has weight " + weight[0] + ": expected 0, because the first token is not"
                            + " predicted");
        }
    }

    public int length() { return ids.length; }

    /** Number of trained tokens. */
    public int trainedTokens() {
        int trained = 0;
        for (float w : weight) { trained += w > 0 ? 1 : 0; }
        return trained;
    }

    /** Index of the last trained token; -1 if there is none. */
    int lastTrained() {
        int last = weight.length - 1;
        while (last >= 0 && weight[last] == 0) { last--; }
        return last;
    }

    /** A part of this row as a separate row, without a loss on its first token. */
    Encoded part(int from, int to) {
        float[] cut = Arrays.copyOfRange(weight, from, to);
        if (cut.length > 0) { cut[0] = 0; }
        return new Encoded(Arrays.copyOfRange(ids, from, to), cut);
    }
}
