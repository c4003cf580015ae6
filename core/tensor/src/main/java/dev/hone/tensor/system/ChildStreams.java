package dev.hone.tensor.system;

import module java.base;
import java.lang.ProcessBuilder.Redirect;

/** The standard streams of a process that posix_spawn starts. */
final class ChildStreams implements AutoCloseable {
    private static final int READ = 0;
    private static final int WRITE_ANEW = 0x1 | 0x40 | 0x200;
    private static final int OWNER_ONLY = 0x180;

    /** The child's descriptors for input, output and errors. */
    private final List<Integer> descriptors = new ArrayList<>();
    /** Hone's ends of the pipes, until a process owns them. */
    private final List<Closeable> ends = new ArrayList<>();
    private OutputStream input = OutputStream.nullOutputStream();
    private InputStream output = InputStream.nullInputStream();
    private InputStream errors = InputStream.nullInputStream();

    /** Opens the files and pipes that a builder names. */
    void open(ProcessBuilder builder) throws IOException {
        input = open(builder.redirectInput(), READ, FileOutputStream::new, input);
        output = open(builder.redirectOutput(), WRITE_ANEW, FileInputStream::new, output);
        errors = open(builder.redirectError(), WRITE_ANEW, FileInputStream::new, errors);
    }

    private interface Opener<T> {
        T open(String path) throws IOException;
    }

    /** Returns Hone's end of a pipe, or {@code none} for a file. */
    private <T extends Closeable> T open(Redirect redirect, int flags, Opener<T> opener, T none) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            File file = redirect.file();
            if (file != null) {
                descriptors.add(Libc.require("to open " + file,
                        Libc.call("open", arena.allocateFrom(file.getPath()), flags | Libc.O_CLOEXEC, OWNER_ONLY)));
                return none;
            }
            MemorySegment pipe = arena.allocate(ValueLayout.JAVA_INT, 2);
            Libc.require("a pipe", Libc.call("pipe2", pipe, Libc.O_CLOEXEC));
            descriptors.add(pipe.getAtIndex(ValueLayout.JAVA_INT, flags == READ ? 0 : 1));
            int own = pipe.getAtIndex(ValueLayout.JAVA_INT, flags == READ ? 1 : 0);
            try {
                T end = opener.open("/proc/self/fd/" + own); // Java has no stream for a descriptor's number
                ends.add(end);
                return end;
            } finally {
                Libc.call("close", own);
            }
        }
    }

    /** @param actions a {@code posix_spawn_file_actions_t} */
    void addTo(MemorySegment actions) {
        for (int i = 0; i < descriptors.size(); i++) {
            Libc.call("posix_spawn_file_actions_adddup2", actions, descriptors.get(i), i);
        }
    }

    /** The started process with this id, which takes over the pipes. */
    Process handTo(int id) {
        ends.clear();
        return new SpawnedProcess(id, input, output, errors);
    }

    @Override public void close() throws IOException {
        descriptors.forEach(descriptor -> Libc.call("close", descriptor));
        for (Closeable end : ends) { end.close(); }
    }
}
