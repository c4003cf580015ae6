package dev.hone.tensor.natives;

import module java.base;

/** Random operands of the C kernels, and the comparison of their results. It needs neither libtorch nor JUnit. */
public final class KernelBuffers implements AutoCloseable {
    private static final int GUARD = 64;
    private static final byte UNWRITTEN = -1;

    public final Random random = new Random(1);
    /** The number of compared values for each kernel. */
    public final Map<String, Integer> compared = new TreeMap<>();
    private final Arena arena = Arena.ofConfined();
    private final List<MemorySegment> guards = new ArrayList<>();

    /** Memory full of NaNs. Closing fails if a kernel has written behind it. */
    public MemorySegment allocate(long bytes) {
        MemorySegment memory = arena.allocate(bytes + GUARD, Long.BYTES).fill(UNWRITTEN);
        guards.add(memory.asSlice(bytes));
        return memory.asSlice(0, bytes);
    }

    public long address(float[] values) {
        return allocate(4L * values.length).copyFrom(MemorySegment.ofArray(values)).address();
    }

    /** Numbers between -4 and 4. */
    public float[] numbers(int count) {
        float[] values = new float[count];
        for (int i = 0; i < count; i++) { values[i] = 8 * random.nextFloat() - 4; }
        return values;
    }

    /** Numbers that bfloat16 holds exactly. */
    public float[] narrowNumbers(int count) {
        float[] values = numbers(count);
        for (int i = 0; i < count; i++) { values[i] = Float.intBitsToFloat(Float.floatToIntBits(values[i]) & ~0xffff); }
        return values;
    }

    /** The values in bfloat16. */
    public MemorySegment narrow(float[] values) {
        MemorySegment memory = allocate(2L * values.length);
        for (int i = 0; i < values.length; i++) {
            memory.setAtIndex(ValueLayout.JAVA_SHORT, i, (short) (Float.floatToIntBits(values[i]) >> 16));
        }
        return memory;
    }

    /** As {@link #compare}, for a result that is rounded to bfloat16. */
    public void compareNarrow(String kernel, MemorySegment result, IntToDoubleFunction reference) {
        short[] halves = result.toArray(ValueLayout.JAVA_SHORT);
        float[] found = new float[halves.length];
        for (int i = 0; i < found.length; i++) { found[i] = Float.intBitsToFloat(halves[i] << 16); }
        compare(kernel, MemorySegment.ofArray(found), 1.0 / 256, reference);
    }

    public static double sum(int count, IntToDoubleFunction term) {
        double sum = 0;
        for (int i = 0; i < count; i++) { sum += term.applyAsDouble(i); }
        return sum;
    }

    /** @param tolerance relative to the largest expected magnitude */
    public void compare(String kernel, MemorySegment result, double tolerance, IntToDoubleFunction reference) {
        float[] found = result.toArray(ValueLayout.JAVA_FLOAT);
        double largest = 0;
        double error = 0;
        for (int i = 0; i < found.length; i++) {
            double expected = reference.applyAsDouble(i);
            largest = Math.max(largest, Math.abs(expected));
            error = Math.max(error, Math.abs(found[i] - expected));
        }
        require(kernel, found.length, error <= tolerance * largest, "error " + error + " at a size of " + largest);
    }

    public void require(String kernel, int values, boolean holds, String problem) {
        if (!holds) { throw new AssertionError(kernel + ": " + problem); }
        compared.merge(kernel, values, Integer::sum);
    }

    @Override public void close() {
        try (arena) {
            MemorySegment unwritten = arena.allocate(GUARD).fill(UNWRITTEN);
            if (guards.stream().anyMatch(guard -> guard.mismatch(unwritten) >= 0)) {
                throw new AssertionError("a kernel has written behind its buffer");
            }
        }
    }
}
