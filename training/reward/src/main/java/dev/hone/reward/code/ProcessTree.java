package dev.hone.reward.code;

import module java.base;

/**
 * A program with all processes that it has started. On Linux the program has its own session, so that processes are
 * found after their parent has ended. Processes that leave the session are found by a variable in their environment.
 */
final class ProcessTree implements AutoCloseable {
    /** Environment variable with the mark of the program. */
    static final String MARK = "HONE_PROGRAM";

    private static final Path PROC = Path.of("/proc");
    private static final boolean LINUX = Files.isReadable(PROC.resolve("self/stat"));
    private static final int PASSES = 200;
    /** Places of the values behind the name in /proc/PID/stat. */
    private static final int STATE = 0;
    private static final int PARENT = 1;
    private static final int SESSION = 3;
    /** User and system time of the process, then of the children that it has waited for. */
    private static final List<Integer> TIMES = List.of(11, 12, 13, 14);
    private static final int PAGES = 21;
    private static final long PAGE = 4096;
    private static final Duration TICK = Duration.ofMillis(10);

    private final Process root;
    private final String mark;

    /** @param mark value of {@link #MARK} */
    ProcessTree(Process root, String mark) {
        this.root = root;
        this.mark = MARK + "=" + mark;
        AtExit.add(this);
    }

    /**
     * @param bytes resident memory
     * @param time processor time
     */
    private record Entry(long id, long parent, long session, long bytes, Duration time) {}

    /**
     * Resource usage of the processes.
     *
     * @param bytes resident memory; 0 if the system does not report it
     * @param time processor time
     */
    record Load(int processes, long bytes, Duration time) {}

    Load load() {
        List<Entry> processes = descendants();
        return new Load(processes.size(), processes.stream().mapToLong(Entry::bytes).sum(), LINUX
                ? processes.stream().map(Entry::time).reduce(Duration.ZERO, Duration::plus)
                : root.info().totalCpuDuration().orElse(Duration.ZERO));
    }

    /** The processes that belong to the program, without those found by their environment. */
    private List<Entry> descendants() {
        List<Entry> all = LINUX ? ofProc() : ofCommand();
        Set<Long> ids = new HashSet<>(Set.of(root.pid()));
        boolean grows = true;
        while (grows) {
            grows = false;
            for (Entry each : all) {
                grows |= (each.session() == root.pid() || ids.contains(each.parent())) && ids.add(each.id());
            }
        }
        return all.stream().filter(each -> ids.contains(each.id())).toList();
    }

    private static List<Entry> ofProc() {
        List<Entry> entries = new ArrayList<>();
        for (String name : Objects.requireNonNullElse(PROC.toFile().list(), new String[0])) {
            if (!Character.isDigit(name.charAt(0))) { continue; }
            try {
                String line = Files.readString(PROC.resolve(name).resolve("stat"), StandardCharsets.ISO_8859_1);
                String[] values = line.substring(line.lastIndexOf(')') + 2).split(" ");
                if (!values[STATE].equals("Z")) { // has ended
                    entries.add(new Entry(Long.parseLong(name), Long.parseLong(values[PARENT]),
                            Long.parseLong(values[SESSION]), PAGE * Long.parseLong(values[PAGES]),
                            TICK.multipliedBy(TIMES.stream().mapToLong(place -> Long.parseLong(values[place])).sum())));
                }
            } catch (IOException ended) {
                continue;
            }
        }
        return entries;
    }

    /** For systems without /proc, such as macOS. */
    static List<Entry> ofCommand() {
        try {
            Process table = new ProcessBuilder("ps", "-A", "-o", "pid=,ppid=,rss=")
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            try (BufferedReader lines = table.inputReader()) {
                return lines.lines().map(line -> line.strip().split("\\s+")).filter(values -> values.length == 3)
                        .map(values -> new Entry(Long.parseLong(values[0]), Long.parseLong(values[1]), -1,
                                1024 * Long.parseLong(values[2]), Duration.ZERO))
                        .toList();
            }
        } catch (IOException | UncheckedIOException noSuchCommand) {
            return List.of();
        }
    }

    /** Ends all processes. Repeats until all have ended, because they can start others meanwhile. */
    @Override public void close() {
        boolean interrupted = Thread.interrupted(); // an interrupted thread cannot read the table of processes
        root.destroyForcibly();
        List<Long> left = left();
        for (int pass = 0; pass < PASSES && !left.isEmpty(); pass++) {
            if (LINUX) { killSession(); }
            left.stream().flatMap(id -> ProcessHandle.of(id).stream()).forEach(ProcessHandle::destroyForcibly);
            left = left();
        }
        AtExit.remove(this);
        if (interrupted) { Thread.currentThread().interrupt(); }
    }

    private List<Long> left() {
        Stream<Long> others = LINUX ? marked() : root.descendants().map(ProcessHandle::pid);
        return Stream.concat(descendants().stream().map(Entry::id), others).distinct()
                .filter(id -> id != ProcessHandle.current().pid()).toList();
    }

    /** Ends a process group at once, so that none of its processes can start another one. */
    private void killSession() {
        try {
            new ProcessBuilder("/bin/sh", "-c", "kill -KILL -- -" + root.pid())
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start().waitFor(1, TimeUnit.SECONDS);
        } catch (IOException tooManyProcesses) {
            root.destroyForcibly(); // the caller ends the others one by one
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Stream<Long> marked() {
        return Arrays.stream(Objects.requireNonNullElse(PROC.toFile().list(), new String[0]))
                .filter(name -> Character.isDigit(name.charAt(0)) && isMarked(name)).map(Long::valueOf);
    }

    private boolean isMarked(String id) {
        try {
            return Files.readString(PROC.resolve(id).resolve("environ"), StandardCharsets.ISO_8859_1).contains(mark);
        } catch (IOException endedOrForeign) {
            return false;
        }
    }
}
