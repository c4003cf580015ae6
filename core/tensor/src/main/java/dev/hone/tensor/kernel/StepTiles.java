package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.kernel.VectorStepAttention.Kept;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.natives.NativeKernels;

/** The two products of {@link VectorStepAttention} for the queries of one key head, for one thread. */
abstract class StepTiles {
    static final int TILE = KvCache.TILE;

    final Reader keys;
    final Reader values;
    final int size;
    final int group;
    final int room;

    private StepTiles(Kept kept, AttentionShape shape) {
        this.keys = new Reader(kept.keys(), kept.narrow());
        this.values = new Reader(kept.values(), kept.narrow());
        this.size = shape.size();
        this.group = shape.group();
        this.room = kept.room();
    }

    static StepTiles of(Kept kept, AttentionShape shape, boolean inC) {
        return inC ? new InC(kept, shape) : new InJava(kept, shape);
    }

    static boolean supports(DType dtype, AttentionShape shape) {
        if (!Lines.VECTORS) {
            return dtype == DType.FLOAT32 && NativeKernels.isLoaded() && shape.size() % NativeKernels.lanes() == 0;
        }
        return shape.size() % LANES == 0 && TILE % (4 * LANES) == 0;
    }

    /**
     * Multiplies queries [G, K] by the keys of a tile.
     *
     * @param start index of the tile's first number among all keys
     * @param tokens number of tokens in the tile; the scores of later ones are undefined
     * @param scores [G, room]
     * @param at the tile's first token
     */
    abstract void score(long start, int tokens, float[] queries, float[] scores, int at);

    /**
     * Adds the values of some tokens in one tile, weighted by their scores, to the results of the group.
     *
     * @param start index of the first token's values among all values
     * @param into index of the group's first result
     */
    abstract void mix(long start, int from, int end, float[] scores, float[] results, int into);

    /**
     * As {@link InJava}, with the same bits. The scores of a tile prefetch its values, and the values prefetch the keys of
     * the next head.
     */
    private static final class InC extends StepTiles {
        private final NativeKernels.Tiles kernels = new NativeKernels.Tiles(size, group, room, keys.narrow());
        private final int bytes = keys.narrow() ? Short.BYTES : Float.BYTES;

        InC(Kept kept, AttentionShape shape) { super(kept, shape); }

        @Override void score(long start, int tokens, float[] queries, float[] scores, int at) {
            Objects.checkFromIndexSize(at, TILE, room);
            kernels.score(address(keys, start, TILE), tokens, queries, scores, at, address(values, start, TILE));
        }

        @Override void mix(long start, int from, int end, float[] scores, float[] results, int into) {
            Objects.checkFromIndexSize(into, group * size, results.length);
            kernels.mix(address(values, start, end - from), end - from, scores, from, results, into,
                    keys.memory().address() + (start + (long) size * room) * bytes);
        }

        private long address(Reader cache, long start, int tokens) {
            return cache.memory().address()
                    + Objects.checkFromIndexSize(start * bytes, (long) tokens * size * bytes,
                            cache.memory().byteSize());
        }
    }

    /** Copies each tile to an array of float32 numbers. */
    private static final class InJava extends StepTiles {
        private final float[] tile = new float[TILE * size];

        InJava(Kept kept, AttentionShape shape) { super(kept, shape); }

        @Override void score(long start, int tokens, float[] queries, float[] scores, int at) {
            keys.row(start, tile, tile.length);
            for (int query = 0; query < group; query++) {
                for (int c = 0; c < TILE; c += 4 * LANES) {
                    score(queries, query * size, c, scores, query * room + at + c);
                }
            }
        }

        private void score(float[] queries, int query, int column, float[] scores, int to) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            for (int i = 0; i < size; i++) {
                FloatVector q = FloatVector.broadcast(FLOATS, queries[query + i]);
                int at = i * TILE + column;
                a = q.fma(FloatVector.fromArray(FLOATS, tile, at), a);
                b = q.fma(FloatVector.fromArray(FLOATS, tile, at + LANES), b);
                c = q.fma(FloatVector.fromArray(FLOATS, tile, at + 2 * LANES), c);
                d = q.fma(FloatVector.fromArray(FLOATS, tile, at + 3 * LANES), d);
            }
            a.intoArray(scores, to);
            b.intoArray(scores, to + LANES);
            c.intoArray(scores, to + 2 * LANES);
            d.intoArray(scores, to + 3 * LANES);
        }

        @Override void mix(long start, int from, int end, float[] scores, float[] results, int into) {
            int count = end - from;
            values.row(start, tile, count * size);
            for (int query = 0; query < group; query++) {
                for (int c = 0; c < size; c += LANES) {
                    mix(c, count, scores, query * room + from, results, into + query * size + c);
                }
            }
        }

        private void mix(int column, int count, float[] scores, int from, float[] results, int to) {
            FloatVector a = FloatVector.fromArray(FLOATS, results, to);
            FloatVector b = FloatVector.zero(FLOATS);
            FloatVector c = b;
            FloatVector d = b;
            int t = 0;
            for (; t + 3 < count; t += 4) {
                int at = t * size + column;
                a = FloatVector.broadcast(FLOATS, scores[from + t]).fma(FloatVector.fromArray(FLOATS, tile, at), a);
                b = FloatVector.broadcast(FLOATS, scores[from + t + 1])
                        .fma(FloatVector.fromArray(FLOATS, tile, at + size), b);
                c = FloatVector.broadcast(FLOATS, scores[from + t + 2])
                        .fma(FloatVector.fromArray(FLOATS, tile, at + 2 * size), c);
                d = FloatVector.broadcast(FLOATS, scores[from + t + 3])
                        .fma(FloatVector.fromArray(FLOATS, tile, at + 3 * size), d);
            }
            for (; t < count; t++) {
                a = FloatVector.broadcast(FLOATS, scores[from + t])
                        .fma(FloatVector.fromArray(FLOATS, tile, t * size + column), a);
            }
            a.add(b).add(c.add(d)).intoArray(results, to);
        }
    }
}
