package dev.hone.spark;

import module java.base;
import dev.hone.cli.RankProcess;
import dev.hone.cli.main.Main;
import org.apache.spark.SparkFiles;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskCompletionListener;

/**
 * Runs a {@code hone} command as a child process of a Spark task, in a temporary folder. The process has separate
 * native memory, threads and JVM options, so a crash ends only the task. Process and folder are removed when the task
 * ends.
 */
final class HoneChild {
    /** Exit code for mistakes of the user, which a retry would repeat. */
    static final int MISTAKE = 2;
    private static final int WORDS = 20;
    private static final long PATIENCE_MS = 100;
    /** The same JVM options as in the script {@code hone}. */
    private static final List<String> OPTIONS = List.of("-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow", "--add-modules=jdk.incubator.vector",
            "-Dorg.bytedeco.javacpp.nopointergc=true", "-DOPT_OUT_TRACKING=true", "-Djava.awt.headless=true");

    private final TaskContext context;
    private final Path folder;

    private HoneChild(TaskContext context, Path folder) {
        this.context = context;
        this.folder = folder;
    }

    static HoneChild of(TaskContext context) throws IOException {
        Path folder = Files.createTempDirectory(Path.of(SparkFiles.getRootDirectory()).toAbsolutePath(), "hone-");
        context.addTaskCompletionListener((TaskCompletionListener) ended -> delete(folder));
        return new HoneChild(context, folder);
    }

    /**
     * The result of the process.
     *
     * @param words last lines of its output
     */
    record End(int code, String words) {}

    Path file(String name) { return folder.resolve(name); }

    Path write(String name, Iterator<String> lines) throws IOException {
        try (BufferedWriter writer = Files.newBufferedWriter(file(name))) {
            while (lines.hasNext()) {
                writer.write(lines.next());
                writer.write('\n');
            }
        }
        return file(name);
    }

    /** Reads the lines of a file, which is closed when the task ends. */
    Stream<String> read(String name) throws IOException {
        Stream<String> lines = Files.lines(file(name));
        context.addTaskCompletionListener((TaskCompletionListener) ended -> lines.close());
        return lines;
    }

    /** Runs the command to its end. Its output goes to the executor's standard error. */
    End run(List<String> words, Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command(words)).directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start(); // its standard input stays open until this process ends
        try {
            Deque<String> last = new ConcurrentLinkedDeque<>();
            Thread reader = Thread.ofVirtual().start(() -> process.inputReader(StandardCharsets.UTF_8).lines()
                    .forEach(line -> {
                        System.err.println("hone, task " + context.partitionId() + ": " + line);
                        last.add(line);
                        if (last.size() > WORDS) { last.remove(); }
                    }));
            while (!process.waitFor(PATIENCE_MS, TimeUnit.MILLISECONDS)) { context.killTaskIfInterrupted(); }
            reader.join();
            return new End(process.exitValue(), String.join("\n", last));
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> command(List<String> words) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.add("-D" + RankProcess.LAUNCHED + "=true");
        Optional.ofNullable(System.getenv("HONE_HEAP")).ifPresent(heap -> command.add("-Xmx" + heap));
        Optional.ofNullable(System.getenv("HONE_JAVA_OPTS")).map(String::strip).filter(given -> !given.isEmpty())
                .ifPresent(given -> command.addAll(List.of(given.split("\\s+"))));
        command.addAll(List.of("-cp", classPath(), Main.class.getName()));
        command.addAll(words);
        return command;
    }

    /** Returns the JARs of the application, or the class path if Hone is installed with Spark's own JARs. */
    private static String classPath() {
        return Main.class.getClassLoader() instanceof URLClassLoader loader
                ? Arrays.stream(loader.getURLs()).map(url -> Path.of(URI.create(url.toString())).toString())
                        .collect(Collectors.joining(File.pathSeparator))
                : System.getProperty("java.class.path");
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) { Files.delete(file); }
        } catch (IOException left) {
            // Spark deletes the surrounding folder when the application ends
        }
    }
}
