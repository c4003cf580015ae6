package dev.hone.reward.code;

import module java.base;
import org.jspecify.annotations.Nullable;

/** Compiles Java sources in separate processes, which are kept for the next sources. */
final class JavaCompilers implements AutoCloseable {
    static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final Duration START = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int LONGEST_ERROR = 2000;
    private static final int KEPT = 500;

    private final Duration time;
    private final Sandbox sandbox;
    private final List<String> command;
    private final WorkFolder folder;
    private final Queue<Compiler> idle = new ConcurrentLinkedQueue<>();
    /** Answers to the last sources, because a policy often repeats itself. */
    private final Map<List<String>, Answer> known = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<List<String>, Answer> eldest) { return size() > KEPT; }
    });
    private volatile boolean closed;

    /**
     * Classes of a source.
     *
     * @param main name of the class to start; empty if there is none
     * @param classes bytes by name
     */
    record Compiled(String main, Map<String, byte[]> classes) {
        void write(WorkFolder work) {
            classes.forEach((name, bytes) -> work.add(name.replace('.', '/') + ".class", bytes));
        }

        /** The name of the class that declares a method. */
        Optional<String> declaring(String method) {
            return classes.entrySet().stream().filter(each -> ClassFile.of().parse(each.getValue()).methods().stream()
                    .anyMatch(declared -> declared.methodName().equalsString(method))).map(Map.Entry::getKey)
                    .findFirst();
        }
    }

    /**
     * The answer of the compiler.
     *
     * @param compiled empty if the source has errors or took too long
     * @param errors the first errors
     */
    record Answer(Optional<Compiled> compiled, String errors, boolean late) {}

    /**
     * @param limits of one request
     * @param classPath of the sources; can be empty
     */
    JavaCompilers(ProgramLimits limits, String classPath, Sandbox sandbox) {
        this.time = limits.time();
        this.sandbox = sandbox;
        this.folder = WorkFolder.create();
        copyMainClass();
        this.command = List.of(JAVA.toString(), "-Xmx" + limits.memoryMb() + "m", "-XX:+UseSerialGC",
                "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError",
                // the optimising compiler begins ten times later, so that it does not slow down a short run
                "-XX:Tier4InvocationThreshold=50000", "-XX:Tier4MinInvocationThreshold=6000",
                "-XX:Tier4CompileThreshold=150000", "-XX:Tier4BackEdgeThreshold=400000",
                "-cp", folder.program().toString(), CompilerMain.class.getName(), "--class-path",
                classPath.isEmpty() ? folder.program().resolve("none").toString() : classPath);
    }

    /** Hone can be inside of another program's archive, which a new process could not read. */
    private void copyMainClass() {
        List<Class<?>> classes = new ArrayList<>(List.of(CompilerMain.class.getDeclaredClasses()));
        classes.add(CompilerMain.class);
        Map<String, byte[]> bytes = new HashMap<>();
        for (Class<?> each : classes) {
            String file = each.getName().substring(each.getPackageName().length() + 1) + ".class";
            try (InputStream in = Objects.requireNonNull(CompilerMain.class.getResourceAsStream(file), file)) {
                bytes.put(each.getName(), in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException("the class " + each.getName() + " cannot be read", e);
            }
        }
        new Compiled("", bytes).write(folder);
    }

    /**
     * Compiles the first source without errors.
     *
     * @throws UnavailableException if there is no compiler
     */
    Answer compile(List<String> sources) {
        Answer before = known.get(sources);
        if (before != null) { return before; }
        Compiler compiler = idle.poll();
        if (compiler == null) { compiler = new Compiler(); }
        Optional<Answer> answer = compiler.compile(sources);
        answer.ifPresent(each -> known.put(sources, each));
        if (answer.isPresent() && !closed) {
            idle.add(compiler);
        } else {
            compiler.close();
        }
        return answer.orElseGet(() -> new Answer(Optional.empty(), "the compiler exceeded its limits", true));
    }

    @Override public void close() {
        closed = true;
        for (Compiler each = idle.poll(); each != null; each = idle.poll()) { each.close(); }
        folder.close();
    }

    /** A process that compiles one request after the other. */
    private final class Compiler implements AutoCloseable {
        private final Process process;
        private final DataOutputStream out;
        private final DataInputStream in;

        Compiler() {
            try {
                process = sandbox
                        .start(sandbox.builder(command, folder).redirectError(ProcessBuilder.Redirect.DISCARD));
            } catch (IOException e) {
                throw new UnavailableException("Java cannot be started: " + e.getMessage(), e);
            }
            AtExit.add(this);
            out = new DataOutputStream(new BufferedOutputStream(process.getOutputStream()));
            in = new DataInputStream(new BufferedInputStream(process.getInputStream()));
            Integer state = within(START, in::readInt);
            if (state == null || state != CompilerMain.READY) {
                close();
                throw new UnavailableException("this Java runtime has no compiler (module jdk.compiler): run Hone with"
                        + " a JDK");
            }
        }

        /** Empty if the process exceeded its time or memory. */
        Optional<Answer> compile(List<String> sources) {
            return Optional.ofNullable(within(time, () -> {
                out.writeInt(sources.size());
                for (String source : sources) {
                    byte[] bytes = source.getBytes(StandardCharsets.UTF_8);
                    out.writeInt(bytes.length);
                    out.write(bytes);
                }
                out.flush();
                return read();
            }));
        }

        private Answer read() throws IOException {
            boolean compiled = in.readInt() >= 0;
            String errors = text();
            String main = text();
            Map<String, byte[]> classes = new LinkedHashMap<>();
            for (int left = in.readInt(); left > 0; left--) { classes.put(text(), in.readNBytes(in.readInt())); }
            return new Answer(compiled ? Optional.of(new Compiled(main, classes)) : Optional.empty(),
                    errors.substring(0, Math.min(LONGEST_ERROR, errors.length())), false);
        }

        private String text() throws IOException {
            return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
        }

        /**
         * The result of a conversation with the process; null if it ended or took too long.
         *
         * @param limit of its processor time
         */
        private <T> @Nullable T within(Duration limit, Callable<T> work) {
            FutureTask<T> task = new FutureTask<>(work);
            Thread.ofPlatform().daemon().name("compiler of programs").start(task);
            Duration begin = used();
            try {
                while (used().minus(begin).compareTo(limit) <= 0) {
                    try {
                        return task.get(PAUSE.toNanos(), TimeUnit.NANOSECONDS);
                    } catch (TimeoutException stillComputes) {
                        continue;
                    }
                }
                return null;
            } catch (ExecutionException ended) {
                return null;
            } catch (InterruptedException e) {
                close();
                Thread.currentThread().interrupt();
                throw new CancellationException("interrupted while a program is compiled");
            }
        }

        private Duration used() { return process.info().totalCpuDuration().orElse(Duration.ZERO); }

        @Override public void close() {
            AtExit.remove(this);
            process.destroyForcibly();
        }
    }
}
