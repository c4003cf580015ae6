package dev.hone.tensor.system;

import module java.base;

/** The C library of Linux. */
final class Libc {
    static final int O_CLOEXEC = 0x80000;

    private static final SymbolLookup LIBRARY = Linker.nativeLinker().defaultLookup();

    private Libc() {}

    static boolean has(String function) { return LIBRARY.find(function).isPresent(); }

    /** As {@link NativeCalls#call}. */
    static int call(String function, Object... arguments) { return NativeCalls.call(LIBRARY, function, arguments); }

    /** Returns the result of a call, unless it is negative. */
    static int require(String subject, int result) throws IOException {
        if (result < 0) { throw new IOException("the system refuses " + subject); }
        return result;
    }
}
