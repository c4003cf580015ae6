package dev.hone.tensor;

import module java.base;

/**
 * The memory of small closed tensors, for new tensors of the same shape and type. Each layer of a pass needs the same
 * ones, and allocating them would take an eighth of a decoding step. It belongs to the outermost {@link Scope}.
 */
final class SpareMemory {
    private static final int MOST_TENSORS = 32;
    private static final int MOST_BYTES = 256 << 10;

    private final List<PlainMemory> spare = new ArrayList<>();

    /** Prefers the memory that was used last, because the processor's cache has it. */
    PlainMemory take(DType dtype, long[] shape) {
        for (int i = spare.size() - 1; i >= 0; i--) {
            if (spare.get(i).dtype == dtype && Arrays.equals(spare.get(i).shape, shape)) { return spare.remove(i); }
        }
        return PlainMemory.allocate(dtype, shape);
    }

    /** @return whether it now owns the memory */
    boolean offer(PlainMemory memory) {
        if (!memory.exclusive || memory.memory.byteSize() > MOST_BYTES) { return false; }
        if (spare.size() == MOST_TENSORS) { spare.removeFirst().raw.close(); }
        return spare.add(memory);
    }

    void free() { while (!spare.isEmpty()) { spare.removeLast().raw.close(); } }
}
