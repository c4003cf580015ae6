package dev.hone.tensor.natives;

import module java.base;

/**
 * The functions of {@code attention.c}: attention of packed sequences in float32. They take addresses and check no
 * bounds, so their callers must.
 *
 * <p>A task is one key head of one sequence. A call computes the tasks {@code first}, {@code first + step} and so on.
 * Different tasks write to different places.
 */
public final class AttentionKernels {
    /** The kernels pad keys and heads to multiples of at most this number. It is also the most lanes of a vector. */
    private static final int PADDING = 16;
    private static final int CACHE_LINE = 64;

    private static final MemorySegment FORWARD = NativeKernels.find("attention_forward");
    private static final MemorySegment BACKWARD = NativeKernels.find("attention_backward");
    private static final MemorySegment SUM = NativeKernels.find("attention_sum");

    private final long layer;
    private final long scratchBytes;

    /**
     * The place of the queries, the keys or the values in a row.
     *
     * @param first the first column of the first key head
     * @param step the columns from one key head to the next
     */
    public record Place(int first, int step) {}

    /**
     * The heads in a row of queries, keys and values.
     *
     * @param group query heads for each key head
     * @param window tokens that a token attends to; 0 = all
     * @param causal whether it attends to no later token; otherwise the window reaches equally far to both sides
     */
    public record Heads(int keyHeads, int group, int size, Place queries, Place keys, Place values, int window,
            boolean causal, double scale) {}

    /** The rotary embedding. Both tables are [T, pairs]. */
    public record Angles(long cosines, long sines, int pairs, boolean adjacent) {
        public static final Angles NONE = new Angles(0, 0, 0, false);
    }

    /**
     * @param starts [N+1] the first row of each sequence, then T
     * @param keyStarts [N+1] the place of each sequence in {@code keyRows}, then S
     * @param keyRows [S] the rows that each sequence attends to; its own rows come last
     */
    public record Sequences(int[] starts, int[] keyStarts, int[] keyRows) {
        public int count() { return starts.length - 1; }

        public int keys(int sequence) { return keyStarts[sequence + 1] - keyStarts[sequence]; }
    }

    /** Describes one layer to the kernels. The description is valid until the arena is closed. */
    public AttentionKernels(Arena arena, long qkv, Heads heads, Angles angles, Sequences sequences) {
        long size = heads.size;
        layer = arena.allocateFrom(ValueLayout.JAVA_LONG, qkv, heads.keyHeads, heads.group, size, heads.window,
                heads.causal ? 1 : 0, heads.queries.first, heads.queries.step, heads.keys.first, heads.keys.step,
                heads.values.first, heads.values.step,
                angles.cosines, angles.sines, angles.pairs, angles.adjacent ? 1 : 0,
                sequences.count(), copy(arena, sequences.starts), copy(arena, sequences.keyStarts),
                copy(arena, sequences.keyRows), Double.doubleToLongBits(heads.scale)).address();
        long room = IntStream.range(0, sequences.count()).mapToLong(sequences::keys).max().orElse(0) + PADDING;
        long width = Math.ceilDiv(size, PADDING) * PADDING;
        scratchBytes = (4 * room * width + PADDING * (3 * width + 2 * room)) * Float.BYTES;
    }

    private static long copy(Arena arena, int[] numbers) {
        return arena.allocateFrom(ValueLayout.JAVA_INT, numbers).address();
    }

    /**
     * @param out receives [T, H·K]
     * @param seen receives the rotated keys and the values of {@code keyRows}, [2, Hkv, S, K]; 0 for none
     */
    public void forward(int first, int step, long out, long seen) { run(FORWARD, first, step, out, seen, 0); }

    /**
     * Computes the attention weights again, and from them the gradients.
     *
     * @param bySeen receives the gradients of the keys and values of {@code keyRows}, [2, Hkv, S, K]
     * @param byQkv receives the gradients of the queries
     */
    public void backward(int first, int step, long byOut, long bySeen, long byQkv) {
        run(BACKWARD, first, step, byOut, bySeen, byQkv);
    }

    /** Adds one of the 2·Hkv matrices of {@code bySeen} to its rows and columns of {@code byQkv}. */
    public void sum(int matrix, long bySeen, long byQkv) {
        MatrixKernels.call(SUM, layer, matrix, bySeen, byQkv, 0, 0, 0);
    }

    private void run(MemorySegment function, long first, long step, long out, long seen, long byQkv) {
        try (Arena arena = Arena.ofConfined()) {
            long scratch = arena.allocate(scratchBytes, CACHE_LINE).address();
            MatrixKernels.call(function, layer, first, step, scratch, out, seen, byQkv);
        }
    }
}
