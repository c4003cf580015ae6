package dev.hone.tensor.kernel;

import static dev.hone.tensor.Tensors.as;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.AttentionKernels;
import dev.hone.tensor.natives.NativeKernels;

/**
 * {@link Attention} in {@link AttentionKernels}, without padding. In libtorch, each sequence needs dozens of ops, which take
 * longer than the arithmetic of a short one. The kernels compute in float32. Backward needs only qkv,
 * and widens it again.
 */
final class NativeAttention implements Attention {
    /** With more keys, a head no longer fits into the processor's cache, and libtorch's products catch up. */
    static final int MOST_KEYS = 512;
    /** One thread computes a key head of a sequence. With more threads for each, libtorch's products use them better. */
    private static final int MOST_THREADS = 4;
    /** Sequences differ in length, so each thread gets several pieces of the work. */
    private static final int PIECES = 16;

    private final Plan plan;
    private final Optional<Rotation> rotation;
    private final AttentionShape shape;
    private final AttentionKernels.Sequences sequences;

    NativeAttention(Plan plan) {
        this.plan = plan;
        this.rotation = plan.rotation().map(all -> all.rows(0, plan.tokens()).wide());
        this.shape = plan.shape();
        int[] keyStarts = new int[plan.sequences() + 1];
        for (int n = 0; n < plan.sequences(); n++) {
            Objects.checkFromToIndex(plan.starts()[n], plan.starts()[n + 1], plan.tokens());
            keyStarts[n + 1] = keyStarts[n] + plan.ahead(n) + plan.length(n);
        }
        int[] keyRows = IntStream.range(0, plan.sequences()).flatMap(plan::keys).toArray();
        for (int row : keyRows) { Objects.checkIndex(row, plan.tokens()); }
        this.sequences = new AttentionKernels.Sequences(plan.starts(), keyStarts, keyRows);
    }

    /** Whether the kernels suit a plan. */
    static boolean supports(Plan plan) {
        return NativeKernels.isLoaded() && plan.dropout() == 0 && plan.learned() == 0
                && plan.tokens() > 0 && plan.later().length == 0
                && ParallelFor.threads() <= MOST_THREADS * plan.sequences() * plan.shape().keyHeads()
                && IntStream.range(0, plan.sequences()).allMatch(n -> plan.ahead(n) + plan.length(n) <= MOST_KEYS)
                && plan.rotation().stream().allMatch(rotation -> 2 * rotation.pairs() <= plan.shape().size()
                        && isMatrix(rotation.cosines(), plan.tokens(), rotation.pairs())
                        && isMatrix(rotation.sines(), plan.tokens(), rotation.pairs()));
    }

    private static boolean isMatrix(Tensor tensor, long rows, long columns) {
        return Lines.supports(tensor) && tensor.rank() == 2 && tensor.size(0) >= rows
                && tensor.size(1) == columns;
    }

    /** The rows of all tokens in float32. */
    private Tensor checked(Tensor rows, long columns) {
        Tensor matrix = rows.size(0) > plan.tokens() || !rows.isPlain()
                ? rows.narrow(0, 0, plan.tokens()).contiguous()
                : rows;
        if (!isMatrix(matrix, plan.tokens(), columns)) {
            throw new IllegalArgumentException(
                    "attention of " + rows.describe() + ": expected " + columns
                            + " columns in float32 or bfloat16 on the CPU");
        }
        return as(DType.FLOAT32, matrix);
    }

    @Override public Kernels.Result attend(Tensor rows, Call call) {
        Tensor qkv = call.keeps() ? rows.detach() : rows; // the caller may close its handle
        return new Kernels.Result(Scope.tidy(() -> as(qkv.dtype(), forward(checked(qkv, shape.width()), call.layer()))),
                gradient -> List.of(Scope.tidy(() -> as(qkv.dtype(), backward(checked(qkv, shape.width()),
                        call.layer(), checked(gradient, shape.attended().count()))))));
    }

    private Tensor forward(Tensor qkv, int layer) {
        Tensor out = Tensors.empty(DType.FLOAT32, qkv.device(), plan.tokens(), shape.attended().count());
        try (Arena arena = Arena.ofConfined()) {
            AttentionKernels kernels = kernels(arena, qkv, layer);
            Optional<Tensor> seen = plan.slots().map(_ -> keysAndValues(qkv));
            long outAddress = address(out);
            long seenAddress = seen.map(NativeAttention::address).orElse(0L);
            int pieces = pieces();
            ParallelFor.forRows(plan.tokens(), pieces,
                    piece -> kernels.forward(piece, pieces, outAddress, seenAddress));
            plan.slots().ifPresent(slots -> fill(slots, layer, seen.orElseThrow()));
        }
        return out;
    }

    private Tensor backward(Tensor qkv, int layer, Tensor gradient) {
        Tensor result = Tensors.zeros(DType.FLOAT32, gradient.device(), plan.tokens(), shape.width());
        try (Arena arena = Arena.ofConfined()) {
            AttentionKernels kernels = kernels(arena, qkv, layer);
            long byOut = address(gradient);
            long bySeen = address(keysAndValues(gradient));
            long byQkv = address(result);
            int pieces = pieces();
            ParallelFor.each(pieces, piece -> kernels.backward(piece, pieces, byOut, bySeen, byQkv));
            ParallelFor.each(2 * shape.keyHeads(), matrix -> kernels.sum(matrix, bySeen, byQkv));
        }
        return result;
    }

    private void fill(Slots slots, int layer, Tensor seen) {
        KeysValues all = new KeysValues(seen.select(0, 0), seen.select(0, 1));
        ParallelFor.each(Math.min(slots.count(), sequences.count()), n -> {
            try (Scope scope = Scope.open()) {
                slots.cache().fill(layer, slots.first() + n, all.part(sequences.keyStarts()[n], sequences.keys(n)));
            }
        });
    }

    private AttentionKernels kernels(Arena arena, Tensor qkv, int layer) {
        var heads = new AttentionKernels.Heads(shape.keyHeads(), shape.group(), shape.size(), place(shape.queries()),
                place(shape.keys()), place(shape.values()), shape.windows().get(layer), plan.causal(), shape.scale());
        AttentionKernels.Angles angles = rotation.map(given -> new AttentionKernels.Angles(address(given.cosines()),
                address(given.sines()), given.pairs(), given.adjacent())).orElse(AttentionKernels.Angles.NONE);
        return new AttentionKernels(arena, address(qkv), heads, angles, sequences);
    }

    private AttentionKernels.Place place(AttentionShape.Columns columns) {
        return new AttentionKernels.Place(columns.first(),
                columns.runs() > 1 ? columns.step() : columns.width() / shape.keyHeads());
    }

    private Tensor keysAndValues(Tensor like) {
        return Tensors.empty(DType.FLOAT32, like.device(), 2, shape.keyHeads(), sequences.keyRows().length,
                shape.size());
    }

    private int pieces() {
        int threads = ParallelFor.threads();
        return threads == 1 ? 1 : Math.min(sequences.count() * shape.keyHeads(), PIECES * threads);
    }

    private static long address(Tensor tensor) { return tensor.memory().address(); }
}
