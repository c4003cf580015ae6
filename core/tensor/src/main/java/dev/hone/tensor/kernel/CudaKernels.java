package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Native;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * {@link Kernels} with libtorch's fused ops for CUDA devices. Attention uses plain ops if flash attention does not
 * support the input, such as float32 or dropout on attention weights, or if it fails a first trial on a few rows.
 */
final class CudaKernels extends ReferenceKernels {
    private static final int LARGEST_HEAD = 256;
    private static final System.Logger LOG = System.getLogger("dev.hone");
    private static final Map<Device, Optional<String>> TRIALS = new ConcurrentHashMap<>();

    CudaKernels(Device device) { super(device); }

    /**
     * Uses one fused op for each direction. Backward repeats the forward op, which is cheaper than keeping its
     * intermediate results.
     */
    @Override public Result rmsNorm(Tensor x, Tensor weight, double epsilon) {
        return Result.of(false, List.of(x, weight),
                given -> Native.rmsNorm(given.getFirst(), given.getLast(), epsilon));
    }

    @Override public Attention attention(Attention.Plan plan) {
        boolean narrow = plan.dtype() == DType.BFLOAT16 || plan.dtype() == DType.FLOAT16;
        boolean fits = plan.shape().size() % 8 == 0 && plan.shape().size() <= LARGEST_HEAD
                && plan.shape().scores().linear();
        return narrow && fits && plan.causal() && plan.dropout() == 0 && flashFailure(device).isEmpty()
                ? flash(plan)
                : super.attention(plan);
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

    /**
     * Returns why flash attention is unavailable on a device, or empty if it works. The first call runs a trial and
     * logs a failure.
     */
    static Optional<String> flashFailure(Device device) {
        if (device.equals(Device.META)) { return Optional.of("it has no numbers"); }
        return TRIALS.computeIfAbsent(device, key -> {
            Optional<String> failure = trial(key);
            failure.ifPresent(reason -> LOG.log(System.Logger.Level.WARNING, "flash attention is not used on " + key
                    + ", training is several times slower: " + reason));
            return failure;
        });
    }

    private static Optional<String> trial(Device device) {
        AttentionShape shape = new AttentionShape(2, 1, 64, List.of(0, 3));
        Attention.Plan plan = new Attention.Plan(shape, DType.BFLOAT16, new int[]{0, 5, 7}, new int[]{-1, 0},
                new int[]{0, 3}, 0, true, 0, Optional.empty(), Optional.empty());
        try (Scope scope = Scope.open()) {
            Tensor qkv = RandomKey.of(1).normal(1, DType.BFLOAT16, device, 7, shape.width());
            boolean equal = IntStream.range(0, 2).allMatch(layer -> {
                Attention.Call call = new Attention.Call(layer, 0, Optional.empty(), true);
                Result fused = new CudaKernels(device).flash(plan).attend(qkv, call);
                Result plain = new ReferenceKernels(device).attention(plan).attend(qkv, call);
                return near(fused.value(), plain.value()) && near(fused.gradient().apply(fused.value()).getFirst(),
                        plain.gradient().apply(plain.value()).getFirst());
            });
            return equal ? Optional.empty() : Optional.of("its results differ from those of plain ops");
        } catch (RuntimeException | LinkageError absent) {
            return Optional.of(String.valueOf(absent.getMessage()).lines().findFirst().orElse("no reason given"));
        }
    }

    private static boolean near(Tensor one, Tensor other) { return one.sub(other).abs().max().item() < 0.1; }
}
