package dev.hone.text.encode;

import module java.base;
import dev.hone.text.image.ImageTokens;

/**
 * Concatenated sequences of tokens. All batches have this form, so there is no padding and no mask.
 *
 * <p>A sequence can be a branch: it continues the first tokens of an earlier sequence, its parent. These tokens are
 * stored and computed once for both. The answers to a prompt form such a family. A parent can be a branch itself
 * ({@link PrefixTree}).
 *
 * @param ids [T] token ids of all sequences; for a branch, those after the shared tokens
 * @param starts [N+1] start of each sequence in {@code ids}; the last entry is T
 * @param weight [T] weight of each token in the loss; 0 for prompt tokens, image tokens and the first token of a sequence that is
 *         not a branch
 * @param parents [N] the parent of each branch, an earlier sequence that stores the last shared token; -1 for other
 *         sequences
 * @param shared [N] number of tokens that a branch shares with the complete sequence of its parent; 0 for other
 *         sequences
 */
public record Packed(int[] ids, int[] starts, float[] weight, int[] parents, int[] shared) {
    private static final int NONE = -1;

    public Packed {
        if (weight.length != ids.length || starts.length < 1 || starts[0] != 0
                || starts[starts.length - 1] != ids.length) {
            throw new IllegalArgumentException("inconsistent packed rows: " + ids.length + " ids, " + weight.length
                    + " weights, starts from " + starts[0] + " to " + starts[starts.length - 1]);
        }
        if (parents.length != starts.length - 1 || shared.length != parents.length) {
            throw new IllegalArgumentException(parents.length + " parents and " + shared.length
                    + " shared lengths: expected one for each of " + (starts.length - 1) + " sequences");
        }
        ImageTokens.clearWeights(ids, weight);
        for (int n = 0; n < parents.length; n++) { requireFamily(n, starts, parents, shared); }
    }

    /** Sequences without branches. */
    public Packed(int[] ids, int[] starts, float[] weight) {
        this(ids, starts, weight, nobody(starts), new int[Math.max(0, starts.length - 1)]);
    }

    private static int[] nobody(int[] starts) {
        int[] parents = new int[Math.max(0, starts.length - 1)];
        Arrays.fill(parents, NONE);
        return parents;
    }

    private static void requireFamily(int n, int[] starts, int[] parents, int[] shared) {
        int parent = parents[n];
        if (parent == NONE && shared[n] == 0) { return; }
        boolean known = parent >= 0 && parent < n && shared[n] > shared[parent];
        if (!known || shared[n] - shared[parent] > starts[parent + 1] - starts[parent] || starts[n + 1] <= starts[n]) {
            throw new IllegalArgumentException("sequence " + n + " has " + (starts[n + 1] - starts[n])
                    + " tokens and continues the first " + shared[n] + " of sequence " + parent
                    + ": expected at least one separate token, after a token that an earlier sequence stores");
        }
    }

    /** T, the number of stored tokens; shared tokens count once. */
    public int tokens() { return ids.length; }

    public int sequences() { return starts.length - 1; }

    /** Whether a sequence is a branch. */
    public boolean isBranch(int sequence) { return parents[sequence] != NONE; }

    /** Whether any sequence is a branch. */
    public boolean isBranched() { return IntStream.range(0, sequences()).anyMatch(this::isBranch); }

    /** The tokens of a complete sequence, including shared ones. */
    public int length(int sequence) { return shared[sequence] + starts[sequence + 1] - starts[sequence]; }

    /** The index in {@code ids} of the token before each token; -1 for the first one of a sequence. */
    public int[] predecessors() {
        int[] predecessors = new int[tokens()];
        for (int n = 0; n < sequences(); n++) {
            for (int i = starts[n]; i < starts[n + 1]; i++) { predecessors[i] = i - 1; }
            if (starts[n] < starts[n + 1]) {
                predecessors[starts[n]] = isBranch(n) ? index(parents[n], shared[n] - 1) : NONE;
            }
        }
        return predecessors;
    }

    /** The index in {@code ids} of the token at a position of a complete sequence. */
    public int index(int sequence, int position) {
        int holder = sequence;
        while (position < shared[holder]) { holder = parents[holder]; }
        return starts[holder] + position - shared[holder];
    }

    /** Whether a token is trained: it has a weight and a token before it. */
    private boolean isTrained(int token, int sequence) {
        return weight[token] != 0 && (token > starts[sequence] || isBranch(sequence));
    }

    /** Number of trained tokens in a sequence. */
    public int trained(int sequence) {
        return (int) IntStream.range(starts[sequence], starts[sequence + 1]).filter(i -> isTrained(i, sequence))
                .count();
    }

    /** Number of trained tokens. */
    public int trained() { return IntStream.range(0, sequences()).map(this::trained).sum(); }

    /** Splits the numbers of all trained tokens by sequence. */
    public List<float[]> split(float[] values) {
        List<float[]> parts = new ArrayList<>();
        int from = 0;
        for (int n = 0; n < sequences(); n++) { parts.add(Arrays.copyOfRange(values, from, from += trained(n))); }
        return parts;
    }

    /** A complete sequence. */
    public Encoded sequence(int sequence) {
        if (sequences() == 1) { return new Encoded(ids, weight); }
        int[] whole = new int[length(sequence)];
        float[] factors = new float[whole.length];
        int stored = starts[sequence + 1] - starts[sequence];
        for (int n = sequence; isBranch(n); n = parents[n]) {
            int from = shared[parents[n]];
            System.arraycopy(ids, starts[parents[n]], whole, from, shared[n] - from);
        }
        System.arraycopy(ids, starts[sequence], whole, shared[sequence], stored);
        System.arraycopy(weight, starts[sequence], factors, shared[sequence], stored);
        return new Encoded(whole, factors);
    }

    /** The same sequences without sharing. Shared tokens are trained only in the parent. */
    public Packed separate() {
        return isBranched() ? Packer.batch(IntStream.range(0, sequences()).mapToObj(this::sequence).toList()) : this;
    }
}
