package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.Vectors;

/**
 * A causal convolution of each channel alone, over packed rows: y[t] = Σⱼ w[j]·x[t − W + 1 + j], with zeros before a
 * sequence. Sums are in float32 or wider.
 *
 * @param sources [W][T] the row that each tap reads for each row; T for a zero before the sequence
 * @param index the same on the device, int64
 */
public record CausalConvolution(int[][] sources, Tensor index) {
    /** The channels of one task on the CPU. */
    private static final int BLOCK = 512;

    /**
     * Prepares the convolution of some rows. The open scope owns its tensor.
     *
     * @param predecessors [T] the row before each row; -1 for the first row of a sequence
     * @param taps W
     */
    public static CausalConvolution of(int[] predecessors, int taps, Device device) {
        int tokens = predecessors.length;
        int[][] sources = new int[taps][tokens];
        for (int row = 0; row < tokens; row++) {
            int source = row;
            for (int tap = taps - 1; tap >= 0; tap--) {
                sources[tap][row] = source < 0 ? tokens : source;
                source = source < 0 ? -1 : predecessors[source];
            }
        }
        int[] all = Arrays.stream(sources).flatMapToInt(Arrays::stream).toArray();
        return new CausalConvolution(sources, Tensors.indices(all, device).view(taps, tokens));
    }

    /**
     * Convolves rows.
     *
     * @param x [T, C]
     * @param weight [C, 1, W]
     * @return [T, C], with the gradients of the rows and of the weight
     */
    public Kernels.Result apply(Tensor x, Tensor weight) {
        if (!Kernels.of(x.device()).vectorised(x)) {
            return Kernels.Result.of(false, List.of(x, weight), given -> plain(given.get(0), given.get(1)));
        }
        int channels = Math.toIntExact(x.size(1));
        int blocks = Math.ceilDiv(channels, BLOCK);
        float[] taps = weight.toFloats();
        Tensor y = Tensors.empty(x.dtype(), x.device(), x.shape());
        Vectors.Reader rows = Vectors.Reader.of(x);
        Vectors.Writer out = Vectors.Writer.of(y);
        ParallelFor.each(blocks, block -> new Block(sources, taps, channels, block * BLOCK).forward(rows, out));
        return new Kernels.Result(y, gradient -> {
            Tensor byX = Tensors.empty(x.dtype(), x.device(), x.shape());
            float[] byTaps = new float[taps.length];
            Vectors.Reader input = Vectors.Reader.of(x);
            Vectors.Reader byY = Vectors.Reader.of(gradient.contiguous());
            Vectors.Writer to = Vectors.Writer.of(byX);
            ParallelFor.each(blocks,
                    block -> new Block(sources, taps, channels, block * BLOCK).backward(input, byY, to, byTaps));
            return List.of(byX, Tensors.of(byTaps, channels, 1, sources.length));
        });
    }

    private Tensor plain(Tensor x, Tensor weight) {
        Tensor rows = withZeros(x).to(x.dtype().wide());
        Tensor taps = weight.squeeze(1).t().to(rows.dtype()).contiguous();
        Tensor sum = rows.narrow(0, 0, x.size(0)).mul(taps.select(0, sources.length - 1));
        for (int tap = 0; tap + 1 < sources.length; tap++) {
            sum.addProductInPlace(rows.indexSelect(0, index.select(0, tap)), taps.select(0, tap), 1);
        }
        return sum.to(x.dtype());
    }

    private static Tensor withZeros(Tensor x) {
        return Tensors.cat(List.of(x, Tensors.zeros(x.dtype(), x.device(), 1, x.size(1))), 0);
    }

    /** The W − 1 rows that a token after each of the given rows reads besides itself, [N, W − 1, C]. */
    public Tensor windows(Tensor x, int[] last) {
        int[] rows = new int[last.length * (sources.length - 1)];
        Arrays.setAll(rows, i -> sources[1 + i % (sources.length - 1)][last[i / (sources.length - 1)]]);
        return withZeros(x).indexSelect(0, Tensors.indices(rows, x.device()))
                .view(last.length, sources.length - 1L, x.size(1));
    }

    /**
     * Convolves one new row of each sequence, [N, C] → [N, C].
     *
     * @param windows [N, W − 1, C] float32, as {@link #windows}; moved on by the new rows
     */
    public static Tensor step(Tensor x, Tensor weight, Tensor windows) {
        return Scope.tidy(() -> {
            Tensor all = Tensors.cat(List.of(windows, x.to(DType.FLOAT32).unsqueeze(1)), 1);
            windows.copyFrom(all.narrow(1, 1, windows.size(1)));
            return all.mul(weight.squeeze(1).t().contiguous().to(DType.FLOAT32)).sum(1, false).to(x.dtype());
        });
    }

    /** Adjacent channels of all rows, in one thread. The JIT compiler turns the loops into vector instructions. */
    private static final class Block {
        private final int[][] sources;
        private final int tokens;
        private final long channels;
        private final int first;
        private final int count;
        private final float[][] taps;
        private final float[] line;

        Block(int[][] sources, float[] weight, int channels, int first) {
            this.sources = sources;
            this.tokens = sources[0].length;
            this.channels = channels;
            this.first = first;
            this.count = Math.min(BLOCK, channels - first);
            this.taps = new float[sources.length][count];
            this.line = new float[count];
            for (int i = 0; i < count * taps.length; i++) {
                taps[i % taps.length][i / taps.length] = weight[first * taps.length + i];
            }
        }

        void forward(Vectors.Reader x, Vectors.Writer y) {
            float[] sum = new float[count];
            for (int row = 0; row < tokens; row++) {
                Arrays.fill(sum, 0);
                for (int tap = 0; tap < taps.length; tap++) {
                    if (sources[tap][row] == tokens) { continue; }
                    x.row(sources[tap][row] * channels + first, line, count);
                    addProduct(sum, line, taps[tap]);
                }
                y.row(row * channels + first, sum, count);
            }
        }

        /** Goes through the rows from the last, so that a row's gradient is complete when its turn comes. */
        void backward(Vectors.Reader x, Vectors.Reader byY, Vectors.Writer byX, float[] byWeight) {
            float[][] byTaps = new float[taps.length][count];
            float[] gradient = new float[count];
            Map<Integer, float[]> open = new HashMap<>();
            for (int row = tokens - 1; row >= 0; row--) {
                byY.row(row * channels + first, gradient, count);
                for (int tap = 0; tap < taps.length; tap++) {
                    if (sources[tap][row] == tokens) { continue; }
                    x.row(sources[tap][row] * channels + first, line, count);
                    addProduct(byTaps[tap], line, gradient);
                    addProduct(open.computeIfAbsent(sources[tap][row], any -> new float[count]), gradient, taps[tap]);
                }
                byX.row(row * channels + first, Objects.requireNonNull(open.remove(row)), count);
            }
            for (int i = 0; i < count * taps.length; i++) {
                byWeight[first * taps.length + i] = byTaps[i % taps.length][i / taps.length];
            }
        }

        private static void addProduct(float[] sum, float[] left, float[] right) {
            for (int i = 0; i < sum.length; i++) { sum[i] += left[i] * right[i]; }
        }
    }
}
