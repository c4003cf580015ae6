package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.NativeFunctions;
import dev.hone.tensor.system.Platform;

/** Functions of the C library that Java does not provide. They have no effect on systems that lack them. */
public final class CLibrary {
    /** glibc's M_MMAP_THRESHOLD. */
    private static final int MMAP_THRESHOLD = -3;
    private static final int DONT_NEED = 4;
    private static final int HUGE_PAGE = 14;
    /** The largest page size of any supported system: arm64 has pages of up to 64 KiB. */
    private static final long PAGE = 1 << 16;
    private static final boolean LINUX = Platform.HERE.system().equals(Platform.LINUX);
    private static final SymbolLookup SYSTEM = Linker.nativeLinker().defaultLookup();
    private static final NativeFunctions C = NativeFunctions.of(SYSTEM);
    private static final int STANDARD_OUTPUT = 1;
    private static final ReentrantLock MUTED = new ReentrantLock();

    private CLibrary() {}

    /**
     * Sets an environment variable for native libraries that are loaded later, unless the user has set it. An example
     * is OpenMP's GOMP_SPINCOUNT: by default its idle threads spin for milliseconds after each op and block the cores
     * for Hone's own kernels.
     */
    public static void setDefault(String name, String value) {
        if (System.getenv(name) != null || SYSTEM.find("setenv").isEmpty()) { return; }
        try (Arena arena = Arena.ofConfined()) {
            C.call("setenv", arena.allocateFrom(name), arena.allocateFrom(value), 0);
        }
    }

    /**
     * Makes glibc return large blocks to the system as soon as they are freed. By default glibc raises this threshold
     * up to 32 MiB when it frees larger blocks, and keeps freed memory between blocks in use. A model that creates
     * dense matrices one after another then needs 50% more memory. The cost is that each such block needs new pages.
     *
     * @param from size of the smallest such block, in bytes
     * @return whether the C library supports this setting
     */
    public static boolean returnLargeBlocks(int from) {
        return SYSTEM.find("mallopt").isPresent() && C.call("mallopt", MMAP_THRESHOLD, from) == 1;
    }

    /**
     * Returns freed memory to the system. By default glibc keeps most of it for later allocations, so the process would
     * not shrink after a model is closed.
     */
    public static void returnFreed() { if (SYSTEM.find("malloc_trim").isPresent()) { C.call("malloc_trim", 0L); } }

    /**
     * Suppresses native output to standard output while a body runs. This affects the whole process. If several threads
     * call it at once, only the first one redirects the output.
     */
    public static <T> T muted(Supplier<T> body) {
        if (SYSTEM.find("dup2").isEmpty() || !MUTED.tryLock()) { return body.get(); }
        int kept = C.call("dup", STANDARD_OUTPUT);
        try (Arena arena = Arena.ofConfined()) {
            int nowhere = C.call("creat", arena.allocateFrom("/dev/null"), 0);
            C.call("dup2", nowhere, STANDARD_OUTPUT);
            C.call("close", nowhere);
            return body.get();
        } finally {
            C.call("dup2", kept, STANDARD_OUTPUT);
            C.call("close", kept);
            MUTED.unlock();
        }
    }

    /**
     * Releases the memory pages of a part of a read-only mapping. They no longer count as memory of the process, but
     * stay in the system's page cache and are loaded again on access.
     */
    public static void giveBack(MemorySegment mapped) { advise(mapped, DONT_NEED); }

    /** Asks for pages of 2 MiB for memory that will be filled completely. They are faster to fill and to read. */
    public static void preferHugePages(MemorySegment memory) {
        if (memory.byteSize() > 2 << 20) { advise(memory, HUGE_PAGE); }
    }

    /** Only a hint, so a failure does not matter. */
    private static void advise(MemorySegment mapped, int advice) {
        long start = (mapped.address() + PAGE - 1) / PAGE * PAGE;
        long end = (mapped.address() + mapped.byteSize()) / PAGE * PAGE;
        if (LINUX && end > start) { C.call("madvise", MemorySegment.ofAddress(start), end - start, advice); }
    }
}
