package dev.hone.pipeline.rank;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.model.StoredManifest;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.collective.Rank;
import dev.hone.tensor.system.JvmOptions;
import dev.hone.train.run.UnusedGpus;
import dev.hone.train.settings.RunSettings;
import module java.management;

/**
 * The processes of a training's ranks. The first rank uses the terminal; the others log to files next to the run's
 * folder. Closing this object kills all processes. If this process dies, the ranks stop after their current step.
 */
public final class RankProcesses implements AutoCloseable {
    /** Exit code of a rank that ended because another one failed. */
    public static final int LOST_PEER = 4;
    /** The system property that marks a rank started by this class. */
    public static final String LAUNCHED = "hone.launched";
    /** Each rank is a process of the {@code hone} program. */
    private static final String MAIN = "dev.hone.cli.main.Main";
    /** Time limit for ranks to end after they have lost another one; a rank that hangs is killed. */
    private static final Duration GRACE = Duration.ofSeconds(3);
    private static final int ROLLED_BACK = 3;
    private static final int MISTAKE = 2;
    private static final int SIGNALLED = 128;
    private static final int KEPT_LINES = 100;
    private static final String GPUS = "CUDA_VISIBLE_DEVICES";

    private final List<Process> processes = new ArrayList<>();
    private final List<Rank> ranks = new ArrayList<>();
    /** The log of each process that does not use the terminal. */
    private final List<Optional<Path>> logs = new ArrayList<>();

    /** Receives the lines that would go to the terminal. */
    private final Optional<PrintStream> output;
    /** Ends with that output, and gives its last lines. */
    private CompletableFuture<List<String>> lastLines = CompletableFuture.completedFuture(List.of());

    private RankProcesses(Optional<PrintStream> output) { this.output = output; }

    /** Refuses Windows, whose natives lack Gloo, which connects the ranks */
    public static void requireTransport(int ranks) {
        new Checks().require(!System.getProperty("os.name", "").startsWith("Windows"), "devices", ranks,
                "a single process on Windows, where libtorch cannot connect ranks",
                "Run the command without hone launch, or run Hone on Linux, for example in WSL 2.").done();
    }

    /** The number of ranks that use every GPU of this host; 1 without a GPU. */
    public static int allDevices() { return Math.max(1, Gpu.count()); }

    /**
     * Trains on this host. If a rank dies, all start again from the last checkpoint.
     *
     * @param method the arguments after {@code hone} that give this configuration
     * @param output gets the first rank's lines instead of the terminal
     */
    public static End run(int size, int maxRestarts, List<String> method, Config config, BooleanSupplier stop,
            Consumer<String> notes, Optional<PrintStream> output) {
        requireTransport(size);
        UnusedGpus.note(config.toMap(), size, Gpu.count()).ifPresent(notes); // a rank sees only its own GPU
        Supplier<Optional<Instant>> started = () -> StoredManifest.read(config.get(RunSettings.class).out()).started();
        Optional<Instant> earlier = started.get();
        for (int restart = 0;; restart++) {
            // Until the run has written its manifest, the checkpoints belong to the run that it will overwrite.
            List<String> words = started.get().equals(earlier) ? method : resumed(method);
            try (RankProcesses ranks = start(size, words, config, output)) {
                End end = ranks.await(stop);
                if (!end.died() || stop.getAsBoolean()) { return end; }
                notes.accept(end.reason());
                if (end.mistake() || restart == maxRestarts) { return end; }
                notes.accept(
                        "hone: restarting all ranks from the last checkpoint, " + (restart + 1) + " of " + maxRestarts);
            }
        }
    }

    /** The same arguments with --resume. */
    public static List<String> resumed(List<String> method) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < method.size(); i++) {
            String flag = method.get(i).replace('-', '_');
            if (!flag.matches("__(resume|resume_from_checkpoint|overwrite|overwrite_output_dir)(=.*)?")) {
                words.add(method.get(i));
            } else if (i + 1 < method.size() && method.get(i + 1).matches("true|false")) { i++; }
        }
        words.addAll(List.of("--overwrite=false", "--resume=true"));
        return words;
    }

    private static RankProcesses start(int size, List<String> method, Config config, Optional<PrintStream> output) {
        Path out = config.get(RunSettings.class).out();
        List<String> gpus = gpus(size, config.toMap().values().stream().map(String::valueOf).toList(),
                Optional.ofNullable(System.getenv(GPUS)), Gpu.count());
        RankProcesses ranks = new RankProcesses(output);
        int port = freePort();
        for (int rank = 0; rank < size; rank++) {
            Path log = out.toAbsolutePath().resolveSibling(out.getFileName() + "-rank-" + rank + ".log");
            ranks.add(Rank.local(rank, size, port), command(MAIN, method),
                    gpus.isEmpty() ? Map.of() : Map.of(GPUS, gpus.get(rank)),
                    rank == 0 ? Optional.empty() : Optional.of(log));
        }
        return ranks;
    }

    /** Starts one rank of a training whose other ranks have their own launchers. */
    static RankProcesses startOne(Rank rank, List<String> method, Optional<PrintStream> output) {
        return startOne(rank, MAIN, method, output);
    }

    static RankProcesses startOne(Rank rank, String mainClass, List<String> words, Optional<PrintStream> output) {
        RankProcesses ranks = new RankProcesses(output);
        ranks.add(rank, command(mainClass, words), Map.of(), Optional.empty());
        return ranks;
    }

    private void add(Rank rank, List<String> command, Map<String, String> variables, Optional<Path> log) {
        ProcessBuilder builder = new ProcessBuilder(command);
        Map.of("RANK", rank.rank(), "WORLD_SIZE", rank.size(), "LOCAL_RANK", rank.localRank(), "LOCAL_WORLD_SIZE",
                rank.localSize(),
                "MASTER_ADDR", rank.masterAddress(), "MASTER_PORT", rank.masterPort(), "TORCHELASTIC_USE_AGENT_STORE",
                rank.hosted())
                .forEach((name, value) -> builder.environment().put(name, value.toString()));
        builder.environment().putAll(variables);
        boolean forwards = log.isEmpty() && output.isPresent();
        try {
            if (forwards) {
                builder.redirectErrorStream(true);
            } else if (log.isEmpty()) {
                builder.redirectOutput(ProcessBuilder.Redirect.INHERIT).redirectError(ProcessBuilder.Redirect.INHERIT);
            } else {
                Files.createDirectories(log.get().getParent());
                builder.redirectErrorStream(true).redirectOutput(log.get().toFile());
            }
            processes.add(builder.start());
        } catch (IOException e) {
            close();
            throw new UncheckedIOException("the ranks cannot be started: " + e.getMessage(), e);
        }
        ranks.add(rank);
        logs.add(log);
        if (forwards) {
            Process process = processes.getLast();
            lastLines = CompletableFuture.supplyAsync(() -> forward(process), Thread.ofPlatform().daemon()::start);
        }
    }

    private List<String> forward(Process process) {
        Deque<String> last = new ArrayDeque<>();
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                output.orElseThrow().println(line);
                last.add(line);
                if (last.size() > KEPT_LINES) { last.remove(); }
            }
        } catch (IOException killed) {
            // killing a process closes its output
        }
        return List.copyOf(last);
    }

    /** A child of the ended rank can keep its output open, so this wait has a limit. */
    private List<String> awaitOutput() {
        return lastLines.completeOnTimeout(List.of(), GRACE.toSeconds(), TimeUnit.SECONDS).join();
    }

    /**
     * Distributes the GPUs of this host. A rank that sees only its own GPU uses no memory of the others.
     *
     * @param settings all values of the run
     * @param visible the user's CUDA_VISIBLE_DEVICES, if set
     * @param found number of GPUs that the driver detects
     * @return empty with fewer than two GPUs, and if a setting names a device, because the numbers would change
     */
    static List<String> gpus(int ranks, Collection<String> settings, Optional<String> visible, int found) {
        List<String> all = found == 0
                ? List.of()
                : visible.map(text -> Stream.of(text.split(",")).map(String::strip).limit(found).toList())
                        .orElseGet(() -> IntStream.range(0, found).mapToObj(String::valueOf).toList());
        return all.size() < 2 || settings.stream().anyMatch(value -> value.contains("cuda:"))
                ? List.of()
                : IntStream.range(0, ranks).mapToObj(rank -> all.get(rank % all.size())).toList();
    }

    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("the ranks get no port: " + e.getMessage(), e);
        }
    }

    /** The command line of this process. */
    private static List<String> command(String mainClass, List<String> method) {
        List<String> command = new ArrayList<>();
        List<String> options = JvmOptions.ofChildren();
        if (mainClass.equals(MAIN) && options.stream().anyMatch(option -> option.startsWith("-Dhone.stderr="))) {
            command.addAll(List.of("/bin/sh", "-c", "exec \"$0\" \"$@\" 3>&2 2>/dev/null")); // as in the hone script
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-D" + LAUNCHED + "=true", "-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(method);
        return command;
    }

    /**
     * How the ranks ended.
     *
     * @param code exit code
     * @param reason error message if a rank failed; otherwise empty
     */
    public record End(int code, String reason) {
        public boolean died() { return !reason.isEmpty(); }

        /** Whether a restart would fail in the same way. */
        public boolean mistake() { return code == MISTAKE; }
    }

    /**
     * Waits until all ranks have ended. If one fails, the others are ended within seconds.
     *
     * @param stop whether the ranks must end after their current step
     */
    public End await(BooleanSupplier stop) {
        long end = Long.MAX_VALUE;
        boolean signalled = false;
        while (processes.stream().anyMatch(Process::isAlive) && System.nanoTime() < end) {
            if (stop.getAsBoolean() && !signalled) {
                signalled = true;
                processes.forEach(RankProcesses::release);
            }
            if (end == Long.MAX_VALUE && processes.stream().anyMatch(RankProcesses::dead)) {
                end = System.nanoTime() + GRACE.toNanos();
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        List<Integer> dead = IntStream.range(0, processes.size()).filter(rank -> dead(processes.get(rank))).boxed()
                .toList();
        if (!processes.getFirst().isAlive()) { awaitOutput(); }
        if (dead.isEmpty()) { return new End(processes.getFirst().exitValue(), ""); }
        End found = dead.stream().filter(rank -> processes.get(rank).exitValue() != LOST_PEER).findFirst()
                .map(this::ended).orElseGet(this::silent);
        close();
        return found;
    }

    private End ended(int index) {
        int code = processes.get(index).exitValue();
        return new End(code, "hone: rank " + ranks.get(index).rank() + " of " + ranks.get(index).size() + " "
                + (code > SIGNALLED ? "was killed by signal " + (code - SIGNALLED) : "ended with exit code " + code)
                + ", so all other ranks were stopped" + logs.get(index).map(RankProcesses::words)
                        .or(() -> lastError(awaitOutput()).filter(_ -> code < SIGNALLED)).map(text -> ": " + text)
                        .orElse(""));
    }

    /** If every rank ended because of a lost rank, the one that still runs has hung. */
    private End silent() {
        String hangs = IntStream.range(0, processes.size()).filter(rank -> processes.get(rank).isAlive()).boxed()
                .findFirst().map(rank -> "rank " + rank + " of " + processes.size() + " did not respond")
                .orElse("the ranks lost their connections");
        return new End(LOST_PEER, "hone: " + hangs + ", so all ranks were stopped");
    }

    /** Whether the rank ended too early. */
    private static boolean dead(Process process) {
        return !process.isAlive() && process.exitValue() != 0 && process.exitValue() != ROLLED_BACK;
    }

    private static void release(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException gone) {
            // it has already ended
        }
    }

    /** The last messages of a rank. */
    private static String words(Path log) {
        try {
            return lastError(Files.readAllLines(log)).map(error -> error + "\nComplete log: " + log)
                    .orElse("there is no error message; its log is " + log);
        } catch (IOException unreadable) {
            return "see " + log;
        }
    }

    private static Optional<String> lastError(List<String> lines) {
        int from = lines.size() - 1;
        while (from >= 0 && !lines.get(from).startsWith("hone: ")) { from--; }
        return from < 0 ? Optional.empty() : Optional.of(String.join("\n", lines.subList(from, lines.size())));
    }

    @Override public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
