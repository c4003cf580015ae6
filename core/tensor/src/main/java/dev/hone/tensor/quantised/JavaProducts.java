package dev.hone.tensor.quantised;

import static dev.hone.tensor.quantised.PackedLayout.TILE;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/** Multiplies a few rows by a packed weight without the C kernels. */
final class JavaProducts {
    private JavaProducts() {}

    /** x [T, I] × weightᵀ → float32 [T, O]. */
    static Tensor product(PackedWeight weight, Tensor x) {
        int rows = Math.toIntExact(x.size(0));
        int columns = Math.toIntExact(weight.columns());
        int padded = PackedLayout.padded(columns);
        float[] values = x.toFloats();
        float[] inputs = new float[(rows + TileReader.ROWS) * padded];
        for (int row = 0; row < rows; row++) { System.arraycopy(values, row * columns, inputs, row * padded, columns); }
        long outputs = weight.rows();
        Tensor y = Tensors.empty(DType.FLOAT32, Device.CPU, rows, outputs);
        MemorySegment result = y.memory();
        long[] widths = weight.parts().stream().mapToLong(PackedMatrix::rows).toArray();
        List<MemorySegment> memories = weight.parts().stream().map(PackedMatrix::memory).toList();
        ColumnShares.each(rows, widths, outputs, share -> {
            TileReader reader = TileReader.of(weight.parts().get(share.part()).layout, memories.get(share.part()));
            long start = Arrays.stream(widths, 0, share.part()).sum();
            for (long column = share.from(); column < share.end(); column += TILE) {
                float[] sums = sums(reader, column / TILE, inputs, rows);
                for (int row = 0; row < rows; row++) {
                    MemorySegment.copy(sums, row * TILE, result, ValueLayout.JAVA_FLOAT,
                            (row * outputs + start + column) * Float.BYTES, (int) Math.min(TILE, share.end() - column));
                }
            }
        });
        return y;
    }

    private static float[] sums(TileReader reader, long tile, float[] inputs, int rows) {
        float[] sums = new float[(rows + TileReader.ROWS) * TILE];
        int columns = reader.layout.paddedColumns();
        for (int first = 0; first < columns; first += TileReader.DEPTH) {
            int count = reader.widen(tile, first);
            for (int row = 0; row < rows; row += TileReader.ROWS) {
                reader.multiply(inputs, row * columns + first, Math.min(TileReader.ROWS, rows - row), count, sums,
                        row * TILE);
            }
        }
        return sums;
    }
}
