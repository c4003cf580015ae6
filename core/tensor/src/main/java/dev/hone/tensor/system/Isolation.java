package dev.hone.tensor.system;

import module java.base;

/**
 * Starts processes that reach only the given files, and neither the network nor other processes. It needs Linux with
 * Landlock, but no privileges, namespaces or further programs.
 *
 * <p>Landlock, seccomp and capabilities belong to a thread, and its children inherit them. So a new thread restricts
 * itself, starts the process and ends. It cannot use {@link ProcessBuilder#start}, which would pass the restrictions to
 * threads of the JDK's pools.
 */
public final class Isolation {
    private static final long CAPSET = 126;
    private static final long PRCTL = 157;
    private static final long CLOSE_RANGE = 436;
    private static final long SET_SECCOMP = 22;
    private static final long FILTER = 2;
    private static final long NO_NEW_PRIVILEGES = 38;
    private static final int CAPABILITIES_VERSION = 0x20080522;
    private static final long UNSHARE_AND_CLOSE_ON_EXEC = 2 | 4;
    private static final int NEW_SESSION_AND_SIGNAL_MASK = 0x80 | 0x08;
    /** More than the opaque structures of posix_spawn need. */
    private static final int STRUCTURE = 512;
    private static final String CHANGE_FOLDER = "posix_spawn_file_actions_addchdir_np";

    private final List<Path> readable;
    private final int version;

    /** @param readable files and folders that all processes can read and run; missing ones are skipped */
    public Isolation(Collection<Path> readable) { this(readable, Landlock.version()); }

    Isolation(Collection<Path> readable, int version) {
        this.readable = List.copyOf(readable);
        this.version = version;
    }

    /** Why this machine cannot isolate processes; empty if it can. */
    public static Optional<String> obstacle() {
        if (!Platform.HERE.name().equals("linux-x86_64")) {
            return Optional.of("isolation needs Linux on x86-64, and this is " + Platform.HERE.name());
        }
        if (!Libc.has(CHANGE_FOLDER)) { return Optional.of("isolation needs glibc 2.29 or newer"); }
        if (Landlock.version() < 1) {
            return Optional.of("isolation needs Landlock (Linux 5.13 or newer), which this kernel lacks or this"
                    + " container forbids");
        }
        try {
            Process trial = new Isolation(List.of(Path.of("/"))).start(new ProcessBuilder("/bin/sh", "-c", "")
                    .directory(new File("/")), List.of());
            trial.destroy();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Starts a process in a new session. Its changes to the modes, owners and times of files have no effect.
     *
     * @param builder gives the command with an absolute path, the folder, the environment, and pipes or files as streams
     * @param writable files and folders that the process can also change
     */
    public Process start(ProcessBuilder builder, List<Path> writable) throws IOException {
        try (Arena arena = Arena.ofShared();
                Landlock rules = new Landlock(version);
                ChildStreams streams = new ChildStreams()) {
            streams.open(builder);
            readable.forEach(rules::allowReading);
            writable.forEach(rules::allowWriting);
            MemorySegment actions = arena.allocate(STRUCTURE, Long.BYTES);
            Libc.call("posix_spawn_file_actions_init", actions);
            try {
                streams.addTo(actions);
                Libc.call(CHANGE_FOLDER, actions, arena.allocateFrom(builder.directory().getPath()));
                return streams.handTo(spawn(builder, rules, actions, arena));
            } finally {
                Libc.call("posix_spawn_file_actions_destroy", actions);
            }
        }
    }

    /** Returns the id of the process. */
    private int spawn(ProcessBuilder builder, Landlock rules, MemorySegment actions, Arena arena) throws IOException {
        MemorySegment attributes = arena.allocate(STRUCTURE, Long.BYTES);
        Libc.call("posix_spawnattr_init", attributes);
        Libc.call("posix_spawnattr_setflags", attributes, NEW_SESSION_AND_SIGNAL_MASK);
        MemorySegment id = arena.allocate(ValueLayout.JAVA_INT);
        Object[] arguments = {id, arena.allocateFrom(builder.command().getFirst()), actions, attributes,
                strings(builder.command().stream(), arena),
                strings(builder.environment().entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()),
                        arena)};
        MemorySegment filter = SyscallFilter.allocate(arena, version >= Landlock.WITH_SIGNALS);
        CompletableFuture<Integer> error = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("start of an isolated process").start(() -> {
            try {
                restrictThread(rules, filter, arena);
                error.complete(Libc.call("posix_spawn", arguments));
            } catch (Throwable e) {
                error.completeExceptionally(e);
            }
        });
        try {
            if (error.join() != 0) { throw new IOException("posix_spawn failed with error " + error.join()); }
        } catch (CompletionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
        return id.get(ValueLayout.JAVA_INT, 0);
    }

    /** The thread can load no further class of Hone afterwards. */
    private static void restrictThread(Landlock rules, MemorySegment filter, Arena arena) throws IOException {
        Libc.require("no_new_privs", Libc.call("syscall", PRCTL, NO_NEW_PRIVILEGES, 1L, 0L, 0L, 0L));
        Libc.require("capset", Libc.call("syscall", CAPSET,
                arena.allocateFrom(ValueLayout.JAVA_INT, CAPABILITIES_VERSION, 0),
                arena.allocate(ValueLayout.JAVA_INT, 6)));
        rules.restrictThread();
        Libc.require("seccomp", Libc.call("syscall", PRCTL, SET_SECCOMP, FILTER, filter));
        // the thread gets its own table of open files, so that only the standard streams reach the process
        Libc.require("close_range", Libc.call("syscall", CLOSE_RANGE, 3L, 0xFFFFFFFFL, UNSHARE_AND_CLOSE_ON_EXEC));
    }

    /** An array of C strings that ends with a null pointer. */
    private static MemorySegment strings(Stream<String> texts, Arena arena) {
        return arena.allocateFrom(ValueLayout.JAVA_LONG,
                LongStream.concat(texts.mapToLong(text -> arena.allocateFrom(text).address()), LongStream.of(0))
                        .toArray());
    }
}
