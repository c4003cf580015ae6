package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.natives.LayerKernels;
import dev.hone.tensor.natives.NativeKernels;

/** Bidirectional {@link Attention} without a gradient. It reads each sequence in place, so it needs no padding or mask. */
record EncoderAttention(Attention.Plan plan) implements Attention {
    /** The keys of a longer sequence leave the processor's cache, and libtorch's blocks are faster. */
    private static final int LONGEST = 512;
    /** Tasks per thread; several, because sequences differ in length. */
    private static final int PARTS = 2;

    static boolean supports(Plan plan) {
        AttentionShape shape = plan.shape();
        boolean plain = !plan.causal() && plan.dropout() == 0 && plan.learned() == 0 && plan.rotation().isEmpty()
                && plan.slots().isEmpty() && shape.scores().linear() && !shape.interleaved()
                && shape.windows().stream().allMatch(window -> window == 0);
        return plain && NativeKernels.isLoaded() && plan.dtype().wide() == DType.FLOAT32
                && shape.size() % NativeKernels.lanes() == 0
                && IntStream.range(0, plan.sequences()).allMatch(n -> !plan.isBranch(n) && plan.length(n) <= LONGEST);
    }

    @Override public Kernels.Result attend(Tensor rows, Call call) {
        AttentionShape shape = plan.shape();
        if (rows.dtype() != plan.dtype() || !Arrays.equals(rows.shape(), new long[]{plan.tokens(), shape.width()})) {
            throw new IllegalArgumentException("attention of " + rows.describe() + ": expected " + plan.tokens()
                    + " rows of " + shape.width() + " numbers in " + plan.dtype());
        }
        return new Kernels.Result(Scope.tidy(() -> attend(rows.to(DType.FLOAT32)).to(rows.dtype())), _ -> {
            throw new IllegalStateException("the gradient of an attention for inference: use Kernels.attention");
        });
    }

    private Tensor attend(Tensor rows) {
        AttentionShape shape = plan.shape();
        Tensor out = Tensors.empty(DType.FLOAT32, rows.device(), plan.tokens(), (long) shape.heads() * shape.size());
        int heads = plan.sequences() * shape.heads();
        int parts = Math.min(heads, PARTS * ParallelFor.threads());
        long room = LayerKernels.scratch(IntStream.range(0, plan.sequences()).map(plan::length).max().orElse(0),
                shape.size());
        long scratch = Tensors.empty(DType.FLOAT32, rows.device(), parts, room).memory().address();
        long qkv = CpuKernels.plain(rows).memory().address();
        long result = out.memory().address();
        ParallelFor.forRows(plan.tokens(), parts, part -> {
            for (int head = part; head < heads; head += parts) {
                attend(head / shape.heads(), head % shape.heads(), qkv, result, scratch + part * room * Float.BYTES);
            }
        });
        return out;
    }

    private void attend(int sequence, int head, long qkv, long out, long scratch) {
        AttentionShape shape = plan.shape();
        long first = plan.starts()[sequence];
        long headBytes = (long) shape.size() * Float.BYTES;
        long row = qkv + first * shape.width() * Float.BYTES;
        long keys = row + (shape.heads() + head / shape.group()) * headBytes;
        LayerKernels.attend(
                new LayerKernels.Head(row + head * headBytes, keys, keys + shape.keyHeads() * headBytes, shape.width(),
                        plan.length(sequence), shape.size()),
                (float) shape.scale(), out + (first * shape.heads() + head) * headBytes,
                (long) shape.heads() * shape.size(), scratch);
    }
}
