package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;

/** Attention of packed sequences, created once for a pass through all layers ({@link Kernels#attention}). */
public interface Attention {
    /** Maximum number of attention weights that a layer keeps for backward; above it, backward computes them again. */
    long KEPT = 64L << 20;

    /**
     * Computes the attention of one layer.
     *
     * @param qkv [T, (H + 2·Hkv)·K], queries, keys and values before rotation
     * @return [T, H·K]; backward returns the gradient of qkv and, if there are learned keys and values, their gradients
     *     in float32
     */
    Kernels.Result attend(Tensor qkv, Call call);

    /** Returns the number of attention weights that one head computes for a sequence. */
    static long weights(int length) { return SequenceAttention.weights(length); }

    /**
     * The arguments of one layer.
     *
     * @param seed seed of the dropout
     * @param learned learned keys and values in front of every sequence that is not a branch
     * @param keeps whether backward will be called
     */
    record Call(int layer, long seed, Optional<KeysValues> learned, boolean keeps) {}

    /**
     * Defines which tokens attend to which. Sequences are independent, except that a branch continues another sequence,
     * its parent.
     *
     * @param dtype type of qkv
     * @param starts [N+1] the first row of each sequence, then T
     * @param parents [N] the sequence that a branch continues, which comes earlier and has the last shared row; -1 for
     *     all other sequences
     * @param shared [N] number of tokens that a branch continues, including those that its parent shares; 0 for all
     *     other sequences
     * @param learned number of learned keys in front of every sequence
     * @param causal whether a token attends only to itself and earlier tokens; otherwise it attends to its whole
     *     sequence
     * @param dropout dropout probability of attention weights; 0 outside training
     * @param rotation rotary embedding of every row
     * @param slots cache slots to fill with keys and values, for prompts that generation continues
     * @param later [T] in causal attention, the number of later tokens that each token attends to as well; empty = none
     */
    record Plan(AttentionShape shape, DType dtype, int[] starts, int[] parents, int[] shared, int learned,
            boolean causal, double dropout, Optional<Rotation> rotation, Optional<Slots> slots, int[] later) {
        public Plan(AttentionShape shape, DType dtype, int[] starts, int[] parents, int[] shared, int learned,
                boolean causal, double dropout, Optional<Rotation> rotation, Optional<Slots> slots) {
            this(shape, dtype, starts, parents, shared, learned, causal, dropout, rotation, slots, new int[0]);
        }

        /** Returns whether no token attends to a later one. */
        boolean isStrictlyCausal() { return causal && later.length == 0; }

        int sequences() { return parents.length; }

        int tokens() { return starts[sequences()]; }

        int length(int sequence) { return starts[sequence + 1] - starts[sequence]; }

        boolean isBranch(int sequence) { return parents[sequence] >= 0; }

        /** Returns the number of keys in front of a sequence's first token. */
        int ahead(int sequence) { return learned + shared[sequence]; }

        /**
         * Returns the indices of all keys that a sequence attends to. Learned keys have the first indices, the packed
         * rows follow.
         */
        IntStream keys(int sequence) {
            int[] keys = IntStream.range(0, ahead(sequence) + length(sequence)).toArray();
            int end = keys.length;
            for (int n = sequence; n >= 0; n = parents[n]) {
                for (int at = ahead(n); at < end; at++) { keys[at] = at + starts[n] - shared[n]; }
                end = ahead(n);
            }
            return IntStream.of(keys);
        }
    }

    /**
     * The cache slots that receive the keys and values of sequences.
     *
     * @param first slot of the first sequence; the others follow
     * @param count number of sequences to store; later sequences are padding
     */
    record Slots(KvCache cache, int first, int count) {}
}
