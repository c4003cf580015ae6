package dev.hone.tensor.fused;

import module java.base;

import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.DeviceTables;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.quantised.CodeBook;
import dev.hone.tensor.quantised.Nf4Matrix;

/** The kernels of {@code kernels.cu} as ops on contiguous tensors. That file describes their arguments. */
public record FusedOps(CudaModule.Launcher launcher, Device device) {
    private static final int HEADS_PER_BLOCK = 16;
    private static final int STATISTICS = 7;

    /** Whether kernels can read or write the numbers of a tensor. libtorch's autograd cannot follow them. */
    public static boolean supports(Tensor tensor) {
        return tensor.dtype().floating() && tensor.dtype() != DType.FLOAT64 && tensor.raw().is_contiguous()
                && !tensor.raw().requires_grad();
    }

    /** Whether SwiGLU, head norms and rotation support this width of a gate, of a head or of its angles. */
    public static boolean supportsWidth(long columns) { return columns % Launch.PACK == 0; }

    private Launch kernel(String name) { return new Launch(launcher, device, "hone_" + name); }

    private Tensor like(Tensor other) { return Tensors.empty(other.dtype(), device, other.shape()); }

    public Tensor swiglu(Tensor gateUp) {
        Tensor out = Tensors.empty(gateUp.dtype(), device, gateUp.size(0), gateUp.size(1) / 2);
        kernel("swiglu").with(gateUp, out).integers(out.size(1)).over(out);
        return out;
    }

    public Tensor swigluGradient(Tensor gateUp, Tensor gradient) {
        Tensor out = like(gateUp);
        kernel("swiglu_gradient").with(gateUp, gradient.contiguous(), out).integers(gradient.size(1)).over(gradient);
        return out;
    }

    /** Returns dropout(x), or adds it to {@code sum}. One seed always gives the same mask. */
    public Tensor dropout(Tensor x, double probability, long seed, Optional<Tensor> sum) {
        Tensor out = sum.orElseGet(() -> like(x));
        kernel("dropout").with(x).with(sum).with(out).integers(seed, Math.round(probability * 0x1p32))
                .reals(1 / (1 - probability)).over(x);
        return out;
    }

    /** Fills the target with the rows from {@code first} on. */
    public void dequantise(Nf4Matrix matrix, long first, Tensor target) {
        kernel("nf4").with(matrix.codes(), matrix.scales()).with(matrix.nesting().map(Nf4Matrix.Nesting::largest))
                .with(table("nf4 levels", CodeBook.NF4::levels), table("signed levels", CodeBook.SIGNED::levels),
                        target)
                .integers(first * matrix.columns(), Integer.numberOfTrailingZeros(matrix.block()))
                .reals(matrix.nesting().map(Nf4Matrix.Nesting::mean).orElse(0f)).over(target);
    }

    private Tensor table(String name, Supplier<float[]> values) { return DeviceTables.of(name, device, values); }

    /** The numbers of query heads and key heads in a row of qkv, and their size. */
    public record Heads(int queries, int keys, int size) {
        private long blocks(Tensor qkv) { return Math.ceilDiv(qkv.count() / size, HEADS_PER_BLOCK); }
    }

    /**
     * RMS norms of each query head and each key head.
     *
     * @param queries the weight of the queries, [K]
     * @param constant is added to the weights
     * @param trainable whether backward also returns the gradients of both weights
     */
    public record HeadNorms(Tensor queries, Tensor keys, double constant, double epsilon, boolean trainable) {}

    /** Returns the normalised qkv; with the gradient of this result, the gradients of the inputs. */
    public List<Tensor> headNorms(Tensor qkv, Heads heads, HeadNorms norms, Optional<Tensor> gradient) {
        Tensor out = like(qkv);
        Optional<Tensor> terms = gradient.filter(_ -> norms.trainable)
                .map(_ -> Tensors.empty(DType.FLOAT32, device, qkv.shape()));
        kernel("head_norms").with(qkv, norms.queries, norms.keys).with(gradient.map(Tensor::contiguous)).with(out)
                .with(terms)
                .integers(heads.queries, heads.keys, heads.size).reals(norms.constant, norms.epsilon)
                .run(heads.blocks(qkv));
        if (terms.isEmpty()) { return List.of(out); }
        Tensor byHead = terms.get().sum(0, false).view(-1, heads.size);
        return List.of(out, byHead.narrow(0, 0, heads.queries).sum(0, false),
                byHead.narrow(0, heads.queries, heads.keys).sum(0, false));
    }

    /** Splits rows of qkv into queries [T, H, K], keys and values, and rotates the first two by angles [T, P]. */
    public record Rotary(FusedOps ops, Heads heads, Tensor cosines, Tensor sines) {
        public List<Tensor> split(Tensor qkv) {
            List<Tensor> parts = List.of(part(qkv, heads.queries), part(qkv, heads.keys), part(qkv, heads.keys));
            run(qkv, parts, Optional.empty(), false);
            return parts;
        }

        /** Returns the queries, and writes keys and values to rows of a cache: int64 places [T·Hkv]. */
        public Tensor splitInto(Tensor qkv, Tensor keys, Tensor values, Tensor places) {
            Tensor queries = part(qkv, heads.queries);
            run(qkv, List.of(queries, keys, values), Optional.of(places), false);
            return queries;
        }

        /** The gradient of qkv from those of its three parts. */
        public Tensor gradient(List<Tensor> byParts) {
            Tensor out = part(byParts.getFirst(), heads.queries + 2 * heads.keys);
            run(out, byParts.stream().map(Tensor::contiguous).toList(), Optional.empty(), true);
            return out.view(out.size(0), out.size(1) * heads.size);
        }

        private Tensor part(Tensor rows, int count) {
            return Tensors.empty(rows.dtype(), ops.device, rows.size(0), count, heads.size);
        }

        private void run(Tensor qkv, List<Tensor> parts, Optional<Tensor> places, boolean backward) {
            ops.kernel("rotation").with(qkv).with(parts.toArray(Tensor[]::new)).with(cosines, sines).with(places)
                    .integers(heads.queries, heads.keys, heads.size, cosines.size(1), backward ? 1 : 0)
                    .run(heads.blocks(qkv));
        }
    }

    /** The statistics of logits [R, V], float32 [7, R]. */
    public Tensor crossEntropy(Tensor logits, Tensor targets) {
        Tensor out = Tensors.empty(DType.FLOAT32, device, STATISTICS, logits.size(0));
        kernel("cross_entropy").with(logits, targets.contiguous(), out).integers(logits.size(1)).run(logits.size(0));
        return out;
    }

    /**
     * Replaces the logits with their gradient.
     *
     * @param ofRows each [R]: normaliser, gradients of the log-prob and of the mean log-prob, then optionally the
     *     gradient of the entropy and the entropy
     */
    public void crossEntropyGradient(Tensor logits, Tensor targets, List<Tensor> ofRows) {
        Launch launch = kernel("cross_entropy_gradient").with(logits, logits, targets.contiguous());
        ofRows.forEach(each -> launch.with(each.to(DType.FLOAT32).expand(logits.size(0)).contiguous()));
        launch.integers(logits.size(1)).run(logits.size(0));
    }

    /** Draws a token from each row, float64 [N, 3]. */
    public Tensor sample(Tensor allowed, Tensor policy, double temperature, double[] uniform) {
        Tensor out = Tensors.empty(DType.FLOAT64, device, allowed.size(0), 3);
        boolean greedy = temperature == 0;
        kernel("sampler").with(allowed).with(policy == allowed ? Optional.empty() : Optional.of(policy))
                .with(greedy ? Optional.empty() : Optional.of(Tensors.of(uniform).to(device))).with(out)
                .integers(allowed.size(1))
                .reals(greedy ? 1 : Math.clamp(1 / temperature, Float.MIN_NORMAL, Float.MAX_VALUE))
                .run(allowed.size(0));
        return out;
    }

    /** @param moments the codes and the largest magnitudes of the first moment, then of the second */
    public void adam8bit(Tensor weight, Tensor gradient, List<Tensor> moments, double... factors) {
        kernel("adam_8bit").with(weight, gradient, moments.get(0), moments.get(1))
                .with(table("signed levels", CodeBook.SIGNED::levels),
                        table("signed middles", CodeBook.SIGNED::middles))
                .with(moments.get(2), moments.get(3))
                .with(table("unsigned levels", CodeBook.UNSIGNED::levels),
                        table("unsigned middles", CodeBook.UNSIGNED::middles))
                .integers(CodeBook.SIGNED.least(), CodeBook.UNSIGNED.least()).reals(factors)
                .run(moments.get(1).count());
    }
}
