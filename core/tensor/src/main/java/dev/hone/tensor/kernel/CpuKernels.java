package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.VectorStepAttention.StepRows;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.quantised.PackedMatrix;
import dev.hone.tensor.quantised.PackedWeight;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * {@link Kernels} that read contiguous float32 and bfloat16 memory once, with {@link Lines}. Other types and views use
 * the plain ops. Some kernels need the module {@code jdk.incubator.vector} and also use the plain ops if it is missing.
 */
final class CpuKernels extends ReferenceKernels {
    static final Kernels HERE = new CpuKernels();
    /** Up to this number of new tokens, reading the cache for each of them is faster than copying it for all. */
    private static final int MOST_EXTENDED = 32;

    private CpuKernels() { super(Device.CPU); }

    private static boolean reads(DType dtype) { return dtype == DType.FLOAT32 || dtype == DType.BFLOAT16; }

    private static boolean reads(Tensor... tensors) {
        for (Tensor tensor : tensors) { if (!Lines.supports(tensor)) { return false; } }
        return true;
    }

    static Tensor plain(Tensor x) { return x.isPlain() ? x : x.contiguous(); }

    private static boolean inLanes(Tensor... tensors) { return Machine.vectors() && reads(tensors); }

    /** libtorch cannot differentiate the kernels of rows. */
    private static boolean readsRows(Tensor x) { return Lines.supports(x) && x.rank() > 0 && !x.requiresGrad(); }

    private static boolean isRow(Tensor row, Tensor x) { return readsRows(row) && row.count() == x.size(-1); }

    @Override public Result rmsNorm(Tensor x, Tensor weight, double epsilon) {
        return reads(x, weight)
                ? new RowNorm(x, weight, Optional.empty(), false, epsilon).apply()
                : super.rmsNorm(x, weight, epsilon);
    }

    @Override public Result layerNorm(List<Tensor> inputs, double epsilon) {
        return reads(inputs.toArray(Tensor[]::new))
                ? new RowNorm(inputs.getFirst(), inputs.get(1),
                        inputs.size() > 2 ? Optional.of(inputs.get(2)) : Optional.empty(), true, epsilon).apply()
                : super.layerNorm(inputs, epsilon);
    }

    @Override public Attention attention(Attention.Plan plan) {
        if (!reads(plan.dtype()) || !plan.shape().scores().linear()) { return super.attention(plan); }
        if (NativeAttention.supports(plan)) { return new NativeAttention(plan); }
        return plan.isStrictlyCausal() ? new CpuAttention(plan) : super.attention(plan);
    }

    @Override public Optional<DecodeAttention> extensionAttention(KvCache cache, List<Extension> extensions,
            Optional<Rotation> rotation) {
        if (!cache.separate() || extensions.stream().anyMatch(each -> each.tokens() > MOST_EXTENDED)) {
            return Optional.empty();
        }
        StepRows rows = StepRows.of(cache, extensions);
        return Optional.of((qkv, layer) -> VectorStepAttention.extend(plain(qkv), cache.kept(layer, 0, rows),
                cache.shape(), rotation));
    }

    @Override public Tensor add(Tensor x, Tensor other) {
        return x.dtype() == DType.FLOAT32 && other.dtype() == DType.FLOAT32 && readsRows(x) && readsRows(other)
                && Arrays.equals(x.shape(), other.shape()) ? RowKernels.add(x, other) : x.add(other);
    }

    @Override public void addBias(Tensor y, Tensor bias) {
        if (y.dtype() == DType.FLOAT32 && readsRows(y) && isRow(bias, y)) {
            RowKernels.addRow(y, bias);
        } else {
            y.addInPlace(bias);
        }
    }

    @Override
    public Tensor narrowed(Tensor x) { return readsRows(x) ? RowKernels.narrowed(x) : super.narrowed(x); }

    @Override public Result means(Tensor x, int[] starts) {
        return readsRows(x)
                ? new Result(RowKernels.means(x, starts), gradient -> super.means(x, starts).gradient().apply(gradient))
                : super.means(x, starts);
    }

    @Override public Tensor gelu(Tensor x) {
        return x.dtype() == DType.FLOAT32 && readsRows(x) ? RowKernels.gelu(x) : super.gelu(x);
    }

    @Override
    public Result swiglu(Tensor gateUp) { return readsRows(gateUp) ? RowKernels.swiglu(gateUp) : super.swiglu(gateUp); }

    @Override public KvCache cache(AttentionShape shape, int slots, int capacity, int before, DType dtype) {
        return reads(dtype) && StepTiles.supports(shape)
                ? new KvCache(shape, slots, capacity, before, dtype, Device.CPU, KvCache.TILE)
                : super.cache(shape, slots, capacity, before, dtype);
    }

    @Override
    public DecodeAttention decodeAttention(KvCache cache, int first, int rows, Optional<Rotation> rotation,
            Tensor newest) {
        if (!cache.separate()) { return super.decodeAttention(cache, first, rows, rotation, newest); }
        StepRows stepRows = StepRows.of(cache, first, rows);
        return (qkv, layer) -> VectorStepAttention.apply(plain(qkv), cache.kept(layer, first, stepRows),
                cache.shape(), rotation);
    }

    @Override public FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets) {
        return reads(scores) ? VectorScores.statistics(scores, targets.toLongs()) : super.statistics(scores, targets);
    }

    @Override public Tensor scoresGradient(FusedCrossEntropy read, Tensor byLogProbs, Tensor byMeanLogProbs,
            Optional<Tensor> byEntropy) {
        if (!reads(read.scores())) { return super.scoresGradient(read, byLogProbs, byMeanLogProbs, byEntropy); }
        float[] none = new float[0];
        VectorScores.gradient(read.scores(), read.targets().toLongs(), read.normaliser().toFloats(),
                new VectorScores.Derivatives(byLogProbs.toFloats(), byMeanLogProbs.toFloats(),
                        byEntropy.map(Tensor::toFloats).orElse(none),
                        byEntropy.map(any -> read.readings().entropy().toFloats()).orElse(none)));
        return read.scores();
    }

    @Override public Tensor restricted(Tensor scores, FusedCrossEntropy.Support support, double outside) {
        if (!reads(scores)) { return super.restricted(scores, support, outside); }
        VectorScores.restrict(scores, support, (float) outside);
        return scores;
    }

    @Override public void dequantise(QuantisedMatrix matrix, long first, Tensor target) {
        if (matrix instanceof PackedMatrix packed) {
            packed.read(first, target);
        } else {
            super.dequantise(matrix, first, target);
        }
    }

    @Override public Tensor quantisedProduct(Tensor x, List<? extends QuantisedMatrix> parts) {
        return PackedWeight.of(parts).filter(weight -> weight.supports(x)).map(weight -> weight.product(x, false))
                .orElseGet(() -> super.quantisedProduct(x, parts));
    }

    @Override public Tensor quantisedGradient(Tensor gradient, List<? extends QuantisedMatrix> parts) {
        return PackedWeight.of(parts).filter(weight -> weight.supportsGradient(gradient))
                .map(weight -> weight.inputGradient(gradient))
                .orElseGet(() -> super.quantisedGradient(gradient, parts));
    }

    /**
     * Updates parameters with float32 state in one pass over memory, which also reads a bfloat16 gradient and writes a
     * bfloat16 weight.
     */
    @Override public void adamW(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale) {
        if (!Machine.vectors()) {
            super.adamW(parts, rule, gradientScale);
            return;
        }
        List<AdamPart> fast = new ArrayList<>();
        List<AdamPart> others = new ArrayList<>();
        parts.forEach(part -> (rule.decoupled() && onePass(part) ? fast : others).add(part));
        VectorOptim.adamW(fast, rule, gradientScale);
        super.adamW(others, rule, gradientScale);
    }

    private static boolean onePass(AdamPart part) {
        return part.largest().isEmpty() && reads(part.weight(), part.gradient(), part.first(), part.second())
                && Stream.of(part.weight(), part.first(), part.second())
                        .allMatch(tensor -> tensor.dtype() == DType.FLOAT32)
                && part.rounded().stream().allMatch(narrow -> reads(narrow) && narrow.dtype() == DType.BFLOAT16);
    }

    @Override public void adamW8bit(BlockwiseAdam.Part part, AdamPart.Rule rule, double gradientScale) {
        if (reads(part.weight(), part.gradient()) && part.first().codes().isPlain()) {
            BlockwiseAdam.fused(part, rule, gradientScale);
        } else {
            super.adamW8bit(part, rule, gradientScale);
        }
    }

    @Override public double sumOfSquares(List<Tensor> tensors) {
        return Machine.vectors()
                ? VectorOptim.sumOfSquares(tensors.stream().filter(CpuKernels::reads).toList())
                        + super.sumOfSquares(tensors.stream().filter(tensor -> !reads(tensor)).toList())
                : super.sumOfSquares(tensors);
    }

    @Override public boolean vectorised(Tensor tensor) { return inLanes(tensor); }

    @Override public boolean multipliesPacked() { return Machine.vectors() || NativeKernels.isLoaded(); }

    @Override public int workers() { return Engine.threads(); }
}
