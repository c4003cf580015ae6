package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.fused.FusedOps;
import dev.hone.tensor.kernel.ReferenceAttention.Padded;
import dev.hone.tensor.quantised.QuantisedMatrix;
import org.bytedeco.pytorch.global.torch;

/**
 * {@link Kernels} in plain libtorch ops, for every device and type. The other implementations are compared with it.
 */
class ReferenceKernels implements Kernels {
    private static final double LOWEST_HALF = -65_504;
    /** Number of squares that are added in float32 before float64 adds the sums. */
    private static final long ROW = 16_384;
    /** Piece size on the CPU. Intermediate results of several elementwise ops stay in the processor cache. */
    private static final long CACHED = 1 << 20;
    /**
     * Piece size on other devices. Launching a kernel costs more than memory traffic, so this only limits temporary
     * memory.
     */
    private static final long BOUNDED = 1 << 25;
    /**
     * Bytes of a dequantised weight per piece, as a multiple of {@link #piece}; the product reads them from the cache.
     */
    private static final long FORWARD = 4;
    /**
     * As {@link #FORWARD}, for the gradient. It is larger, because each piece of the weight updates the whole gradient.
     */
    static final long BACKWARD = 16;

    final Device device;

    ReferenceKernels(Device device) { this.device = device; }

    @Override public Result rmsNorm(Tensor x, Tensor weight, double epsilon) {
        DType wide = x.dtype().wide();
        Tensor inverse = Scope.tidy(() -> x.to(wide).square().mean(-1, true).add(epsilon).rsqrt()); // [R, 1]
        Tensor y = Scope.tidy(() -> x.to(wide).mul(inverse).to(x.dtype()).mul(weight).to(x.dtype()));
        return new Result(y, gradient -> {
            Tensor normed = x.to(wide).mul(inverse);
            Tensor inner = gradient.to(wide).mul(weight);
            Tensor along = inner.mul(normed).mean(-1, true);
            return List.of(inner.sub(normed.mul(along)).mul(inverse).to(x.dtype()),
                    gradient.to(wide).mul(normed).sum(0, false));
        });
    }

    @Override public Result layerNorm(List<Tensor> inputs, double epsilon) {
        return Result.of(false, inputs,
                given -> Native.layerNorm(given.get(0), given.get(1), given.stream().skip(2).findFirst(), epsilon));
    }

    @Override public Result means(Tensor x, int[] starts) {
        int[] owners = new int[starts[starts.length - 1]];
        float[] shares = new float[starts.length - 1];
        for (int n = 0; n < shares.length; n++) {
            Arrays.fill(owners, starts[n], starts[n + 1], n);
            shares[n] = 1f / (starts[n + 1] - starts[n]);
        }
        Tensor owner = Tensors.indices(owners, x.device());
        Tensor share = Scope.tidy(() -> Tensors.of(shares, shares.length, 1).to(x.dtype().wide()).to(x.device()));
        return new Result(Scope.tidy(() -> {
            Tensor sums = Tensors.zeros(share.dtype(), x.device(), shares.length, x.size(1));
            sums.indexAddInPlace(0, owner, x.narrow(0, 0, owners.length).to(share.dtype()));
            return sums.mul(share);
        }), gradient -> {
            Tensor whole = Tensors.zerosLike(x);
            whole.narrow(0, 0, owners.length).copyFrom(gradient.mul(share).indexSelect(0, owner));
            return List.of(whole);
        });
    }

    @Override public Tensor gelu(Tensor x) { return Tensor.wrap(torch.gelu(x.raw(), "none")); }

    @Override public Result swiglu(Tensor gateUp) {
        long width = gateUp.size(1) / 2;
        Tensor y = Scope.tidy(() -> {
            Tensor active = gateUp.narrow(1, 0, width).silu();
            active.mulInPlace(gateUp.narrow(1, width, width));
            return active;
        });
        return new Result(y, gradient -> {
            Tensor gate = gateUp.narrow(1, 0, width);
            Tensor whole = Tensors.empty(gateUp.dtype(), gateUp.device(), gateUp.shape());
            whole.narrow(1, width, width).copyFrom(gate.silu().mul(gradient));
            Tensor inner = gradient.mul(gateUp.narrow(1, width, width));
            whole.narrow(1, 0, width).copyFrom(Tensor.wrap(torch.silu_backward(inner.raw(), gate.raw())));
            return List.of(whole);
        });
    }

    @Override public Dropout dropout(Tensor x, double probability, RandomKey random) {
        Tensor mask = random.dropout(probability, x);
        return new Dropout(mask, () -> x.mul(mask), (sum, gradient) -> sum.addInPlace(gradient.mul(mask)));
    }

    @Override public Attention attention(Attention.Plan plan) {
        return new ReferenceAttention(plan, Padded.weights(plan), new Padded(plan, device),
                rotary(plan.shape(), plan.rotation()));
    }

    @Override public KvCache cache(AttentionShape shape, int slots, int capacity, int before, DType dtype) {
        return new KvCache(shape, slots, capacity, before, dtype, device, 1);
    }

    @Override
    public DecodeAttention decodeAttention(KvCache cache, int first, int rows, Optional<Rotation> rotation,
            Tensor newest) {
        return ReferenceAttention.decode(cache, first, rows, rotation, rotary(cache.shape(), rotation), newest);
    }

    /** Returns the op that splits and rotates heads; empty if plain ops are used. */
    Optional<FusedOps.Rotary> rotary(AttentionShape shape, Optional<Rotation> rotation) { return Optional.empty(); }

    @Override public FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets) {
        return composedStatistics(scores, targets, TokenStatistic.ALL);
    }

    /** Frees each intermediate result [R, V] as soon as possible, because these are the largest tensors of a step. */
    static FusedCrossEntropy.Statistics composedStatistics(Tensor scores, Tensor targets, Set<TokenStatistic> wanted) {
        try (Tensor wide = scores.to(scores.dtype().wide())) {
            Tensor column = Scope.tidy(() -> wide.logSumExp(-1, true));
            Tensor normaliser = column.squeeze(1);
            Tensor logProbs = wide.gather(1, targets.unsqueeze(1)).squeeze(1).sub(normaliser);
            Tensor means = wide.mean(-1, false);
            BiFunction<TokenStatistic, Supplier<Tensor>, Tensor> optional = (statistic, compute) -> Scope
                    .tidy(wanted.contains(statistic) ? compute : () -> means.mul(Double.NaN));
            Tensor entropy = optional.apply(TokenStatistic.ENTROPY, () -> {
                Tensor weighted = Scope.tidy(() -> wide.sub(column).exp());
                weighted.mulInPlace(wide);
                return normaliser.sub(weighted.sum(-1, false));
            });
            Tensor correct = optional.apply(TokenStatistic.CORRECT, () -> wide.argmax(1).eq(targets).to(DType.FLOAT32));
            Tensor collisions = optional.apply(TokenStatistic.COLLISIONS,
                    () -> Scope.tidy(() -> wide.sub(column).mul(2)).logSumExp(-1, false));
            return new FusedCrossEntropy.Statistics(logProbs, means.sub(normaliser), entropy, correct, collisions,
                    means, normaliser);
        }
    }

    @Override public Tensor scoresGradient(FusedCrossEntropy read, Tensor byLogProbs, Tensor byMeanLogProbs,
            Optional<Tensor> byEntropy) {
        Tensor scores = read.scores();
        Tensor normaliser = read.normaliser();
        Tensor target = byLogProbs.to(normaliser.dtype()).unsqueeze(1);
        Tensor mean = byMeanLogProbs.to(normaliser.dtype()).unsqueeze(1);
        Tensor logProbs = Scope.tidy(() -> scores.to(normaliser.dtype()).sub(normaliser.unsqueeze(1)));
        Tensor gradient = logProbs.exp();
        Tensor factor = target.add(mean).neg();
        gradient.mulInPlace(byEntropy.map(given -> factor.sub(logProbs.add(read.readings().entropy().unsqueeze(1))
                .mul(given.to(normaliser.dtype()).unsqueeze(1)))).orElse(factor));
        gradient.addInPlace(mean.div(scores.size(1)));
        gradient.scatterAddInPlace(1, read.targets().unsqueeze(1), target);
        return gradient.to(scores.dtype());
    }

    @Override public Tensor sample(Tensor allowed, Tensor policy, double temperature, double[] uniform) {
        Tensor some = scaled(allowed, temperature);
        Tensor weights = some.exp();
        Tensor tokens = (temperature == 0 ? allowed.argmax(1) : draw(weights, uniform)).unsqueeze(1);
        Tensor logProbs = some.gather(1, tokens).sub(weights.sum(1, true).log());
        Tensor whole = logProbs;
        if (policy != allowed) {
            Tensor all = scaled(policy, temperature);
            whole = all.gather(1, tokens).sub(all.exp().sum(1, true).log());
        }
        return Tensors.cat(Stream.of(tokens, logProbs, whole).map(each -> each.to(DType.FLOAT64)).toList(), 1);
    }

    /** The logits in float32, divided by the temperature, with a maximum of 0. */
    private static Tensor scaled(Tensor logits, double temperature) {
        Tensor shifted = logits.sub(logits.max(1, true).to(DType.FLOAT32));
        return temperature == 0 || temperature == 1 ? shifted : shifted.div(temperature);
    }

    /** The first possible token of each row whose cumulative weight exceeds the random share. */
    private static Tensor draw(Tensor weights, double[] uniform) {
        Tensor sums = weights.to(DType.FLOAT64).cumsum(1);
        Tensor share = sums.narrow(1, sums.size(1) - 1, 1)
                .mul(Tensors.of(uniform, uniform.length, 1).to(weights.device()));
        return sums.gt(share).mul(weights.gt(0)).to(DType.UINT8).argmax(1);
    }

    @Override public Tensor restricted(Tensor scores, FusedCrossEntropy.Support support, double outside) {
        int width = Math.toIntExact(scores.size(1));
        LongStream.Builder some = LongStream.builder();
        LongStream.Builder whole = LongStream.builder();
        for (long row = 0; row < scores.size(0); row++) {
            long start = row * width;
            support.ids(row, width).ifPresentOrElse(ids -> { for (int id : ids) { some.add(start + id); } },
                    () -> whole.add(start / width));
        }
        Tensor all = Tensors.empty(scores.dtype(), device, scores.shape());
        all.fill(scores.dtype() == DType.FLOAT16 ? Math.max(outside, LOWEST_HALF) : outside);
        copy(scores, all, whole.build().toArray());
        copy(scores.reshape(-1), all.view(-1), some.build().toArray());
        return all;
    }

    /** Copies some rows. Only their indices come from the host. */
    private void copy(Tensor from, Tensor to, long[] rows) {
        if (rows.length == 0) { return; }
        Tensor places = Tensors.of(rows).to(device);
        to.indexCopyInPlace(0, places, from.indexSelect(0, places));
    }

    @Override public void dequantise(QuantisedMatrix matrix, long first, Tensor target) {
        matrix.requireTarget(first, target);
        long step = Math.max(1, 4 * piece() / matrix.columns() / matrix.rowStep()) * matrix.rowStep();
        for (long row = 0; row < target.size(0); row += step) {
            try (Scope scope = Scope.open()) {
                long height = Math.min(step, target.size(0) - row);
                target.narrow(0, row, height).copyFrom(matrix.dense(first + row, height));
            }
        }
    }

    @Override public Tensor quantisedProduct(Tensor x, List<? extends QuantisedMatrix> parts) {
        long outputs = parts.stream().mapToLong(QuantisedMatrix::rows).sum();
        Tensor y = Tensors.empty(x.dtype(), device, x.size(0), outputs);
        eachPiece(parts, x.dtype(), FORWARD,
                (dense, column) -> y.narrow(1, column, dense.size(0)).copyFrom(x.matmul(dense.t())));
        return y;
    }

    /** Adds the results of all pieces in float32, which is as exact as one product. */
    @Override public Tensor quantisedGradient(Tensor gradient, List<? extends QuantisedMatrix> parts) {
        Tensor byX = Tensors.zeros(gradient.dtype().wide(), device, gradient.size(0), parts.getFirst().columns());
        eachPiece(parts, gradient.dtype(), BACKWARD,
                (dense, column) -> byX.addInPlace(gradient.narrow(1, column, dense.size(0)).matmul(dense)));
        return byX.to(gradient.dtype());
    }

    /**
     * Dequantises the parts piece by piece into the same memory. {@code body} receives each piece and the index of its
     * first row among the rows of all parts.
     */
    private void eachPiece(List<? extends QuantisedMatrix> parts, DType dtype, long share,
            ObjLongConsumer<Tensor> body) {
        long before = 0;
        for (QuantisedMatrix part : parts) {
            long fitting = Math.max(1, share * piece() / dtype.bytes() / part.columns() / part.rowStep())
                    * part.rowStep();
            long step = Math.min(fitting, part.rows());
            try (Scope scope = Scope.open()) {
                Tensor scratch = Tensors.empty(dtype, device, step, part.columns());
                for (long first = 0; first < part.rows(); first += step) {
                    try (Scope inner = Scope.open()) {
                        Tensor dense = scratch.narrow(0, 0, Math.min(step, part.rows() - first));
                        dequantise(part, first, dense);
                        body.accept(dense, before + first);
                    }
                }
            }
            before += part.rows();
        }
    }

    @Override public void adamW(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale) {
        for (AdamPart part : parts) {
            for (long from = 0; from < part.weight().count(); from += piece()) {
                try (Scope scope = Scope.open()) {
                    step(part.piece(from, Math.min(piece(), part.weight().count() - from)), rule, gradientScale);
                }
            }
        }
    }

    private void step(AdamPart part, AdamPart.Rule rule, double gradientScale) {
        Tensor near = part.gradient().to(device).to(part.weight().dtype());
        Native.fusedAdam(part.state(gradientScale == 1 ? near : near.mul(gradientScale)), part.largest(), part.step(),
                numbers(rule, part), rule.decoupled());
        part.rounded().ifPresent(narrow -> narrow.copyFrom(part.weight()));
    }

    /** Returns the hyperparameters in the order of libtorch's kernel. */
    static double[] numbers(AdamPart.Rule rule, AdamPart part) {
        return new double[]{rule.learningRate(), rule.beta1(), rule.beta2(), part.weightDecay(), rule.epsilon()};
    }

    @Override public void adamW8bit(BlockwiseAdam.Part part, AdamPart.Rule rule, double gradientScale) {
        BlockwiseAdam.composed(part, rule, gradientScale);
    }

    @Override public double sumOfSquares(List<Tensor> tensors) {
        try (Scope scope = Scope.open()) {
            List<Tensor> rows = new ArrayList<>();
            tensors.forEach(tensor -> addRows(tensor, rows));
            return rows.isEmpty() ? 0 : Arrays.stream(Tensors.cat(rows, 0).toDoubles()).sum();
        }
    }

    private void addRows(Tensor tensor, List<Tensor> rows) {
        Tensor flat = tensor.reshape(-1);
        DType wide = tensor.dtype().wide();
        for (long start = 0; start < flat.count(); start += piece()) {
            long begin = start;
            long length = Math.min(piece(), flat.count() - start);
            long whole = length / ROW * ROW;
            if (whole > 0) {
                rows.add(Scope.tidy(() -> flat.narrow(0, begin, whole).to(wide).view(-1, ROW).square().sum(1, false)
                        .to(DType.FLOAT64)));
            }
            if (whole < length) {
                rows.add(Scope.tidy(() -> flat.narrow(0, begin + whole, length - whole).to(wide).square()
                        .sum(0, true).to(DType.FLOAT64)));
            }
        }
    }

    @Override public long piece() { return device.isCpu() ? CACHED : BOUNDED; }

    @Override public int workers() { return 1; }
}
