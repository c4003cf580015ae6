package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.fused.FusedOps;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * {@link Kernels} with libtorch's fused ops and {@link FusedOps}. It uses plain ops if a {@link FastPath} is switched off or
 * does not support the input, such as float32 or dropout for flash attention.
 */
final class CudaKernels extends ReferenceKernels {
    private static final int LARGEST_HEAD = 256;
    /** The limit of a kernel's grid for the sequences of flash attention. */
    private static final int MOST_SEQUENCES = 65_535;

    private final Set<FastPath> paths;

    CudaKernels(Device device, Set<FastPath> paths) {
        super(device);
        this.paths = paths;
    }

    /**
     * Uses one fused op for each direction. Backward repeats the forward op, which is cheaper than keeping its
     * intermediate results.
     */
    @Override public Result rmsNorm(Tensor x, Tensor weight, double epsilon) {
        if (!paths.contains(FastPath.FUSED_NORMS)) { return super.rmsNorm(x, weight, epsilon); }
        return Result.of(false, List.of(x, weight),
                given -> Native.rmsNorm(given.getFirst(), given.getLast(), epsilon));
    }

    @Override public boolean replays() { return paths.contains(FastPath.DECODE_GRAPHS); }

    @Override
    public FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets, Set<TokenStatistic> wanted) {
        Optional<FusedOps> ops = fused(FastPath.CROSS_ENTROPY, scores);
        if (ops.isEmpty()) { return composedStatistics(scores, targets, wanted); }
        Tensor all = ops.get().crossEntropy(scores, targets);
        return new FusedCrossEntropy.Statistics(all.select(0, 0), all.select(0, 1), all.select(0, 2), all.select(0, 3),
                all.select(0, 4), all.select(0, 5), all.select(0, 6));
    }

    /** Returns Hone's kernels if a path is on and supports the tensors. */
    private Optional<FusedOps> fused(FastPath path, Tensor... tensors) {
        return paths.contains(path)
                && Stream.of(tensors).allMatch(each -> each.device().equals(device) && FusedOps.supports(each))
                        ? CudaModule.of(device).map(launcher -> new FusedOps(launcher, device))
                        : Optional.empty();
    }

    @Override public Tensor scoresGradient(FusedCrossEntropy read, Tensor byLogProbs, Tensor byMeanLogProbs,
            Optional<Tensor> byEntropy) {
        Optional<FusedOps> ops = fused(FastPath.CROSS_ENTROPY, read.scores());
        if (ops.isEmpty()) { return super.scoresGradient(read, byLogProbs, byMeanLogProbs, byEntropy); }
        List<Tensor> ofRows = new ArrayList<>(List.of(read.normaliser(), byLogProbs, byMeanLogProbs));
        byEntropy.ifPresent(by -> ofRows.addAll(List.of(by, read.readings().entropy())));
        ops.get().crossEntropyGradient(read.scores(), read.targets(), ofRows);
        return read.scores();
    }

    @Override public Tensor sample(Tensor allowed, Tensor policy, double temperature, double[] uniform) {
        return fused(FastPath.SAMPLER, allowed, policy).map(ops -> ops.sample(allowed, policy, temperature, uniform))
                .orElseGet(() -> super.sample(allowed, policy, temperature, uniform));
    }

    @Override public Result swiglu(Tensor gateUp) {
        Optional<FusedOps> ops = fused(FastPath.SWIGLU, gateUp);
        if (ops.isEmpty() || !FusedOps.supportsWidth(gateUp.size(1) / 2)) { return super.swiglu(gateUp); }
        return new Result(ops.get().swiglu(gateUp), gradient -> List.of(ops.get().swigluGradient(gateUp, gradient)));
    }

    /** Keeps the dropped rows instead of the mask, which backward draws again. */
    @Override public Dropout dropout(Tensor x, double probability, RandomKey random) {
        Optional<FusedOps> ops = fused(FastPath.DROPOUT, x);
        if (ops.isEmpty()) { return super.dropout(x, probability, random); }
        long seed = random.nextSeed();
        Tensor dropped = ops.get().dropout(x, probability, seed, Optional.empty());
        return new Dropout(dropped, dropped::detach,
                (sum, gradient) -> ops.get().dropout(gradient.contiguous(), probability, seed, Optional.of(sum)));
    }

    @Override public Optional<Result> fusedHeadNorms(Tensor qkv, AttentionShape shape, FusedOps.HeadNorms norms) {
        return fused(FastPath.ROTATION, qkv, norms.queries(), norms.keys()).filter(_ -> fitsHeads(shape))
                .map(ops -> new Result(ops.headNorms(qkv, heads(shape), norms, Optional.empty()).getFirst(),
                        gradient -> ops.headNorms(qkv, heads(shape), norms, Optional.of(gradient))));
    }

    @Override Optional<FusedOps.Rotary> rotary(AttentionShape shape, Optional<Rotation> rotation) {
        Rotation angles = rotation.orElse(null);
        if (angles == null || angles.adjacent() || !FusedOps.supportsWidth(angles.pairs()) || !fitsHeads(shape)) {
            return Optional.empty();
        }
        return fused(FastPath.ROTATION, angles.cosines(), angles.sines())
                .map(ops -> new FusedOps.Rotary(ops, heads(shape), angles.cosines(), angles.sines()));
    }

    private static boolean fitsHeads(AttentionShape shape) {
        return !shape.interleaved() && !shape.scores().sinks() && FusedOps.supportsWidth(shape.size());
    }

    private static FusedOps.Heads heads(AttentionShape shape) {
        return new FusedOps.Heads(shape.heads(), shape.keyHeads(), shape.size());
    }

    @Override public boolean groupsProducts() { return paths.contains(FastPath.GROUPED_PRODUCTS); }

    @Override public void dequantise(QuantisedMatrix matrix, long first, Tensor target) {
        Optional<FusedOps> ops = fused(FastPath.NF4, target);
        if (ops.isPresent() && matrix instanceof Nf4Matrix nf4 && Integer.bitCount(nf4.block()) == 1
                && FusedOps.supportsWidth(nf4.block())) {
            matrix.requireTarget(first, target);
            ops.get().dequantise(nf4, first, target);
        } else {
            super.dequantise(matrix, first, target);
        }
    }

    @Override public Tensor quantisedProduct(Tensor x, List<? extends QuantisedMatrix> parts) {
        return dense(parts, x.dtype()).map(weight -> x.matmul(weight.t()))
                .orElseGet(() -> super.quantisedProduct(x, parts));
    }

    @Override public Tensor quantisedGradient(Tensor gradient, List<? extends QuantisedMatrix> parts) {
        return dense(parts, gradient.dtype()).map(gradient::matmul)
                .orElseGet(() -> super.quantisedGradient(gradient, parts));
    }

    /** All parts as one matrix, so that no partial products are copied or added; empty if it is too large. */
    private Optional<Tensor> dense(List<? extends QuantisedMatrix> parts, DType dtype) {
        long rows = parts.stream().mapToLong(QuantisedMatrix::rows).sum();
        long columns = parts.getFirst().columns();
        if (rows * columns * dtype.bytes() > BACKWARD * piece()) { return Optional.empty(); }
        Tensor whole = Tensors.empty(dtype, device, rows, columns);
        long first = 0;
        for (QuantisedMatrix part : parts) {
            dequantise(part, 0, whole.narrow(0, first, part.rows()));
            first += part.rows();
        }
        return Optional.of(whole);
    }

    @Override public void adamW8bit(BlockwiseAdam.Part part, AdamPart.Rule rule, double gradientScale) {
        Optional<FusedOps> ops = fused(FastPath.ADAM_8BIT, part.weight(), part.gradient(), part.first().largest());
        if (ops.isEmpty()) {
            super.adamW8bit(part, rule, gradientScale);
            return;
        }
        AdamPart.Factors by = rule.at(part.step(), part.weightDecay(), gradientScale);
        ops.get().adam8bit(part.weight(), part.gradient(),
                List.of(part.first().codes(), part.first().largest(), part.second().codes(), part.second().largest()),
                by.scale(), by.beta1(), by.rest1(), by.beta2(), by.rest2(), by.keep(), by.stepSize(),
                by.rootCorrection(), by.epsilon());
    }

    /** Updates small parameters together, up to one {@link #piece} at a time. */
    @Override public void adamW(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale) {
        Map<List<Object>, List<AdamPart>> groups = new LinkedHashMap<>();
        for (AdamPart part : parts) {
            if (!paths.contains(FastPath.FUSED_ADAM) || part.weight().count() > piece() / 2) {
                super.adamW(List.of(part), rule, gradientScale);
            } else {
                groups.computeIfAbsent(List.of(part.step(), part.weightDecay(), part.weight().dtype(),
                        part.gradient().dtype(), part.largest().isPresent(), part.rounded().map(Tensor::dtype)),
                        any -> new ArrayList<>()).add(part);
            }
        }
        for (List<AdamPart> group : groups.values()) {
            int first = 0;
            long numbers = 0;
            for (int next = 0; next < group.size(); next++) {
                numbers += group.get(next).weight().count();
                if (numbers > piece() / 2 || next == group.size() - 1) {
                    stepTogether(group.subList(first, next + 1), rule, gradientScale);
                    first = next + 1;
                    numbers = 0;
                }
            }
        }
    }

    /** @param parts with the same step, weight decay and types */
    private void stepTogether(List<AdamPart> parts, AdamPart.Rule rule, double gradientScale) {
        try (Scope scope = Scope.open()) {
            AdamPart first = parts.getFirst();
            Tensor all = Tensors.cat(each(parts, part -> part.gradient().to(device).reshape(-1)), 0)
                    .to(first.weight().dtype());
            if (gradientScale != 1) { all.mulInPlace(gradientScale); }
            List<Tensor> gradients = new ArrayList<>();
            long from = 0;
            for (AdamPart part : parts) {
                gradients.add(all.narrow(0, from, part.weight().count()).view(part.weight().shape()));
                from += part.weight().count();
            }
            List<Tensor> weights = each(parts, AdamPart::weight);
            Native.fusedAdamOfLists(List.of(weights, gradients, each(parts, AdamPart::first),
                    each(parts, AdamPart::second), parts.stream().flatMap(part -> part.largest().stream()).toList()),
                    first.step(), numbers(rule, first), rule.decoupled());
            if (first.rounded().isPresent()) {
                Native.copyAll(each(parts, part -> part.rounded().orElseThrow()), weights);
            }
        }
    }

    private static List<Tensor> each(List<AdamPart> parts, Function<AdamPart, Tensor> tensor) {
        return parts.stream().map(tensor).toList();
    }

    private static boolean fitsFlash(AttentionShape shape, DType dtype) {
        return (dtype == DType.BFLOAT16 || dtype == DType.FLOAT16) && shape.size() % 8 == 0
                && shape.size() <= LARGEST_HEAD && shape.scores().linear();
    }

    @Override public Attention attention(Attention.Plan plan) {
        return paths.contains(FastPath.FLASH_ATTENTION) && fitsFlash(plan.shape(), plan.dtype())
                && plan.isStrictlyCausal()
                && plan.dropout() == 0 ? flash(plan) : super.attention(plan);
    }

    /** Each key head of each row is one sequence for flash attention, which reads only the keys that the row has. */
    @Override
    public DecodeAttention decodeAttention(KvCache cache, int first, int rows, Optional<Rotation> rotation,
            Tensor newest) {
        AttentionShape shape = cache.shape();
        long sequences = (long) rows * shape.keyHeads();
        if (!paths.contains(FastPath.FLASH_DECODING) || !fitsFlash(shape, cache.dtype())
                || sequences > MOST_SEQUENCES) {
            return super.decodeAttention(cache, first, rows, rotation, newest);
        }
        Tensor positions = newest.narrow(0, first, rows);
        Tensor used = Scope.tidy(() -> positions.add(Tensors.of(new long[]{1}).squeeze(0)).unsqueeze(1)
                .expand(rows, shape.keyHeads()).to(DType.INT32).reshape(-1));
        Native.Lengths queries = new Native.Lengths(multiples(1, sequences), 1);
        KeyRanges all = new KeyRanges(new Native.Lengths(multiples(cache.width(), sequences), cache.room()), used);
        Map<Integer, KeyRanges> byWindow = shape.windows().stream().distinct()
                .collect(Collectors.toMap(window -> window, all::within));
        return ReferenceAttention.decode(cache, first, rotation, rotary(shape, rotation), positions, (heads, layer) -> {
            KeysValues kept = cache.flat(layer, first, rows);
            KeyRanges seen = Objects.requireNonNull(byWindow.get(shape.windows().get(layer)));
            return Native.flashDecoding(heads.reshape(sequences, shape.group(), shape.size()).contiguous(),
                    kept.keys(), kept.values(), queries, seen.keys, seen.used, 0, shape.scale()).reshape(rows, -1);
        });
    }

    /** Where the keys of each sequence begin, and their number, int32. */
    record KeyRanges(Native.Lengths keys, Tensor used) {
        /** Moves the starts, because flash attention with a window neither groups query heads nor splits keys. */
        KeyRanges within(int window) {
            if (window == 0 || keys.longest() <= window) { return this; }
            Tensor seen = used.maskedFill(used.gt(window), window);
            Tensor starts = keys.starts().copy();
            starts.narrow(0, 0, used.count()).addInPlace(used.sub(seen));
            return new KeyRanges(new Native.Lengths(starts, window), seen);
        }
    }

    /** 0, step, …, count · step as int32, without a copy from the host. */
    private Tensor multiples(long step, long count) {
        return Scope.tidy(() -> Tensors.range(0, (count + 1) * step, step, device).to(DType.INT32));
    }

    /** Computes all sequences at once by their cumulative lengths. Keys that branches share are copied. */
    private Attention flash(Attention.Plan plan) {
        int[] lengths = IntStream.range(0, plan.sequences()).map(n -> plan.ahead(n) + plan.length(n)).toArray();
        int[] keyStarts = new int[lengths.length + 1];
        for (int n = 0; n < lengths.length; n++) { keyStarts[n + 1] = keyStarts[n] + lengths[n]; }
        boolean apart = IntStream.range(0, lengths.length).allMatch(n -> plan.ahead(n) == 0);
        Optional<Tensor> seen = apart
                ? Optional.empty()
                : Optional.of(Tensors.indices(IntStream.range(0, lengths.length).flatMap(plan::keys).toArray(),
                        device));
        Native.Lengths queries = lengths(plan.starts());
        Native.Lengths keys = lengths(keyStarts);
        return new ReferenceAttention(plan, 0, (query, key, value, call) -> Native.flashAttention(query,
                seen.map(rows -> key.indexSelect(0, rows)).orElse(key).contiguous(),
                seen.map(rows -> value.indexSelect(0, rows)).orElse(value).contiguous(), queries, keys,
                plan.shape().windows().get(call.layer()), plan.shape().scale()).reshape(plan.tokens(), -1),
                rotary(plan.shape(), plan.rotation()));
    }

    private Native.Lengths lengths(int[] starts) {
        int longest = IntStream.range(1, starts.length).map(n -> starts[n] - starts[n - 1]).max().orElse(0);
        return new Native.Lengths(Scope.tidy(() -> Tensors.indices(starts, device).to(DType.INT32)), longest);
    }
}
