package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A matrix in 8 bits per weight, symmetric, with one scale per row: w ≈ code · (largest magnitude of the row / 127).
 * Codes are rounded to nearest, ties to even (the row-wise form of LLM.int8(), arXiv 2208.07339, section 2.1).
 *
 * @param codes int8 [rows, columns]
 * @param scales float32 [rows]
 */
public record Int8Matrix(Tensor codes, Tensor scales) implements QuantisedMatrix {
    @Override public List<Tensor> tensors() { return List.of(codes, scales); }

    private static final float MOST = 127;

    /**
     * Quantises a matrix.
     *
     * @param values [rows, columns] of a floating type; the caller still owns it
     * @param device target device of the codes
     * @throws IllegalArgumentException if the shape or type is wrong, or a value is not finite
     */
    public static Int8Matrix quantise(Tensor values, Device device) {
        try (Scope scope = Scope.open()) {
            Numbers source = Numbers.of(values);
            int rows = Math.toIntExact(values.size(0));
            int columns = Math.toIntExact(values.size(1));
            Tensor codes = Tensors.empty(DType.INT8, Device.CPU, rows, columns);
            MemorySegment written = codes.memory();
            float[] scales = new float[rows];
            int step = Math.max(1, Numbers.CHUNK / columns);
            ParallelFor.each(Math.ceilDiv(rows, step), chunk -> {
                int first = chunk * step;
                float[] numbers = source.read((long) first * columns, Math.min(step, rows - first) * columns);
                byte[] bytes = new byte[numbers.length];
                for (int from = 0; from < numbers.length; from += columns) {
                    float largest = Numbers.largest(numbers, from, from + columns);
                    encode(numbers, from, from + columns, largest == 0 ? 0 : MOST / largest, bytes);
                    scales[first + from / columns] = largest / MOST;
                }
                MemorySegment.copy(bytes, 0, written, ValueLayout.JAVA_BYTE, (long) first * columns, bytes.length);
            });
            return new Int8Matrix(Scope.release(codes.to(device)), Scope.release(Tensors.of(scales).to(device)));
        }
    }

    private static void encode(float[] numbers, int from, int end, double factor, byte[] codes) {
        for (int i = from; i < end; i++) { codes[i] = (byte) Math.rint(numbers[i] * factor); }
    }

    @Override public long rows() { return codes.size(0); }

    @Override public long columns() { return codes.size(1); }

    @Override public Device device() { return codes.device(); }

    @Override public long bytes() { return codes.count() + scales.count() * Float.BYTES; }

    @Override public int rowStep() { return 1; }

    @Override public Optional<CodeReader> codeReader() {
        MemorySegment bytes = codes.memory();
        MemorySegment factors = scales.memory();
        int columns = Math.toIntExact(columns());
        return Optional.of(new CodeReader() {
            @Override public int group() { return columns; }

            @Override public void read(long row, byte[] into, float[] factor, float[] leasts) {
                MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, row * columns, into, 0, columns);
                factor[0] = factors.getAtIndex(ValueLayout.JAVA_FLOAT, row);
            }
        });
    }

    @Override public Tensor dense(long first, long count) {
        return codes.narrow(0, first, count).to(DType.FLOAT32).mul(scales.narrow(0, first, count).unsqueeze(1));
    }

    @Override public void close() {
        codes.close();
        scales.close();
    }
}
