package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.DecodeCache.Origin;
import dev.hone.tensor.kernel.Vectors.Reader;
import dev.hone.tensor.kernel.Vectors.Writer;

/**
 * {@link DecodeAttention} that reads each row only up to its length, so that the result of a row does not depend on
 * other rows. Keys are stored in tiles by dimension and values by token, so that both products read contiguous memory.
 * Each thread computes some rows and reads their keys and values once for all queries of a group. The threads share
 * few rows by their key heads.
 */
final class VectorStepAttention {
    private static final int TILE = KvCache.TILE;
    /** Tasks per thread; several, because rows differ in length. */
    private static final int PARTS = 4;

    private final Kept kept;
    private final AttentionShape shape;
    private final int room;
    private final Writer newKeys;
    private final Writer newValues;
    private final Writer out;

    private final VectorHeads.Turning turning;
    private final float[] values;
    private final float[] turned;
    private final float[] result;

    private VectorStepAttention(Kept kept, AttentionShape shape, VectorHeads.Turning turning, Writer out) {
        this.kept = kept;
        this.shape = shape;
        this.room = kept.room();
        this.newKeys = new Writer(kept.keys(), kept.narrow());
        this.newValues = new Writer(kept.values(), kept.narrow());
        this.out = out;

        this.turning = turning;
        this.values = new float[shape.keyHeads() * shape.size()];
        this.turned = new float[(shape.heads() + shape.keyHeads()) * shape.size()];
        this.result = new float[shape.heads() * shape.size()];
    }

    /**
     * The cached keys and values with the lengths of their rows.
     *
     * @param keys [slots, Hkv, room / TILE, K, TILE]
     * @param values [slots, Hkv, room, K]
     * @param narrow whether both are in bfloat16, otherwise in float32
     * @param first the slot from which the rows count their slots
     * @param window number of tokens that a row attends to, itself included; 0 = all
     */
    record Kept(MemorySegment keys, MemorySegment values, boolean narrow, int room, int first, StepRows rows,
            int window) {
        int length(int row) { return rows.lengths()[row]; }

        int begin(int row) { return window == 0 ? 0 : Math.max(0, length(row) - window); }
    }

    /**
     * The live rows in a part of a decode step. Samples of one prompt have copies of its keys and values. They all read the
     * copy in one slot, their leader, so the prompt comes from memory once and then from the processor's cache.
     *
     * @param lengths number of tokens in each row, including the new one
     * @param slots the slots that get the new token of each row; the row reads the first of them
     * @param leaders the leader of each row, which can be its own slot
     * @param shared number of tokens that each row has in common with its leader
     * @param order all rows, those with the same leader next to each other
     */
    record StepRows(int[] lengths, int[][] slots, int[] leaders, int[] shared, int[] order) {
        /** One row for each slot. */
        static StepRows of(DecodeCache cache, int first, int count) {
            int[] lengths = cache.lengths(first, count);
            return of(lengths, IntStream.range(0, lengths.length).mapToObj(row -> new int[]{row}).toArray(int[][]::new),
                    cache.origins(first, count));
        }

        /** One row for each token of the extensions, which the cache already counts. */
        static StepRows of(DecodeCache cache, List<Extension> extensions) {
            IntStream.Builder lengths = IntStream.builder();
            List<int[]> slots = new ArrayList<>();
            for (Extension extension : extensions) {
                int end = cache.batchLength(extension.slots().getFirst());
                IntStream.rangeClosed(end - extension.tokens() + 1, end).forEach(lengths);
                slots.addAll(Collections.nCopies(extension.tokens(),
                        extension.slots().stream().mapToInt(slot -> slot).toArray()));
            }
            return of(lengths.build().toArray(), slots.toArray(int[][]::new), cache.origins(0, cache.live()));
        }

        private static StepRows of(int[] lengths, int[][] slots, List<Origin> origins) {
            Map<Object, Integer> firsts = new HashMap<>();
            int[] leaders = new int[lengths.length];
            int[] shared = new int[lengths.length];
            for (int row = 0; row < lengths.length; row++) {
                int slot = slots[row][0];
                leaders[row] = firsts.computeIfAbsent(origins.get(slot).source(), _ -> slot);
                shared[row] = Math.min(origins.get(slot).tokens(), origins.get(leaders[row]).tokens());
            }
            return new StepRows(lengths, slots, leaders, shared, IntStream.range(0, lengths.length).boxed()
                    .sorted(Comparator.comparingInt(row -> leaders[row])).mapToInt(row -> row).toArray());
        }

        /** The first row of each sequence. */
        int[] starts() {
            return IntStream.range(0, slots.length).filter(row -> row == 0 || slots[row][0] != slots[row - 1][0])
                    .toArray();
        }

        /** The slot from which a row reads the tokens before {@code end}. */
        int holder(int row, int end) { return end <= shared[row] ? leaders[row] : slots[row][0]; }
    }

    /** Rows after the last live slot get zeros. */
    static Tensor apply(Tensor qkv, Kept kept, AttentionShape shape, Optional<Rotation> turn) {
        int rows = Math.toIntExact(qkv.size(0));
        if (rows == 1) { return extend(qkv, kept, shape, turn); }
        Tensor out = Tensors.empty(qkv.dtype(), qkv.device(), rows, (long) shape.heads() * shape.size());
        int threads = ParallelFor.threads();
        int parts = threads == 1 ? 1 : Math.min(rows, PARTS * threads);
        int[] order = kept.rows().order();
        Reader in = Reader.of(qkv);
        Supplier<VectorStepAttention> attentions = attentions(kept, shape, turn, out);
        ParallelFor.forRows(rows, parts, part -> {
            Group group = attentions.get().new Group();
            for (int i = part * rows / parts; i < (part + 1) * rows / parts; i++) {
                group.compute(i < order.length ? order[i] : i, in);
            }
        });
        return out;
    }

    /** As {@link #apply}, for rows that can follow each other in a slot. Threads share few sequences by their heads. */
    static Tensor extend(Tensor qkv, Kept kept, AttentionShape shape, Optional<Rotation> turn) {
        int count = Math.toIntExact(qkv.size(0));
        Tensor out = Tensors.empty(qkv.dtype(), qkv.device(), count, (long) shape.heads() * shape.size());
        Reader in = Reader.of(qkv);
        Supplier<VectorStepAttention> attentions = attentions(kept, shape, turn, out);
        int[] starts = kept.rows().starts();
        if (starts.length > ParallelFor.threads()) {
            ParallelFor.forRows(count, starts.length, sequence -> {
                Group group = attentions.get().new Group();
                int end = sequence + 1 < starts.length ? starts[sequence + 1] : count;
                for (int row = starts[sequence]; row < end; row++) { group.compute(row, in); }
            });
            return out;
        }
        VectorStepAttention[] rows = new VectorStepAttention[count];
        int live = 0;
        for (int row = 0; row < count; row++) {
            rows[row] = attentions.get();
            live += rows[row].read(row, in) ? 1 : 0;
        }
        int tokens = live;
        ParallelFor.forRows(count, tokens * shape.keyHeads(),
                task -> rows[task % tokens].new Group().attend(task % tokens, task / tokens));
        for (int row = 0; row < count; row++) { rows[row].write(row); }
        return out;
    }

    private static Supplier<VectorStepAttention> attentions(Kept kept, AttentionShape shape, Optional<Rotation> turn,
            Tensor out) {
        Writer writer = Writer.of(out);
        VectorHeads.Turning turning = new VectorHeads.Turning(shape.size(), turn, 1, 1);
        return () -> new VectorStepAttention(kept, shape, turning.copy(), writer);
    }

    /**
     * Rotates the heads of a row, and appends its keys and values to its slots.
     *
     * @return false for an idle row
     */
    private boolean read(int row, Reader in) {
        Arrays.fill(result, 0);
        if (row >= kept.rows().lengths().length) { return false; }
        long start = (long) row * shape.width();
        VectorHeads.read(in, start, shape.queries(), turned, 0);
        VectorHeads.read(in, start, shape.keys(), turned, result.length);
        VectorHeads.read(in, start, shape.values(), values, 0);
        turning.apply(row, turned, turned);
        for (int slot : kept.rows().slots()[row]) {
            for (int head = 0; head < shape.keyHeads(); head++) { append(slot, head, kept.length(row) - 1); }
        }
        return true;
    }

    private void write(int row) { out.row((long) row * result.length, result, result.length); }

    private long start(int slot, int head) {
        return ((long) (kept.first() + slot) * shape.keyHeads() + head) * shape.size() * room;
    }

    private void append(int slot, int head, int position) {
        int size = shape.size();
        long tile = start(slot, head) + (long) (position / TILE) * size * TILE + position % TILE;
        int from = (shape.heads() + head) * size;
        for (int i = 0; i < size; i++) { newKeys.one(tile + (long) i * TILE, turned[from + i]); }
        newValues.row(start(slot, head) + (long) position * size, values, head * size, size);
    }

    /** Computes the queries of one key head. It has the working memory of one thread. */
    private final class Group {
        private final StepTiles tiles = new StepTiles(kept, shape);
        private final float[] queries = new float[shape.group() * shape.size()];
        private final float[] scores = new float[shape.group() * room];

        /** Writes all heads of a row. The earlier tokens of its slot must be in the cache. */
        void compute(int row, Reader in) {
            if (read(row, in)) { for (int head = 0; head < shape.keyHeads(); head++) { attend(row, head); } }
            write(row);
        }

        void attend(int row, int head) {
            int size = shape.size();
            int length = kept.length(row);

            int begin = kept.begin(row);
            int first = begin / TILE * TILE;
            int last = Math.ceilDiv(length, TILE) * TILE;
            float scale = (float) shape.scale();
            for (int i = 0; i < queries.length; i++) { queries[i] = turned[head * queries.length + i] * scale; }
            for (int at = first; at < last; at += TILE) {
                tiles.score(tile(row, head, at), Math.min(TILE, length - at), queries, scores, at);
            }
            for (int query = 0; query < shape.group(); query++) {
                hide(query * room, first, begin);
                hide(query * room, length, last);
                VectorSoftmax.softmax(scores, query * room + first, query * room + last);
            }
            for (int at = first; at < last; at += TILE) {
                int from = Math.max(at, begin);
                tiles.mix(tile(row, head, at) + (long) (from - at) * size, from, Math.min(at + TILE, length), scores,
                        result,
                        head * queries.length);
            }
        }

        /** The index of the first number of the tile that begins with a token. */
        private long tile(int row, int head, int token) {
            return start(kept.rows().holder(row, token + TILE), head) + (long) token * shape.size();
        }

        private void hide(int line, int from, int end) {
            Arrays.fill(scores, line + from, line + end, Float.NEGATIVE_INFINITY);
        }
    }
}
