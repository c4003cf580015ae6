package dev.hone.text.tokenizer;

import module java.base;

/**
 * A subset of a vocabulary's tokens. Sets with the same tokens are equal. A set needs 4 bytes per token, or one bit for
 * each id up to the largest one if that is less, because samplers store a set for every generated token.
 */
public final class TokenSet {
    /** Every token. */
    public static final TokenSet ALL = new TokenSet(new int[0], new long[0], 0, true);

    private final int[] ids;
    private final long[] bits;
    private final int count;
    private final boolean all;

    /** Ascending ids, or bits. */
    private TokenSet(int[] ids, long[] bits, int count, boolean all) {
        this.ids = ids;
        this.bits = bits;
        this.count = count;
        this.all = all;
    }

    /** These tokens, in any order. */
    public static TokenSet of(int... ids) { return ascending(Arrays.stream(ids).sorted().distinct().toArray()); }

    public static TokenSet of(BitSet ids) { return ascending(ids.stream().toArray()); }

    private static TokenSet ascending(int[] ids) {
        boolean many = ids.length > 0 && (long) ids.length * Integer.SIZE > (long) ids[ids.length - 1] + Long.SIZE;
        if (!many) { return new TokenSet(ids, new long[0], ids.length, false); }
        BitSet set = new BitSet(ids[ids.length - 1] + 1);
        Arrays.stream(ids).forEach(set::set);
        return new TokenSet(new int[0], set.toLongArray(), ids.length, false);
    }

    public boolean isAll() { return all; }

    public boolean contains(int id) {
        if (bits.length == 0) { return all || Arrays.binarySearch(ids, id) >= 0; }
        return id >= 0 && id / Long.SIZE < bits.length && (bits[id / Long.SIZE] >>> id & 1) != 0;
    }

    /** The ids in ascending order; not available for {@link #ALL}, see {@link #isAll}. */
    public int[] ids() {
        if (all) { throw new IllegalStateException("TokenSet.ALL has no ids(): check isAll() first"); }
        return bits.length == 0 ? ids.clone() : BitSet.valueOf(bits).stream().toArray();
    }

    /** Sets the elements of its tokens to true; for {@link #ALL} all elements. */
    public void mark(boolean[] tokens) {
        if (all) {
            Arrays.fill(tokens, true);
            return;
        }
        for (int id : ids) { tokens[id] = true; }
        for (int word = 0; word < bits.length; word++) {
            for (long left = bits[word]; left != 0; left &= left - 1) {
                tokens[word * Long.SIZE + Long.numberOfTrailingZeros(left)] = true;
            }
        }
    }

    /** Number of tokens, with the size of the vocabulary for {@link #ALL}. */
    public int size(int vocabulary) { return all ? vocabulary : count; }

    @Override public boolean equals(Object other) {
        return other instanceof TokenSet set && all == set.all && Arrays.equals(ids, set.ids)
                && Arrays.equals(bits, set.bits);
    }

    @Override
    public int hashCode() { return 31 * (31 * Boolean.hashCode(all) + Arrays.hashCode(ids)) + Arrays.hashCode(bits); }

    @Override public String toString() { return all ? "all" : Arrays.toString(ids()); }
}
