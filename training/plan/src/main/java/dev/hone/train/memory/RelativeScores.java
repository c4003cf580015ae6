package dev.hone.train.memory;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.backbone.TokenCost;
import dev.hone.model.family.RelativePositions;

/**
 * The memory of attention with learned relative positions, in elements. It builds whole matrices of scores on every
 * device. Backward computes them again, so only one layer has them at a time.
 *
 * @param distances rows of the table of distances, which each layer projects
 * @param biased whether each layer stores a bias for all pairs of positions
 */
record RelativeScores(int distances, boolean biased) {
    /** The softmax, the mask and the result of dropout, two gradients, and one more for padding. */
    private static final long MATRICES = 6;
    /** A distance's embedding, its norm, its dropout, and its query, key and value. */
    private static final long DISTANCE_ROWS = 6;

    static Optional<RelativeScores> of(HubConfig config, ModelSpec spec) {
        return spec.architecture() instanceof ModelSpec.Architecture.EncoderDecoder
                ? Optional.of(new RelativeScores(0, true))
                : RelativePositions.of(config).map(form -> new RelativeScores(
                        form instanceof RelativePositions.Disentangled ? form.rows() : 0, false));
    }

    /** What each layer stores for backward. It includes a copy of queries, keys and values. */
    long kept(TokenCost load, long tokens, long length) {
        return (3 * tokens + DISTANCE_ROWS * used(length)) * load.hidden()
                + (biased ? load.heads() * length * length : 0);
    }

    /** The matrices of the current layer. Queries and keys each have further scores for the distances. */
    long working(TokenCost load, long tokens, long length) {
        return load.heads() * tokens * (MATRICES * length + 2 * used(length));
    }

    private long used(long length) { return Math.min(distances, 2 * length); }
}
