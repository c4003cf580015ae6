package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.fused.FusedOps;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * Operations with device-specific implementations. They work on plain tensors, outside autograd. Code that chooses a
 * computation by device belongs here.
 *
 * <p>The reference implementation uses only libtorch's ops and supports every device and type. The other
 * implementations replace single ops with faster ones and use the reference for all other inputs.
 * {@code -Dhone.kernels=reference} selects the reference on all devices.
 */
public interface Kernels {
    /** Replaces the kernels of all devices within a call, so that the self-check can compare implementations. */
    ScopedValue<Kernels> TRIED = ScopedValue.newInstance();

    /** Returns the kernels for a device. */
    static Kernels of(Device device) {
        if (TRIED.isBound()) { return TRIED.get(); }
        boolean plain = "reference".equals(System.getProperty("hone.kernels"));
        if (plain) { return new ReferenceKernels(device); }
        return device.isCpu() ? CpuKernels.HERE : with(device, FastPath.on(device));
    }

    /** Returns the kernels for a GPU that use only some fast paths. */
    static Kernels with(Device gpu, Set<FastPath> paths) { return new CudaKernels(gpu, paths); }

    /**
     * The value of an op and its backward function.
     *
     * @param gradient maps the gradient of the value to the gradients of the op's inputs, in their order; called at
     *     most once
     */
    record Result(Tensor value, Function<Tensor, List<Tensor>> gradient) {
        /**
         * Computes a function in plain ops, which libtorch differentiates.
         *
         * @param keeps whether to keep the intermediate results for backward; otherwise backward computes the function
         *     again
         */
        public static Result of(boolean keeps, List<Tensor> inputs, Function<List<Tensor>, Tensor> piece) {
            if (keeps) {
                List<Tensor> leaves = inputs.stream().map(Tensor::leaf).toList();
                Tensor inside = Scope.tidy(() -> piece.apply(leaves));
                return new Result(inside.detach(), gradient -> {
                    inside.backward(gradient);
                    List<Tensor> gradients = leaves.stream().map(Tensor::gradOrZeros).toList();
                    inside.close();
                    leaves.forEach(Tensor::close);
                    return gradients;
                });
            }
            List<Tensor> held = inputs.stream().map(Tensor::detach).toList(); // the caller may close the originals
            return new Result(Scope.tidy(() -> piece.apply(held)), gradient -> {
                List<Tensor> gradients = of(true, held, piece).gradient.apply(gradient);
                held.forEach(Tensor::close); // frees the memory before the scope of the forward pass ends
                return gradients;
            });
        }
    }

    /**
     * Root-mean-square norm (arXiv 1910.07467): x / √(mean x² + ε) · weight, over the last axis.
     *
     * @param x [R, D]
     * @param weight [D]
     */
    Result rmsNorm(Tensor x, Tensor weight, double epsilon);

    /**
     * Layer norm over the last axis.
     *
     * @param inputs x [R, D], the weight [D], and the bias [D] if there is one
     */
    Result layerNorm(List<Tensor> inputs, double epsilon);

    /** Returns whether decode steps are replayed as CUDA graphs. */
    default boolean replays() { return false; }

    /** silu(gate) · up for [gate | up] = x [T, 2F] → [T, F] (arXiv 2002.05202). */
    Result swiglu(Tensor gateUp);

    /** Returns whether the experts of a mixture are multiplied in one op. */
    default boolean groupsProducts() { return false; }

    /** Normalises the query and key heads of qkv [T, (H + 2·Hkv)·K] in one op; empty if plain ops are used. */
    default Optional<Result> fusedHeadNorms(Tensor qkv, AttentionShape shape, FusedOps.HeadNorms norms) {
        return Optional.empty();
    }

    /**
     * Draws a token from each row of logits [N, V], by inverting the cumulative distribution in the order of ids.
     *
     * @param allowed the policy's logits, with -∞ for tokens that must not be drawn
     * @param temperature 0 chooses the best token
     * @return float64 [N, 3]: the token, its log-prob among the allowed tokens, and among all; NaN if a logit is NaN or +∞
     */
    Tensor sample(Tensor allowed, Tensor policy, double temperature, double[] uniform);

    /**
     * One dropout of rows.
     *
     * @param kept the only tensor that stays until backward; it has the size of the rows
     * @param dropped returns the rows after dropout, in the open scope
     * @param addGradient adds to its first argument the gradient of the rows, from that of the dropped rows
     */
    record Dropout(Tensor kept, Supplier<Tensor> dropped, BiConsumer<Tensor, Tensor> addGradient) {}

    /** Draws a dropout of x, which must stay open until backward. */
    Dropout dropout(Tensor x, double probability, RandomKey random);

    /** Creates the attention of packed sequences. */
    Attention attention(Attention.Plan plan);

    /**
     * Creates the attention of the last tokens of some slots, which the cache already counts. It gives the results of
     * decoding them one by one. Empty if {@link #attention} is faster.
     */
    default Optional<DecodeAttention> extensionAttention(KvCache cache, List<DecodeCache.Extension> extensions,
            Optional<Rotation> rotation) {
        return Optional.empty();
    }

    /** x + other, for tensors of one shape. */
    default Tensor add(Tensor x, Tensor other) { return x.add(other); }

    /** Adds a bias [O] to each row of y [T, O]. */
    default void addBias(Tensor y, Tensor bias) { y.addInPlace(bias); }

    /** x in bfloat16. */
    default Tensor narrowed(Tensor x) { return x.to(DType.BFLOAT16); }

    /**
     * The mean of each sequence's rows in x [T, D], in at least float32.
     *
     * @param starts [N+1] the first row of each sequence from 0 on, then the end of the last
     */
    Result means(Tensor x, int[] starts);

    /** x·Φ(x). */
    Tensor gelu(Tensor x);

    /**
     * Creates an empty cache of keys and values with the layout that {@link #decodeAttention} reads.
     *
     * @param slots maximum number of sequences
     * @param capacity maximum number of tokens per sequence, without virtual tokens
     * @param before number of virtual tokens in front of every sequence
     */
    KvCache cache(AttentionShape shape, int slots, int capacity, int before, DType dtype);

    /**
     * Creates the attention of a decoding step, with one new token for each of some cache rows. Call {@link
     * KvCache#advance} first.
     *
     * @param rotation rotary embedding of each of these rows
     * @param newest [B] int64, {@link DecodeCache#newest} on the device, for the whole batch
     */
    DecodeAttention decodeAttention(KvCache cache, int first, int rows, Optional<Rotation> rotation, Tensor newest);

    /**
     * Computes the statistics of each row of logits for one target token.
     *
     * @param scores logits [R, V]
     * @param targets [R] int64
     */
    FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets);

    /** As {@link #statistics(Tensor, Tensor)}. The optional statistics that are not wanted may be NaN. */
    default FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets, Set<TokenStatistic> wanted) {
        return statistics(scores, targets);
    }

    /** Computes {@link FusedCrossEntropy#gradient}; may overwrite the logits. */
    Tensor scoresGradient(FusedCrossEntropy read, Tensor byLogProbs, Tensor byMeanLogProbs, Optional<Tensor> byEntropy);

    /** Replaces the logits of tokens outside the support with {@code outside}; may overwrite the input. */
    Tensor restricted(Tensor scores, FusedCrossEntropy.Support support, double outside);

    /**
     * Dequantises rows into the target and fills all its rows.
     *
     * @param first the first row to read, a multiple of {@link QuantisedMatrix#rowStep}
     * @param target [R, columns], contiguous, of a floating-point type
     * @throws IllegalArgumentException if the matrix does not have these rows or the target does not match
     */
    void dequantise(QuantisedMatrix matrix, long first, Tensor target);

    /**
     * Computes x [T, I] × weightᵀ → [T, O]. The rows of all parts form the weight [O, I]. Packed parts are widened
     * inside the product. Others are dequantised
     * piece by piece, and each dense piece is discarded after its product (QLoRA, arXiv 2305.14314, equation 5).
     */
    Tensor quantisedProduct(Tensor x, List<? extends QuantisedMatrix> parts);

    /** Computes the gradient of x in {@link #quantisedProduct} from the gradient of the product. */
    Tensor quantisedGradient(Tensor gradient, List<? extends QuantisedMatrix> parts);

    /**
     * Runs one step of AdamW or Adam on many parameters, with the formulas of torch.optim.
     *
     * @param gradientScale factor that is applied to every gradient when it is read, for example for clipping
     */
    void adamW(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale);

    /** Runs one step of {@link BlockwiseAdam}. */
    void adamW8bit(BlockwiseAdam.Part part, AdamPart.Rule rule, double gradientScale);

    /**
     * Returns Σ x² over all elements of all tensors, with one transfer from the device. The order of summation is
     * fixed, so the result does not depend on the number of threads. The result is NaN or infinite if an element is, or
     * if a square overflows float32.
     */
    double sumOfSquares(List<Tensor> tensors);

    /** Returns whether code that uses {@code jdk.incubator.vector} can read the memory of a tensor. */
    default boolean vectorised(Tensor tensor) { return false; }

    /** Returns whether products with a packed matrix use vector instructions. */
    default boolean multipliesPacked() { return false; }

    /** Returns the best number of elements per piece for an update of several elementwise ops. */
    long piece();

    /**
     * Returns the number of threads that can each compute some rows through all layers; 1 if a single op uses the whole
     * device.
     */
    int workers();
}
