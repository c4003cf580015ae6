package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Native;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;

/**
 * {@link Kernels} with libtorch's fused ops for CUDA devices. It uses plain ops if a {@link FastPath} is switched off or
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

    @Override public Optional<Result> fusedLayerNorm(List<Tensor> inputs, double epsilon) {
        if (!paths.contains(FastPath.FUSED_NORMS)) { return Optional.empty(); }
        return Optional.of(Result.of(false, inputs,
                given -> Native.layerNorm(given.get(0), given.get(1), given.stream().skip(2).findFirst(), epsilon)));
    }

    @Override public boolean replays() { return paths.contains(FastPath.DECODE_GRAPHS); }

    @Override
    public FusedCrossEntropy.Statistics statistics(Tensor scores, Tensor targets, Set<TokenStatistic> wanted) {
        return composedStatistics(scores, targets, wanted);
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
        Tensor own = newest.narrow(0, first, rows);
        Tensor used = Scope.tidy(() -> own.add(Tensors.of(new long[]{1}).squeeze(0)).unsqueeze(1)
                .expand(rows, shape.keyHeads()).to(DType.INT32).reshape(-1));
        Native.Lengths queries = new Native.Lengths(multiples(1, sequences), 1);
        Native.Lengths keys = new Native.Lengths(multiples(cache.width(), sequences), cache.room());
        return ReferenceAttention.decode(cache, first, rotation, own, (heads, layer) -> {
            KeysValues kept = cache.flat(layer, first, rows);
            return Native.flashDecoding(heads.reshape(sequences, shape.group(), shape.size()).contiguous(),
                    kept.keys(), kept.values(), queries, keys, used, shape.windows().get(layer), shape.scale())
                    .reshape(rows, -1);
        });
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
                plan.shape().windows().get(call.layer()), plan.shape().scale()).reshape(plan.tokens(), -1));
    }

    private Native.Lengths lengths(int[] starts) {
        int longest = IntStream.range(1, starts.length).map(n -> starts[n] - starts[n - 1]).max().orElse(0);
        return new Native.Lengths(Scope.tidy(() -> Tensors.indices(starts, device).to(DType.INT32)), longest);
    }
}
