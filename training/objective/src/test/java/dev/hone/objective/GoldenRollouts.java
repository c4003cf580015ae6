package dev.hone.objective;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.Fixture;

/** Padded tables [N, T] of golden rollouts, read where a mask is 1. */
public record GoldenRollouts(int width, int[] places) {
    public static GoldenRollouts of(Fixture golden, String mask, int kept) {
        int[] values = golden.ints(mask);
        return new GoldenRollouts((int) golden.get(mask).size(1),
                IntStream.range(0, values.length).filter(i -> values[i] == kept).toArray());
    }

    /** [P] of a table. */
    public Tensor read(Tensor table) { return table.view(-1).indexSelect(0, Tensors.indices(places)); }

    Tensor rows() { return Tensors.indices(IntStream.of(places).map(i -> i / width).toArray()); }

    public int count() { return places[places.length - 1] / width + 1; }

    public CompletionInputs completions(Tensor logProbs) { return Given.completions(read(logProbs), rows(), count()); }

    public Tensor ones() { return Tensors.full(1, DType.FLOAT32, places.length); }

    public Tensor zeros() { return Tensors.full(0, DType.FLOAT32, places.length); }

    /** [P] from one number per completion. */
    public Tensor spread(Tensor perRow) { return perRow.indexSelect(0, rows()); }

    /** [P] with a completion's number at its first token. */
    public Tensor first(Tensor perRow) {
        int[] rows = IntStream.of(places).map(i -> i / width).toArray();
        double[] starts = IntStream.range(0, rows.length)
                .mapToDouble(i -> i == 0 || rows[i] != rows[i - 1] ? 1 : 0).toArray();
        return spread(perRow).mul(Tensors.of(starts).to(perRow.dtype()));
    }
}
