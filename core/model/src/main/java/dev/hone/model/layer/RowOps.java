package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;

/** Differentiable ops that rearrange and gate the columns of rows [T, …]. */
public final class RowOps {
    private RowOps() {}

    /** Splits rows into adjacent blocks of columns. Do not {@linkplain Tape#free free} the blocks early. */
    public static List<Tensor> split(Tape tape, Tensor x, long... widths) { return split(tape, x, 1, widths); }

    /** As {@link #split}, for blocks of rows. */
    public static List<Tensor> splitRows(Tape tape, Tensor x, long... counts) { return split(tape, x, 0, counts); }

    private static List<Tensor> split(Tape tape, Tensor x, int axis, long[] sizes) {
        List<Tensor> parts = new ArrayList<>();
        long first = 0;
        for (long size : sizes) {
            try (Tensor block = x.narrow(axis, first, size)) {
                parts.add(block.contiguous());
            }
            first += size;
        }
        if (tape.requiresGrad(x)) {
            parts.forEach(tape::track);
            tape.last(() -> {
                try (Scope scope = Scope.open()) {
                    tape.addGradient(x, Tensors.cat(parts.stream().map(tape::gradient).toList(), axis));
                }
                parts.forEach(Tensor::close);
            });
        }
        return parts;
    }

    /** Joins blocks of columns. */
    public static Tensor join(Tape tape, List<Tensor> parts) {
        Tensor joined = Tensors.cat(parts, 1);
        if (parts.stream().noneMatch(tape::requiresGrad)) { return joined; }
        long[] widths = parts.stream().mapToLong(part -> part.size(1)).toArray();
        return tape.record(joined, gradient -> {
            long first = 0;
            for (int i = 0; i < widths.length; i++) {
                tape.addGradient(parts.get(i), gradient.narrow(1, first, widths[i]).copy());
                first += widths[i];
            }
        });
    }

    /**
     * The same values in rows of another width, for example one row for each head. The result passes on its gradient
     * without a copy, so it must not be an operand of {@link Tape#add}.
     */
    public static Tensor rows(Tape tape, Tensor x, long width) {
        long[] shape = x.shape();
        return tape.record(x.reshape(-1, width), x, gradient -> tape.addGradient(x, gradient.reshape(shape)));
    }

    /** Normalises each head of the rows separately, [T, H·K]. */
    public static Tensor normalise(Tape tape, NormLayer norm, Tensor x, long headSize) {
        return rows(tape, norm.apply(tape, rows(tape, x, headSize)), x.size(1));
    }

    /** RMSNorm without weights over the last axis, in plain ops and in float32 or wider. */
    public static Tensor rms(Tensor x, double epsilon) {
        Tensor wide = x.to(x.dtype().wide());
        return wide.mul(wide.square().mean(-1, true).add(epsilon).rsqrt());
    }

    /** The product of two tensors of the same shape. */
    public static Tensor multiply(Tape tape, Tensor left, Tensor right) {
        Tensor product = left.mul(right);
        if (!tape.requiresGrad(left) && !tape.requiresGrad(right)) { return product; }
        return tape.record(product, gradient -> {
            tape.addGradient(left, gradient.mul(right));
            tape.addGradient(right, gradient.mul(left));
        });
    }

    /** Multiplies by factors that get no gradient. */
    public static Tensor scale(Tape tape, Tensor x, Tensor factors) {
        return tape.record(x.mul(factors), x, gradient -> tape.addGradient(x, gradient.mul(factors)));
    }
}
