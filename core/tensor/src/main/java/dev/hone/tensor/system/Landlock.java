package dev.hone.tensor.system;

import module java.base;

/** A ruleset of Landlock, with which Linux lets a thread give up its access to files. Rules are for x86-64. */
final class Landlock implements AutoCloseable {
    /** The first version that keeps signals among the restricted processes. */
    static final int WITH_SIGNALS = 6;

    private static final long CREATE_RULESET = 444;
    private static final long ADD_RULE = 445;
    private static final long RESTRICT_SELF = 446;
    private static final long ASK_VERSION = 1;
    private static final long PATH_BENEATH = 1;
    private static final int O_PATH = 0x200000;

    private static final long EXECUTE = 1;
    private static final long WRITE_FILE = 1 << 1;
    private static final long READ_FILE = 1 << 2;
    private static final long READ_DIR = 1 << 3;
    private static final long MAKE_DEVICE = 1 << 6 | 1 << 11;
    private static final long TRUNCATE = 1 << 14;
    private static final long OF_FILES = EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE;
    private static final long SCOPE_SIGNAL = 1 << 1;

    private final int ruleset;
    /** The rights that this version can deny. */
    private final long rights;

    /** A ruleset that denies all files. */
    Landlock(int version) throws IOException {
        this.rights = (1L << Math.min(12 + version, 15)) - 1; // versions 2 and 3 each add a right
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment denied = arena.allocateFrom(ValueLayout.JAVA_LONG, rights, 0,
                    version >= WITH_SIGNALS ? SCOPE_SIGNAL : 0);
            this.ruleset = Libc.require("Landlock",
                    Libc.call("syscall", CREATE_RULESET, denied, denied.byteSize(), 0L));
        }
    }

    /** The kernel's version of Landlock; below 1 if it has none, or if a container forbids it. */
    static int version() { return Libc.call("syscall", CREATE_RULESET, MemorySegment.NULL, 0L, ASK_VERSION); }

    /** Allows to read and run a file, or all files below a folder. A missing one is skipped. */
    void allowReading(Path path) { allow(path, EXECUTE | READ_FILE | READ_DIR); }

    /** As {@link #allowReading}, and allows changes. */
    void allowWriting(Path path) { allow(path, ~MAKE_DEVICE); }

    private void allow(Path path, long wanted) {
        try (Arena arena = Arena.ofConfined()) {
            int file = Libc.call("open", arena.allocateFrom(path.toString()), O_PATH | Libc.O_CLOEXEC, 0);
            if (file < 0) { return; }
            long allowed = wanted & (Files.isDirectory(path) ? rights : rights & OF_FILES);
            // if the kernel rejects a rule, the path stays denied
            Libc.call("syscall", ADD_RULE, (long) ruleset, PATH_BENEATH,
                    arena.allocateFrom(ValueLayout.JAVA_LONG, allowed, file), 0L);
            Libc.call("close", file);
        }
    }

    /** Restricts the calling thread for the rest of its life, with all threads and processes that it starts. */
    void restrictThread() throws IOException {
        Libc.require("Landlock", Libc.call("syscall", RESTRICT_SELF, (long) ruleset, 0L));
    }

    @Override public void close() { Libc.call("close", ruleset); }
}
