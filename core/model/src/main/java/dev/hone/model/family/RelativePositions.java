package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;

/** A table by which attention scores depend on the distance of two tokens. All layers share it. */
public sealed interface RelativePositions {
    /** The relative positions of an encoder; empty for other models, and for encoders without any. */
    static Optional<RelativePositions> of(HubConfig config) { return EncoderFamilies.relativePositions(config); }

    /** The name of the tensor. */
    String table();

    int rows();

    /** The row for the position of a query minus that of a key. */
    int row(int distance);

    /**
     * A bucket of T5 (arXiv 1910.10683, section 2.1). Each short distance has its own; longer distances share
     * increasingly wide ones.
     *
     * @param distance the query's position minus the key's; negative if the key comes later
     * @param farthest distance from which on all tokens share one bucket
     */
    static int bucket(int distance, boolean bidirectional, int buckets, int farthest) {
        int count = bidirectional ? buckets / 2 : buckets;
        int first = bidirectional && distance < 0 ? count : 0;
        int far = bidirectional ? Math.abs(distance) : Math.max(0, distance);
        int exact = count / 2;
        if (far < exact) { return first + far; }
        double ratio = (float) Math.log((float) far / exact) / Math.log((double) farthest / exact);
        return first + Math.min(count - 1, exact + (int) ((float) ratio * (count - exact)));
    }

    /** A bias for each bucket and head, [rows, H] (MPNet, arXiv 2004.09297). */
    record Bias(String table, int rows, int farthest) implements RelativePositions {
        @Override public int row(int distance) { return bucket(distance, true, rows, farthest); }
    }

    /**
     * An embedding of each distance, [rows, D], which each layer projects to a query and a key (DeBERTa, arXiv
     * 2006.03654, section 3.1).
     *
     * @param norm the name of the embeddings' layer norm
     * @param buckets for each direction, of which the outer half grows logarithmically; 0 = one row for each distance
     * @param toPosition whether the query of a token meets the key of the distance
     * @param fromPosition whether the query of the distance meets the key of a token
     * @param sharesProjections whether distances use the projections of the tokens
     */
    record Disentangled(String table, Optional<String> norm, int buckets, int farthest, boolean toPosition,
            boolean fromPosition, boolean sharesProjections) implements RelativePositions {
        @Override public int rows() { return 2 * (buckets > 0 ? buckets : farthest); }

        @Override public int row(int distance) {
            int exact = buckets / 2;
            int far = Math.abs(distance);
            if (buckets > 0 && far > exact) { // in float32, which decides at the borders of the buckets
                float share = (float) Math.log((float) far / exact) / (float) Math.log((farthest - 1f) / exact);
                far = exact + (int) Math.ceil(share * (exact - 1));
            }
            return Math.clamp((long) Integer.signum(distance) * far + rows() / 2, 0, rows() - 1);
        }

        /** The names of a layer's separate projections for distances: of queries, then of keys. */
        public List<String> projections() {
            List<String> names = new ArrayList<>();
            if (fromPosition && !sharesProjections) { names.add("attention.self.pos_query_proj"); }
            if (toPosition && !sharesProjections) { names.add("attention.self.pos_key_proj"); }
            return names;
        }
    }
}
