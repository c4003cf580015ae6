package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.tensor.kernel.LogitRows.Weights;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.text.tokenizer.TokenSet;

/**
 * The tokens that can still be chosen, in the order of their ids. Each filter removes some of them. To find its
 * threshold without sorting the vocabulary, a filter counts tokens and sums probabilities in buckets of similar size.
 * It sorts only the bucket that contains the threshold.
 */
final class Candidates {
    /** A bucket contains the sign, the exponent and four bits of the fraction; 1.0 is in bucket 2032. */
    private static final int BUCKET_SHIFT = 19;
    private static final int BUCKETS = 2048;

    private final int[] ids;
    private final float[] probabilities;
    private int count;

    /** All tokens of a row of probabilities, or of proportional weights up to 1. */
    Candidates(float[] row) { this(IntStream.range(0, row.length).toArray(), row.clone()); }

    /**
     * Some of the tokens.
     *
     * @param ids ascending; the arrays are not copied
     * @param probabilities of each token
     */
    Candidates(int[] ids, float[] probabilities) {
        this.ids = ids;
        this.probabilities = probabilities;
        this.count = ids.length;
    }

    /**
     * The tokens that can be among the k most probable, so that the filters read few; all tokens if k is 0. Each of the k
     * heaviest blocks has a token with at least the block's mean weight. The limit is half of that, for rounding.
     */
    static Candidates forTopK(Weights row, int k) {
        float[] weights = row.weights();
        if (k <= 0 || k > row.sums().length) { return new Candidates(weights); }
        double[] sums = row.sums().clone();
        Arrays.sort(sums);
        float least = (float) (sums[sums.length - k] / LogitRows.BLOCK / 2);
        IntStream.Builder kept = IntStream.builder();
        for (int block = 0; block < sums.length; block++) {
            if (row.sums()[block] < least) { continue; }
            int end = Math.min(weights.length, (block + 1) * LogitRows.BLOCK);
            for (int id = block * LogitRows.BLOCK; id < end; id++) { if (weights[id] >= least) { kept.add(id); } }
        }
        int[] ids = kept.build().toArray();
        float[] few = new float[ids.length];
        for (int i = 0; i < ids.length; i++) { few[i] = weights[ids[i]]; }
        return new Candidates(ids, few);
    }

    int count() { return count; }

    int id(int i) { return ids[i]; }

    /** The probabilities by candidate; ignore entries after {@link #count}. */
    float[] probabilities() { return probabilities; }

    /** Keeps the k most probable tokens, and all that have the same probability as the last of them. */
    void topK(int k) {
        if (k > 0 && k < count) { keep(largest(k, Double.POSITIVE_INFINITY).least(), Integer.MAX_VALUE); }
    }

    /**
     * Keeps the smallest set of most probable tokens with this share of the probability. If tokens are equally
     * probable, lower ids are preferred.
     */
    void topP(double share) {
        if (share < 1) {
            Boundary boundary = largest(Integer.MAX_VALUE, share * mass());
            keep(boundary.least(), boundary.ties());
        }
    }

    /** Keeps tokens with at least this fraction of the largest probability. */
    void minP(double fraction) {
        if (fraction > 0) {
            float best = 0;
            for (int i = 0; i < count; i++) { best = Math.max(best, probabilities[i]); }
            keep(Math.min(best, (float) (fraction * best)), Integer.MAX_VALUE);
        }
    }

    /** The ids with a probability above 0. */
    TokenSet possible() {
        return TokenSet.of(IntStream.range(0, count).filter(i -> probabilities[i] > 0).map(i -> ids[i]).toArray());
    }

    private double mass() {
        double mass = 0;
        for (int i = 0; i < count; i++) { mass += probabilities[i]; }
        return mass;
    }

    /** Keeps tokens above a probability, and a limited number of tokens with exactly this probability. */
    private void keep(float least, int ties) {
        int kept = 0;
        int tied = 0;
        for (int i = 0; i < count; i++) {
            float p = probabilities[i];
            if (p > least || (p == least && tied++ < ties)) {
                ids[kept] = ids[i];
                probabilities[kept++] = p;
            }
        }
        count = kept;
    }

    /**
     * The end of a prefix in descending order.
     *
     * @param least smallest probability in the prefix
     * @param ties number of tokens with exactly this probability in the prefix
     */
    private record Boundary(float least, int ties) {}

    /** The shortest prefix in descending order that has {@code most} tokens or reaches the given mass. */
    private Boundary largest(int most, double mass) {
        int[] members = new int[BUCKETS];
        double[] masses = new double[BUCKETS];
        for (int i = 0; i < count; i++) {
            int bucket = bucket(probabilities[i]);
            members[bucket]++;
            masses[bucket] += probabilities[i];
        }
        int bucket = BUCKETS - 1;
        int above = 0;
        double massAbove = 0;
        while (bucket > 0 && above + members[bucket] < most && massAbove + masses[bucket] < mass) {
            above += members[bucket];
            massAbove += masses[bucket--];
        }
        return within(sorted(bucket, members[bucket]), most - above, mass - massAbove);
    }

    private static Boundary within(float[] ascending, int most, double mass) {
        int inside = 0;
        double reached = 0;
        int i = ascending.length;
        while (i > 0 && inside < most && reached < mass) {
            reached += ascending[--i];
            inside++;
        }
        if (i == ascending.length) { return new Boundary(0, Integer.MAX_VALUE); }
        int last = i;
        while (last < ascending.length && ascending[last] == ascending[i]) { last++; }
        return new Boundary(ascending[i], last - i);
    }

    private float[] sorted(int bucket, int members) {
        float[] values = new float[members];
        for (int i = 0, n = 0; n < members; i++) {
            if (bucket(probabilities[i]) == bucket) { values[n++] = probabilities[i]; }
        }
        Arrays.sort(values);
        return values;
    }

    private static int bucket(float probability) { return Float.floatToRawIntBits(probability) >>> BUCKET_SHIFT; }
}
