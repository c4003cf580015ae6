package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * The attention hyperparameters of a model.
 *
 * @param heads H, number of query heads
 * @param keyHeads Hkv, number of key and value heads; H / Hkv query heads share one
 * @param size K, size of a head
 * @param windows per layer, the number of tokens that a token attends to, itself included; 0 = all
 * @param interleaved whether a row has the queries, the key and the value of one key head after another; otherwise it
 *     has all queries, all keys and all values
 */
public record AttentionShape(int heads, int keyHeads, int size, List<Integer> windows, boolean interleaved,
        Scores scores) {
    /**
     * Converts the products of queries and keys to scores.
     *
     * @param factor factor of the products
     * @param cap c of the soft cap c·tanh(score / c) (arXiv 2408.00118); 0 = no cap
     * @param slopes [H] amount that each head subtracts per token of distance (ALiBi, arXiv 2108.12409); empty = no
     *     ALiBi
     * @param sinks whether each head has one more score in its softmax, which belongs to no value. A row then ends with
     *     these H scores, after its values
     */
    public record Scores(double factor, double cap, List<Double> slopes, boolean sinks) {
        public Scores { slopes = List.copyOf(slopes); }

        /** Returns scores with the factor 1/√K, without cap and slopes. */
        public static Scores of(int size) { return new Scores(1 / Math.sqrt(size), 0, List.of(), false); }

        /** Returns whether scores are only a multiple of the products. */
        boolean linear() { return cap == 0 && slopes.isEmpty() && !sinks; }

        /** Returns whether libtorch's attention with a mask can compute these scores. */
        public boolean fuses() { return cap == 0 && !sinks; }

        Tensor capped(Tensor scores) { return cap == 0 ? scores : scores.mul(1 / cap).tanh().mul(cap); }
    }

    public AttentionShape(int heads, int keyHeads, int size, List<Integer> windows) {
        this(heads, keyHeads, size, windows, false, Scores.of(size));
    }

    /**
     * The columns of some heads in a row.
     *
     * @param first the first column
     * @param runs number of runs, each of {@code width} adjacent columns
     * @param step distance between the first columns of neighbouring runs
     */
    record Columns(int first, int runs, int width, int step) {
        int count() { return runs * width; }
    }

    Columns queries() { return columns(0, group()); }

    Columns keys() { return columns(group(), 1); }

    Columns values() { return columns(group() + 1, 1); }

    /** Returns the columns of the attention output, [T, H·K]. */
    Columns attended() { return new Columns(0, 1, heads * size, heads * size); }

    private Columns columns(int before, int heads) {
        int unit = interleaved ? size : keyHeads * size;
        return new Columns(before * unit, interleaved ? keyHeads : 1, heads * unit, (group() + 2) * unit);
    }

    /** Returns the number of query heads that share a key head. */
    public int group() { return heads / keyHeads; }

    /** Returns the shape of some key heads and their query heads. */
    public AttentionShape heads(int firstKeyHead, int keyHeadCount) {
        List<Double> slopes = scores.slopes().isEmpty()
                ? List.of()
                : scores.slopes().subList(firstKeyHead * group(), (firstKeyHead + keyHeadCount) * group());
        return new AttentionShape(keyHeadCount * group(), keyHeadCount, size, windows, interleaved,
                new Scores(scores.factor(), scores.cap(), slopes, scores.sinks()));
    }

    /** Returns the number of columns in a row of queries, keys and values. */
    int width() { return (heads + 2 * keyHeads) * size; }

    /** Returns the factor of the products of queries and keys. */
    double scale() { return scores.factor(); }
}
