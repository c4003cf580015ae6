package dev.hone.tensor.natives;

import static dev.hone.tensor.natives.KernelBuffers.sum;

import module java.base;

/** Compares the functions of {@code kernels.c} and {@code causal.c} with their formulas in float64. */
record LayerReference(KernelBuffers buffers, int rows, int width) {
    private static final double TOLERANCE = 3e-6;
    private static final float EPSILON = 1e-5f;
    private static final int TILE = 64;

    void check() {
        rowFunctions();
        narrowSwiglu();
        attend();
        causal();
        narrowRmsNorm();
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

    private void rowFunctions() {
        float[] x = buffers.numbers(2 * rows * width);
        float[] w = buffers.numbers(2 * width);
        long input = buffers.address(x);
        long weight = buffers.address(w);
        double[] means = new double[rows];
        double[] squares = new double[rows];
        Arrays.setAll(means, row -> sum(width, i -> x[row * width + i]) / width);
        Arrays.setAll(squares, row -> sum(width, i -> Math.pow(x[row * width + i], 2)) / width + EPSILON);
        compare("add", y -> LayerKernels.add(input, y, rows, width, weight, 0), i -> x[i] + w[i % width]);
        compare("gelu", y -> LayerKernels.gelu(input, y, rows, width), i -> x[i] * normalCdf(x[i]));
        compare("swiglu", y -> LayerKernels.swiglu(input, y, rows, width), i -> {
            int gate = i + i / width * width;
            return x[gate] / (1 + Math.exp(-x[gate])) * x[gate + width];
        });
        long inverses = buffers.allocate(4L * rows).address();
        compare("rms_norm", y -> LayerKernels.rmsNorm(input, y, rows, width, weight, inverses, EPSILON),
                i -> x[i] * w[i % width] / Math.sqrt(squares[i / width]));
        compare("layer_norm", y -> LayerKernels.layerNorm(input, y, rows, width, weight, weight + 4L * width, EPSILON),
                i -> (x[i] - means[i / width]) / Math.sqrt(squares[i / width] - Math.pow(means[i / width], 2))
                        * w[i % width] + w[width + i % width]);
        float[] powers = new float[rows * width];
        x[1] = Float.NEGATIVE_INFINITY;
        NativeKernels.Exponentials.write(x, 1, powers, 0, powers.length, 4, 0.5f);
        buffers.compare("exp", MemorySegment.ofArray(powers), TOLERANCE, i -> Math.exp((x[i + 1] - 4) * 0.5));
    }

    private void narrowSwiglu() {
        float[] x = buffers.narrowNumbers(2 * rows * width);
        float[] by = buffers.narrowNumbers(rows * width);
        IntToDoubleFunction sigmoid = gate -> 1 / (1 + Math.exp(-x[gate]));
        compareNarrow("narrow_swiglu", by.length,
                y -> LayerKernels.narrowSwiglu(buffers.narrow(x).address(), y, rows, width), i -> {
                    int gate = i + i / width * width;
                    return x[gate] * sigmoid.applyAsDouble(gate) * x[gate + width];
                });
        compareNarrow("narrow_swiglu_gradient", x.length,
                byX -> LayerKernels.narrowSwigluGradient(buffers.narrow(x).address(), byX, rows, width,
                        buffers.narrow(by).address()),
                i -> {
                    int output = i / (2 * width) * width + i % width;
                    int gate = output + output / width * width;
                    double share = sigmoid.applyAsDouble(gate);
                    return by[output] * share * (i == gate ? x[gate + width] * (1 + x[gate] * (1 - share)) : x[gate]);
                });
    }

    private void narrowRmsNorm() {
        float[] x = buffers.narrowNumbers(rows * width);
        float[] w = buffers.narrowNumbers(width);
        long inverses = buffers.allocate(4L * rows).address();
        double[] squares = new double[rows];
        Arrays.setAll(squares, row -> sum(width, i -> Math.pow(x[row * width + i], 2)) / width + EPSILON);
        compareNarrow("narrow_rms_norm", x.length,
                y -> LayerKernels.narrowRmsNorm(buffers.narrow(x).address(), y, rows, width,
                        buffers.narrow(w).address(), inverses, EPSILON),
                i -> x[i] * w[i % width] / Math.sqrt(squares[i / width]));
    }

    private void compareNarrow(String kernel, int count, LongConsumer run, IntToDoubleFunction reference) {
        MemorySegment y = buffers.allocate(2L * count);
        run.accept(y.address());
        buffers.compareNarrow(kernel, y, reference);
    }

    /** Φ by its power series. */
    private static double normalCdf(double x) {
        double sum = 0;
        double term = x;
        for (int n = 3; n < 120; n += 2) {
            sum += term;
            term *= x * x / n;
        }
        return 0.5 + sum * Math.exp(-x * x / 2) / Math.sqrt(2 * Math.PI);
    }

    private void attend() {
        float[] q = buffers.numbers(rows * width);
        float[] k = buffers.numbers(rows * width);
        float[] v = buffers.numbers(rows * width);
        float scale = 0.03f;
        double[] weights = new double[rows * rows];
        Arrays.setAll(weights,
                n -> Math.exp(scale * sum(width, i -> q[n / rows * width + i] * k[n % rows * width + i])));
        var head = new LayerKernels.Head(buffers.address(q), buffers.address(k), buffers.address(v), width, rows,
                width);
        long scratch = buffers.allocate(4 * LayerKernels.scratch(rows, width)).address();
        compare("attend", y -> LayerKernels.attend(head, scale, y, width, scratch),
                i -> sum(rows, t -> weights[i / width * rows + t] * v[t * width + i % width])
                        / sum(rows, t -> weights[i / width * rows + t]));
    }

    /** One head of one sequence. */
    private void causal() {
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
            Arrays.setAll(weights[q], t -> t > q ? 0 : powers[t] / sum(q + 1, n -> powers[n]));
            Arrays.setAll(byWeights, t -> sum(width, i -> by[q * width + i] * qkv[t * stride + 2 * width + i]));
            double mean = sum(rows, t -> weights[q][t] * byWeights[t]);
            Arrays.setAll(byScores[q], t -> scale * weights[q][t] * (byWeights[t] - mean));
        });
        try (Arena arena = Arena.ofConfined()) {
            int[] starts = {0, rows};
            var heads = new CausalKernels.Heads(1, 1, width, new CausalKernels.Place(0, width),
                    new CausalKernels.Place(width, width), new CausalKernels.Place(2 * width, width), 0, scale);
            var kernels = new CausalKernels(arena, buffers.address(qkv), heads, CausalKernels.Angles.NONE,
                    new CausalKernels.Sequences(starts, starts, IntStream.range(0, rows).toArray()));
            compare("causal_forward", y -> kernels.forward(0, 1, y, 0),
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
            buffers.compare("causal_backward and causal_sum", byQkv, TOLERANCE, gradient);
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
