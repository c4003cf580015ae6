package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * Host memory for copies of tensors. A background thread writes the copies while training changes the originals. The
 * memory is reused by later calls of {@link #fill} and grows if they need more.
 */
final class HostCopy implements AutoCloseable {
    private static final long ALIGNMENT = 64;

    private Arena arena = Arena.ofShared();
    private MemorySegment memory = MemorySegment.NULL;

    /**
     * Copies tensors from any device and with any strides, bit for bit. Overwrites the copies of the previous call,
     * which must no longer be in use. The file has the same order as the map.
     *
     * @throws CheckpointException if there is not enough memory
     * @throws dev.hone.tensor.safetensors.SafetensorsException if a name is not valid in a safetensors file
     */
    List<SafetensorsEntry> fill(Map<String, Tensor> tensors) {
        List<SafetensorsEntry> forms = tensors.entrySet().stream().map(each -> SafetensorsEntry.of(each.getKey(),
                each.getValue().dtype(), each.getValue().shape(), MemorySegment.NULL)).toList();
        reserve(forms.stream().mapToLong(HostCopy::reserved).sum());
        List<SafetensorsEntry> copies = new ArrayList<>(forms.size());
        long offset = 0;
        for (SafetensorsEntry form : forms) {
            MemorySegment place = memory.asSlice(offset, form.bytes());
            copy(Objects.requireNonNull(tensors.get(form.name())), place);
            copies.add(SafetensorsEntry.of(form.name(), form.dtype(), form.shape(), place));
            offset += reserved(form);
        }
        return copies;
    }

    private static long reserved(SafetensorsEntry form) { return Math.ceilDiv(form.bytes(), ALIGNMENT) * ALIGNMENT; }

    /** Copies with libtorch because it uses all threads and reads strided views and other devices directly. */
    private static void copy(Tensor tensor, MemorySegment place) {
        if (place.byteSize() == 0) { return; }
        try (Scope scope = Scope.open()) {
            Tensors.view(place, tensor.dtype(), tensor.shape()).copyFrom(tensor.here().detach());
        }
    }

    /**
     * Returns entries that read the tensors directly, so do not change the tensors until they are written. Tensors on
     * other devices or with gaps in memory are copied one at a time during writing.
     */
    static List<SafetensorsEntry> lent(Map<String, Tensor> tensors) {
        return tensors.entrySet().stream().map(each -> lent(each.getKey(), each.getValue())).toList();
    }

    private static SafetensorsEntry lent(String name, Tensor tensor) {
        return tensor.isPlain()
                ? SafetensorsEntry.of(name, tensor.dtype(), tensor.shape(), tensor.memory())
                : new SafetensorsEntry(name, tensor.dtype(), tensor.shape(), reader -> {
                    try (HostCopy copy = new HostCopy()) {
                        copy.fill(Map.of(name, tensor)).getFirst().source().lend(reader);
                    }
                });
    }

    /** Bytes of additional memory that {@link #fill} needs for these tensors. */
    long missing(Map<String, Tensor> tensors) {
        return Math.max(0, tensors.values().stream().mapToLong(each -> each.count() * each.dtype().bytes()).sum()
                - memory.byteSize());
    }

    /** Size of the reserved memory in bytes. */
    long reservedBytes() { return memory.byteSize(); }

    private void reserve(long bytes) {
        if (bytes <= memory.byteSize()) { return; }
        close();
        try {
            memory = arena.allocate(bytes, ALIGNMENT);
        } catch (OutOfMemoryError e) {
            throw new CheckpointException("Cannot allocate " + bytes
                    + " bytes of memory for a copy of the checkpoint's tensors. Free some memory, or use a smaller"
                    + " model or batch.",
                    e);
        }
    }

    /** Frees the memory; the next {@link #fill} allocates it again. */
    @Override public void close() {
        memory = MemorySegment.NULL;
        arena.close();
        arena = Arena.ofShared();
    }
}
