package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgmlType;

/**
 * A matrix in the block format of a GGUF file, on the CPU.
 *
 * @param codes uint8 [rows, bytes of a row]
 */
public record BlockMatrix(GgmlType type, Tensor codes) implements QuantisedMatrix {
    @Override public List<Tensor> tensors() { return List.of(codes); }

    @Override public long rows() { return codes.size(0); }

    @Override public long columns() { return codes.size(1) / type.bytes() * type.count(); }

    @Override public Device device() { return codes.device(); }

    @Override public long bytes() { return codes.count(); }

    @Override public int rowStep() { return 1; }

    @Override public Optional<CodeReader> codeReader() {
        MemorySegment memory = codes.memory();
        int size = Math.toIntExact(codes.size(1));
        return Optional.of(new CodeReader() {
            @Override public int group() { return type.group(); }

            @Override public void read(long row, byte[] into, float[] scales, float[] leasts) {
                byte[] blocks = new byte[size];
                MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, row * size, blocks, 0, size);
                type.unpack(blocks, into, scales, leasts);
            }
        });
    }

    @Override public Tensor dense(long first, long count) {
        int columns = Math.toIntExact(columns());
        Tensor values = Tensors.empty(DType.FLOAT32, Device.CPU, count, columns);
        long size = codes.size(1);
        float[] row = new float[columns];
        for (long i = 0; i < count; i++) {
            type.decode(codes.memory().asSlice((first + i) * size, size).toArray(ValueLayout.JAVA_BYTE), row);
            MemorySegment.copy(row, 0, values.memory(), ValueLayout.JAVA_FLOAT, i * columns * Float.BYTES, columns);
        }
        return values;
    }

    @Override public void close() { codes.close(); }
}
