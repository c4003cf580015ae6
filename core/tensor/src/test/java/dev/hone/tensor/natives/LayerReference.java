package dev.hone.tensor.natives;

import static dev.hone.tensor.natives.KernelBuffers.sum;

import module java.base;

/** Compares the functions of {@code attention.c} and {@code tiles.c} with their formulas in float64. */
record LayerReference(KernelBuffers buffers, int rows, int width) {
    private static final double TOLERANCE = 3e-6;
    private static final int TILE = 64;

    void check() {
        attention(true);
        attention(false);
        for (int group : new int[]{1, 5}) {
            tile(group, false);
            tile(group, true);
        }
    }

    private void compare(String kernel, LongConsumer run, IntToDoubleFunction reference) {
        MemorySegment y = buffers.allocate(4L * rows * width);
        run.accept(y.address());
        buffers.compare(kernel, y, TOLERANCE, reference);
    }

    /** One head of one sequence. */
    private void attention(boolean causal) {
        int stride = 3 * width;
        float[] qkv = buffers.numbers(rows * stride);
        float[] by = buffers.numbers(rows * width);
        double scale = 0.03;
        double[][] weights = new double[rows][rows];
        double[][] byScores = new double[rows][rows];
        IntStream.range(0, rows).forEach(q -> {
            double[] powers = new double[rows];
            double[] byWeights = new double[rows];
            Arrays.setAll(powers,
                    t -> Math.exp(scale * sum(width, i -> qkv[q * stride + i] * qkv[t * stride + width + i])));
            int seen = causal ? q + 1 : rows;
            Arrays.setAll(weights[q], t -> t >= seen ? 0 : powers[t] / sum(seen, n -> powers[n]));
            Arrays.setAll(byWeights, t -> sum(width, i -> by[q * width + i] * qkv[t * stride + 2 * width + i]));
            double mean = sum(rows, t -> weights[q][t] * byWeights[t]);
            Arrays.setAll(byScores[q], t -> scale * weights[q][t] * (byWeights[t] - mean));
        });
        try (Arena arena = Arena.ofConfined()) {
            int[] starts = {0, rows};
            var heads = new AttentionKernels.Heads(1, 1, width, new AttentionKernels.Place(0, width),
                    new AttentionKernels.Place(width, width), new AttentionKernels.Place(2 * width, width), 0, causal,
                    scale);
            var kernels = new AttentionKernels(arena, buffers.address(qkv), heads, AttentionKernels.Angles.NONE,
                    new AttentionKernels.Sequences(starts, starts, IntStream.range(0, rows).toArray()));
            compare("attention_forward", y -> kernels.forward(0, 1, y, 0),
                    i -> sum(rows, t -> weights[i / width][t] * qkv[t * stride + 2 * width + i % width]));
            long bySeen = buffers.allocate(8L * rows * width).address();
            MemorySegment byQkv = buffers.allocate(4L * rows * stride).fill((byte) 0);
            kernels.backward(0, 1, buffers.address(by), bySeen, byQkv.address());
            for (int matrix = 0; matrix < 2; matrix++) { kernels.sum(matrix, bySeen, byQkv.address()); }
            IntToDoubleFunction gradient = i -> switch (i % stride / width) {
                case 0 -> sum(rows, t -> byScores[i / stride][t] * qkv[t * stride + width + i % width]);
                case 1 -> sum(rows, q -> byScores[q][i / stride] * qkv[q * stride + i % width]);
                default -> sum(rows, q -> weights[q][i / stride] * by[q * width + i % width]);
            };
            buffers.compare("attention_backward and attention_sum", byQkv, TOLERANCE, gradient);
        }
    }

    /** One tile of a cache with {@link #rows} tokens. Its numbers serve as keys and as values. */
    private void tile(int group, boolean narrow) {
        float[] tile = narrow ? buffers.narrowNumbers(TILE * width) : buffers.numbers(TILE * width);
        long address = narrow ? buffers.narrow(tile).address() : buffers.address(tile);
        float[] queries = buffers.numbers(group * width);
        float[] scores = new float[group * TILE];
        float[] results = queries.clone();
        NativeKernels.Tiles kernels = new NativeKernels.Tiles(width, group, TILE, narrow);
        kernels.score(address, rows, queries, scores, 0, 0);
        for (int q = 0; q < group; q++) {
            int query = q * width;
            buffers.compare("score", MemorySegment.ofArray(scores).asSlice(4L * q * TILE, 4L * rows), TOLERANCE,
                    t -> sum(width, i -> queries[query + i] * tile[i * TILE + t]));
        }
        kernels.mix(address, rows, scores, 0, results, 0, 0);
        buffers.compare("mix", MemorySegment.ofArray(results), TOLERANCE,
                i -> queries[i] + sum(rows, t -> scores[i / width * TILE + t] * tile[t * width + i % width]));
    }
}
