package dev.hone.testkit;

import module java.base;

/** Compares many numbers. AssertJ formats each one as a decimal for that, which takes seconds for a model. */
public final class Floats {
    private Floats() {}

    public static float largestDifference(float[] found, float[] expected) {
        return largestDifference(MemorySegment.ofArray(found), MemorySegment.ofArray(expected));
    }

    /** Of two tensors in float32. It is infinite if their sizes differ, or if one has a NaN. */
    public static float largestDifference(MemorySegment found, MemorySegment expected) {
        if (found.byteSize() != expected.byteSize()) { return Float.POSITIVE_INFINITY; }
        float largest = 0;
        for (long i = 0; i < found.byteSize() / Float.BYTES; i++) {
            largest = Math.max(largest, Math.abs(found.getAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, i)
                    - expected.getAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, i)));
        }
        return Float.isNaN(largest) ? Float.POSITIVE_INFINITY : largest;
    }
}
