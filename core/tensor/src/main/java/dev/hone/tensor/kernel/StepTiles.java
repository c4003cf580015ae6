package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.kernel.VectorStepAttention.Kept;
import dev.hone.tensor.natives.NativeKernels;

/**
 * The two products of {@link VectorStepAttention} for the queries of one key head. The scores of a tile prefetch its
 * values, and the values prefetch the keys of the next head.
 */
record StepTiles(Kept kept, NativeKernels.Tiles kernels) {
    StepTiles(Kept kept, AttentionShape shape) {
        this(kept, new NativeKernels.Tiles(shape.size(), shape.group(), kept.room(), kept.narrow()));
    }

    static boolean supports(AttentionShape shape) {
        return NativeKernels.isLoaded() && shape.size() % NativeKernels.lanes() == 0 && shape.scores().linear();
    }

    /**
     * Multiplies queries [G, K] by the keys of a tile.
     *
     * @param start index of the tile's first number among all keys
     * @param tokens number of tokens in the tile; the scores of later ones are undefined
     * @param scores [G, room]
     * @param at the tile's first token
     */
    void score(long start, int tokens, float[] queries, float[] scores, int at) {
        Objects.checkFromIndexSize(at, KvCache.TILE, kept.room());
        kernels.score(address(kept.keys(), start, KvCache.TILE), tokens, queries, scores, at,
                address(kept.values(), start, KvCache.TILE));
    }

    /**
     * Adds the values of some tokens in one tile, weighted by their scores, to the results of the group.
     *
     * @param start index of the first token's values among all values
     * @param into index of the group's first result
     */
    void mix(long start, int from, int end, float[] scores, float[] results, int into) {
        Objects.checkFromIndexSize(into, kernels.group() * kernels.size(), results.length);
        kernels.mix(address(kept.values(), start, end - from), end - from, scores, from, results, into,
                kept.keys().address() + bytes(start + kernels.size() * kept.room()));
    }

    private long address(MemorySegment cache, long start, int tokens) {
        return cache.address()
                + Objects.checkFromIndexSize(bytes(start), bytes(tokens * kernels.size()), cache.byteSize());
    }

    private long bytes(long numbers) { return numbers * (kept.narrow() ? Short.BYTES : Float.BYTES); }
}
