package dev.hone.tensor.recurrent;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A matrix S [K, K] for each head, from keys to values. Each token provides r, w, k, v, and for RWKV 7 also a and b.
 *
 * <p>RWKV 5 and 6 (arXiv 2404.05892, equations 16 and 18, without the bonus u, which needs no state): {@code o = r·S},
 * then {@code S ← diag(w)·S + kᵀv}.
 *
 * <p>RWKV 7 (arXiv 2503.14456, equations 16 and 18): {@code S ← diag(w)·S + bᵀ(a·S) + kᵀv}, then {@code o = r·S}.
 *
 * @param size K, columns of a head
 * @param delta whether to use the RWKV 7 form
 */
public record MatrixRecurrence(int size, boolean delta) implements Recurrence {
    @Override public int quantities() { return delta ? 6 : 4; }

    @Override public long[] state(int width) { return new long[]{width / size, size, size}; }

    @Override public int block(int width) { return size; }

    @Override public Tensor fresh(Tensor rows, int sequences) {
        return Tensors.zeros(rows.dtype().wide(), rows.device(), sequences, rows.size(2) / size, size, size);
    }

    @Override public Step step(Tensor rows, Tensor states) {
        List<Tensor> of = IntStream.range(0, quantities()).mapToObj(n -> rows.select(0, n)
                .to(states.dtype()).view(states.size(0), states.size(1), 1, size)).toList();
        Tensor decay = of.get(1).exp().neg().exp();
        Tensor kept = states.mul(column(decay)).add(column(of.get(2)).matmul(of.get(3)));
        Tensor next = delta ? kept.add(column(of.get(5)).matmul(of.get(4).matmul(states))) : kept;
        return new Step(of.getFirst().matmul(delta ? next : states).view(rows.size(1), rows.size(2)), next);
    }

    private static Tensor column(Tensor row) { return row.transpose(2, 3); }

    @Override
    public VectorColumns columns(VectorColumns.Rows rows, int part) { return new MatrixColumns(this, rows, part); }
}
