package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.code.ProgramResult.End;
import java.lang.ProcessBuilder.Redirect;
import org.jspecify.annotations.Nullable;

/** Runs commands in a {@link Sandbox}, with {@link ProgramLimits}. */
record ProgramRunner(Sandbox sandbox, ProgramLimits limits) {
    /**
     * The system's own limits end a program even if Hone is gone: CPU time, size of a file, memory of a process. macOS
     * rejects the last one.
     */
    private static final String LIMITED = """
            ulimit -c 0; ulimit -t "$1"; ulimit -f "$2"; ulimit -d "$3" 2>/dev/null; shift 3; exec "$@"
            """;
    private static final Path SHELL = Path.of("/bin/sh");
    private static final Optional<String> NEW_SESSION = find("setsid");
    private static final int FILE_BLOCK = 512;
    private static final int KB = 1024;
    private static final int MB = 1024 * KB;
    /** A program can reserve more memory than it uses, which is limited by {@link ProcessTree#load}. */
    private static final int RESERVED = 1024;
    private static final long SHORTEST_PAUSE = 20_000_000;
    /** A program that waits gets this many times the limit of its processor time. */
    private static final int WAIT = 3;
    /** The checks take at most this part of a processor. */
    private static final int CHECKS = 10;

    /** Searches an executable file on the path. */
    static Optional<String> find(String name) {
        return ToolFolders.find(name, System.getenv()).map(Path::toString);
    }

    /**
     * Runs a command until it ends or exceeds a limit. All its processes have ended afterwards.
     *
     * @param work has the working folder, whose files count for the limit of the disk
     * @param input text for standard input
     * @throws UnavailableException if the command cannot be started
     * @throws CancellationException if this thread is interrupted
     */
    ProgramResult run(List<String> command, WorkFolder work, String input) {
        return run(command, work, Redirect.from(work.write("input", input).toFile()), "");
    }

    /** Like {@link #run}, but the input comes from a pipe, so that the program can read it only once. */
    ProgramResult runPiped(List<String> command, WorkFolder work, String input) {
        return run(command, work, Redirect.PIPE, input);
    }

    private ProgramResult run(List<String> command, WorkFolder work, Redirect input, String piped) {
        requireCommand(command.getFirst(), work);
        String mark = UUID.randomUUID().toString();
        ProcessBuilder builder = sandbox.builder(limited(command), work).redirectInput(input)
                .redirectOutput(work.output().toFile()).redirectError(work.errors().toFile());
        builder.environment().put(ProcessTree.MARK, mark);
        Process process;
        try {
            process = sandbox.start(builder);
        } catch (IOException e) {
            throw new UnavailableException("the program " + command.getFirst() + " cannot be started: "
                    + e.getMessage(), e);
        }
        if (input == Redirect.PIPE) { Thread.ofPlatform().daemon().start(() -> send(process, piped)); }
        End end;
        try (ProcessTree tree = new ProcessTree(process, mark)) {
            end = await(process, tree, work);
        }
        int most = limits.outputKb() * KB;
        String output = start(work.output(), most);
        String errors = start(work.errors(), Math.max(0, most - output.length()));
        return new ProgramResult(end, end == End.EXITED ? process.exitValue() : -1, output, errors);
    }

    private static void send(Process process, String input) {
        try (OutputStream pipe = process.getOutputStream()) {
            pipe.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException ended) {
            // the program has ended without reading it, which its result shows
        }
    }

    private static String start(Path file, int bytes) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(bytes), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UnavailableException("the output of a program cannot be read from " + file, e);
        }
    }

    /** The shell would only give an exit code, which a program can have, too. */
    private void requireCommand(String name, WorkFolder work) {
        if (!Files.isExecutable(SHELL)) { return; }
        boolean path = name.contains("/") || name.contains(File.separator);
        if (path ? !Files.exists(work.program().resolve(name)) : !sandbox.finds(name)) {
            throw new UnavailableException("the command " + name + " was not found" + (path ? "" : " on the PATH"));
        }
    }

    private List<String> limited(List<String> command) {
        if (!Files.isExecutable(SHELL)) { return command; }
        List<String> words = new ArrayList<>();
        if (!sandbox.isolates()) { NEW_SESSION.ifPresent(words::add); } // an isolated process has its own session
        long seconds = limits.time().toSeconds() + 2;
        words.addAll(List.of(SHELL.toString(), "-c", LIMITED, "sh", Long.toString(seconds),
                Long.toString((long) limits.diskMb() * MB / FILE_BLOCK),
                Long.toString((2L * limits.memoryMb() + RESERVED) * KB)));
        words.addAll(command);
        return words;
    }

    private End await(Process process, ProcessTree tree, WorkFolder work) {
        long pause = SHORTEST_PAUSE;
        long waited = 0;
        long last = System.nanoTime();
        try {
            while (!process.waitFor(pause, TimeUnit.NANOSECONDS)) {
                long now = System.nanoTime();
                waited += Math.min(now - last, 2 * pause); // more has passed if the whole machine stood still
                last = now;
                End exceeded = waited > WAIT * limits.time().toNanos() ? End.TIME : exceeded(tree, work);
                if (exceeded != null) { return exceeded; }
                pause = Math.max(SHORTEST_PAUSE, CHECKS * (System.nanoTime() - now));
            }
            return Objects.requireNonNullElse(exceeded(work), End.EXITED);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while a program runs");
        }
    }

    /** The first exceeded limit; null if there is none. */
    private @Nullable End exceeded(ProcessTree tree, WorkFolder work) {
        ProcessTree.Load load = tree.load();
        if (load.time().compareTo(limits.time()) > 0) { return End.TIME; }
        if (load.processes() > limits.processes()) { return End.PROCESSES; }
        if (load.bytes() > (long) limits.memoryMb() * MB) { return End.MEMORY; }
        return exceeded(work);
    }

    /** The exceeded limit of its files; null if there is none. */
    private @Nullable End exceeded(WorkFolder work) {
        if (work.output().toFile().length() + work.errors().toFile().length() > (long) limits.outputKb() * KB) {
            return End.OUTPUT;
        }
        return WorkFolder.isLarger(work.program(), (long) limits.diskMb() * MB) ? End.DISK : null;
    }
}
