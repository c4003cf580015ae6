package dev.hone.tensor;

import module java.base;

/** Recognises the failed allocations of libtorch and the CUDA libraries, which have no exception class. */
public final class OutOfMemory {
    private static final List<String> SIGNS = List.of("CUDA out of memory", "CUDA error: out of memory",
            "_STATUS_ALLOC_FAILED", "DefaultCPUAllocator");

    private OutOfMemory() {}

    /** Whether a lack of memory for tensors has caused a failure. */
    public static boolean caused(Throwable failure) {
        return SIGNS.stream().anyMatch(String.valueOf(failure.getMessage())::contains);
    }

    /** The first line of the message, without libtorch's C++ stack and its advice for Python programs. */
    public static String describe(Throwable failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("")
                .replaceFirst("\\.? (Of the allocated memory|If reserved but).*", "");
    }
}
