package dev.hone.tensor.kernel;

import static dev.hone.tensor.kernel.Vectors.FLOATS;
import static dev.hone.tensor.kernel.Vectors.INTS;
import static dev.hone.tensor.kernel.Vectors.LANES;

import module java.base;
import module jdk.incubator.vector;
import dev.hone.tensor.DType;
import dev.hone.tensor.kernel.VectorStepAttention.Kept;
import dev.hone.tensor.natives.NativeKernels;

/**
 * The two products of {@link VectorStepAttention} for the queries of one key head, for one memory type and one thread.
 * The order of scores and results depends on the memory type; {@link #place} and {@link #write} convert it.
 */
abstract class StepTiles {
    static final int TILE = KvCache.TILE;
    private static final int UPPER = 0xffff0000;

    final MemorySegment keys;
    final MemorySegment values;
    final MemorySegment out;
    final int size;
    final int group;
    final int room;

    private StepTiles(Kept kept, AttentionShape shape, MemorySegment out) {
        this.keys = kept.keys();
        this.values = kept.values();
        this.out = out;
        this.size = shape.size();
        this.group = shape.group();
        this.room = kept.room();
    }

    static StepTiles of(Kept kept, AttentionShape shape, MemorySegment out, boolean inC) {
        if (kept.narrow()) { return new Narrow(kept, shape, out); }
        return inC ? new InC(kept, shape, out) : new Wide(kept, shape, out);
    }

    static boolean supports(DType dtype, AttentionShape shape) {
        if (!Lines.VECTORS) {
            return dtype == DType.FLOAT32 && NativeKernels.isLoaded() && shape.size() % NativeKernels.lanes() == 0;
        }
        return shape.size() % (dtype == DType.BFLOAT16 ? 2 * LANES : LANES) == 0 && TILE % (4 * LANES) == 0;
    }

    /** Returns the index of a token's score among the scores of a query. */
    int place(int token) { return token; }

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

    /** Writes the results of all heads of a row, [H, K]. */
    void write(int row, float[] results) {
        MemorySegment.copy(results, 0, out, ValueLayout.JAVA_FLOAT_UNALIGNED, (long) row * results.length * Float.BYTES,
                results.length);
    }

    /**
     * As {@link Wide}, with the same bits. The scores of a tile prefetch its values, and the values prefetch the keys of
     * the next head.
     */
    private static final class InC extends StepTiles {
        private final NativeKernels.Tiles kernels = new NativeKernels.Tiles(size, group, room);

        InC(Kept kept, AttentionShape shape, MemorySegment out) { super(kept, shape, out); }

        @Override void score(long start, int tokens, float[] queries, float[] scores, int at) {
            Objects.checkFromIndexSize(at, TILE, room);
            kernels.score(address(keys, start, TILE), tokens, queries, scores, at, address(values, start, TILE));
        }

        @Override void mix(long start, int from, int end, float[] scores, float[] results, int into) {
            Objects.checkFromIndexSize(into, group * size, results.length);
            kernels.mix(address(values, start, end - from), end - from, scores, from, results, into,
                    keys.address() + (start + (long) size * room) * Float.BYTES);
        }

        private long address(MemorySegment memory, long start, int tokens) {
            return memory.address() + Objects.checkFromIndexSize(start * Float.BYTES,
                    (long) tokens * size * Float.BYTES, memory.byteSize());
        }
    }

    /** Reads float32 memory and keeps its order. */
    private static final class Wide extends StepTiles {
        private final float[] tile = new float[TILE * size];

        Wide(Kept kept, AttentionShape shape, MemorySegment out) { super(kept, shape, out); }

        @Override void score(long start, int tokens, float[] queries, float[] scores, int at) {
            MemorySegment.copy(keys, ValueLayout.JAVA_FLOAT_UNALIGNED, start * Float.BYTES, tile, 0, tile.length);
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
            MemorySegment.copy(values, ValueLayout.JAVA_FLOAT_UNALIGNED, start * Float.BYTES, tile, 0, count * size);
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

    /**
     * Reads bfloat16 memory as ints of two numbers each. An int shifted left by 16 bits is the float32 of the number at
     * the even index. An int with its lower half cleared is the float32 of the number at the odd index. No number is
     * widened separately. In scores and results, each run of two vectors has the numbers at even indices first, then
     * the numbers at odd indices.
     */
    private static final class Narrow extends StepTiles {
        private static final int PAIR = 2 * LANES;
        /** Number of ints for one dimension of the keys in a tile. */
        private static final int HALF_TILE = TILE / 2;
        private final int[] tile = new int[size * HALF_TILE];
        private final int[] packed;

        Narrow(Kept kept, AttentionShape shape, MemorySegment out) {
            super(kept, shape, out);
            this.packed = new int[shape.heads() * size / 2];
        }

        @Override int place(int token) { return placeOf(token); }

        private static int placeOf(int token) {
            int within = token & (PAIR - 1);
            return token - within + (within & 1) * LANES + (within >> 1);
        }

        @Override void score(long start, int tokens, float[] queries, float[] scores, int at) {
            MemorySegment.copy(keys, ValueLayout.JAVA_INT_UNALIGNED, start * Short.BYTES, tile, 0, tile.length);
            int query = 0;
            for (; query + 1 < group; query += 2) {
                for (int c = 0; c < HALF_TILE; c += PAIR) {
                    scoreTwo(queries, query * size, c, scores, query * room + at + 2 * c);
                }
            }
            for (; query < group; query++) {
                for (int c = 0; c < HALF_TILE; c += PAIR) {
                    scoreOne(queries, query * size, c, scores, query * room + at + 2 * c);
                }
            }
        }

        private static FloatVector even(IntVector pairs) {
            return pairs.lanewise(VectorOperators.LSHL, 16).reinterpretAsFloats();
        }

        private static FloatVector odd(IntVector pairs) { return pairs.and(UPPER).reinterpretAsFloats(); }

        private void scoreOne(float[] queries, int query, int column, float[] scores, int to) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            for (int i = 0; i < size; i++) {
                IntVector left = IntVector.fromArray(INTS, tile, i * HALF_TILE + column);
                IntVector right = IntVector.fromArray(INTS, tile, i * HALF_TILE + column + LANES);
                FloatVector q = FloatVector.broadcast(FLOATS, queries[query + i]);
                a = q.fma(even(left), a);
                b = q.fma(odd(left), b);
                c = q.fma(even(right), c);
                d = q.fma(odd(right), d);
            }
            a.intoArray(scores, to);
            b.intoArray(scores, to + LANES);
            c.intoArray(scores, to + 2 * LANES);
            d.intoArray(scores, to + 3 * LANES);
        }

        private void scoreTwo(float[] queries, int query, int column, float[] scores, int to) {
            FloatVector a = FloatVector.zero(FLOATS);
            FloatVector b = a;
            FloatVector c = a;
            FloatVector d = a;
            FloatVector e = a;
            FloatVector f = a;
            FloatVector g = a;
            FloatVector h = a;
            for (int i = 0; i < size; i++) {
                IntVector left = IntVector.fromArray(INTS, tile, i * HALF_TILE + column);
                IntVector right = IntVector.fromArray(INTS, tile, i * HALF_TILE + column + LANES);
                FloatVector q = FloatVector.broadcast(FLOATS, queries[query + i]);
                FloatVector r = FloatVector.broadcast(FLOATS, queries[query + size + i]);
                FloatVector first = even(left);
                FloatVector second = odd(left);
                FloatVector third = even(right);
                FloatVector fourth = odd(right);
                a = q.fma(first, a);
                b = q.fma(second, b);
                c = q.fma(third, c);
                d = q.fma(fourth, d);
                e = r.fma(first, e);
                f = r.fma(second, f);
                g = r.fma(third, g);
                h = r.fma(fourth, h);
            }
            a.intoArray(scores, to);
            b.intoArray(scores, to + LANES);
            c.intoArray(scores, to + 2 * LANES);
            d.intoArray(scores, to + 3 * LANES);
            e.intoArray(scores, room + to);
            f.intoArray(scores, room + to + LANES);
            g.intoArray(scores, room + to + 2 * LANES);
            h.intoArray(scores, room + to + 3 * LANES);
        }

        @Override void mix(long start, int from, int end, float[] scores, float[] results, int into) {
            MemorySegment.copy(values, ValueLayout.JAVA_INT_UNALIGNED, start * Short.BYTES, tile, 0,
                    (end - from) * size / 2);
            int query = 0;
            for (; query + 1 < group; query += 2) {
                for (int c = 0; c < size / 2; c += LANES) {
                    mixTwo(from, end, c, scores, query * room, results, into + query * size + 2 * c);
                }
            }
            for (; query < group; query++) {
                for (int c = 0; c < size / 2; c += LANES) {
                    mixOne(from, end, c, scores, query * room, results, into + query * size + 2 * c);
                }
            }
        }

        private void mixOne(int from, int end, int column, float[] scores, int line, float[] results, int to) {
            FloatVector a = FloatVector.fromArray(FLOATS, results, to);
            FloatVector b = FloatVector.fromArray(FLOATS, results, to + LANES);
            for (int t = from; t < end; t++) {
                IntVector pairs = IntVector.fromArray(INTS, tile, (t - from) * size / 2 + column);
                FloatVector p = FloatVector.broadcast(FLOATS, scores[line + placeOf(t)]);
                a = p.fma(even(pairs), a);
                b = p.fma(odd(pairs), b);
            }
            a.intoArray(results, to);
            b.intoArray(results, to + LANES);
        }

        private void mixTwo(int from, int end, int column, float[] scores, int line, float[] results, int to) {
            FloatVector a = FloatVector.fromArray(FLOATS, results, to);
            FloatVector b = FloatVector.fromArray(FLOATS, results, to + LANES);
            FloatVector c = FloatVector.fromArray(FLOATS, results, size + to);
            FloatVector d = FloatVector.fromArray(FLOATS, results, size + to + LANES);
            for (int t = from; t < end; t++) {
                IntVector pairs = IntVector.fromArray(INTS, tile, (t - from) * size / 2 + column);
                int place = line + placeOf(t);
                FloatVector p = FloatVector.broadcast(FLOATS, scores[place]);
                FloatVector q = FloatVector.broadcast(FLOATS, scores[room + place]);
                FloatVector first = even(pairs);
                FloatVector second = odd(pairs);
                a = p.fma(first, a);
                b = p.fma(second, b);
                c = q.fma(first, c);
                d = q.fma(second, d);
            }
            a.intoArray(results, to);
            b.intoArray(results, to + LANES);
            c.intoArray(results, size + to);
            d.intoArray(results, size + to + LANES);
        }

        @Override void write(int row, float[] results) {
            for (int i = 0; i < packed.length; i += LANES) {
                IntVector low = Vectors.rounded(FloatVector.fromArray(FLOATS, results, 2 * i));
                IntVector high = Vectors.rounded(FloatVector.fromArray(FLOATS, results, 2 * i + LANES));
                high.and(UPPER).or(low.lanewise(VectorOperators.LSHR, 16)).intoArray(packed, i);
            }
            MemorySegment.copy(packed, 0, out, ValueLayout.JAVA_INT_UNALIGNED,
                    (long) row * packed.length * Integer.BYTES, packed.length);
        }
    }
}
