package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A weighted average of values, separate for each column (RWKV 4, arXiv 2305.13048, equation 16). With u, w, k, v of a
 * token: o = (A + e^(u+k)·v) / (B + e^(u+k)), then A ← w·A + e^k·v and B ← w·B + e^k. The state stores A·e^(−p),
 * B·e^(−p) and p, the largest exponent so far, so that no exponential overflows (appendix D of the paper).
 */
public record AverageRecurrence() implements Recurrence {
    /** Smaller than every exponent. */
    static final float NONE = -1e30f;
    /** Columns that one thread processes at a time. */
    private static final int BLOCK = 64;

    @Override public int quantities() { return 4; }

    @Override public long[] state(int width) { return new long[]{3, width}; }

    @Override public int block(int width) { return Math.min(BLOCK, width); }

    @Override public Tensor fresh(Tensor rows, int sequences) {
        Tensor states = Tensors.zeros(rows.dtype().wide(), rows.device(), sequences, 3, rows.size(2));
        states.select(1, 2).fill(NONE);
        return states;
    }

    @Override public Step step(Tensor rows, Tensor states) {
        Tensor wide = rows.to(states.dtype());
        Tensor key = wide.select(0, 2);
        Tensor value = wide.select(0, 3);
        Averaged read = new Averaged(states, states.select(1, 2), wide.select(0, 0).add(key), value);
        Tensor decayed = states.select(1, 2).sub(wide.select(0, 1).exp());
        Averaged next = new Averaged(states, decayed, key, value);
        return new Step(read.sum.div(read.weight), Tensors.stack(List.of(next.sum, next.weight, next.most), 1));
    }

    /** The previous state, rescaled to a new exponent, plus one more value. */
    private record Averaged(Tensor sum, Tensor weight, Tensor most) {
        Averaged(Tensor states, Tensor kept, Tensor added, Tensor value) {
            Tensor most = kept.maximum(added).detach(); // a constant for the gradient: the result does not depend on it
            Tensor old = kept.sub(most).exp();
            Tensor current = added.sub(most).exp();
            this(old.mul(states.select(1, 0)).add(current.mul(value)), old.mul(states.select(1, 1)).add(current), most);
        }
    }

    @Override
    public VectorColumns columns(VectorColumns.Rows rows, int part) { return new AverageColumns(rows, part); }
}
