package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.tensor.Device;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.testkit.ExitCode;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The simulated GPU on which this JVM runs. As an extension, it skips a test class if setup.sh has skipped it. */
final class NullDevice implements BeforeAllCallback {
    static final Device GPU = Device.cuda(0);
    static final Path FOLDER = Path.of(System.getProperty("null-gpu.folder", "none"));
    /** A tiny model with a tokenizer and a chat template. */
    static final Path MODEL = Golden.path("runs", "init");

    /** Parts of the messages of ranks that do not use NCCL as they should. */
    static final List<String> RANK_WARNINGS = List.of("destroy_process_group", "through main memory", "on the CPU");

    /** The counters of null.h. */
    enum Counter {
        LAUNCHES, WAITS, UPLOADS, REPLAYS, PEAK_BYTES, DOWNLOADED_BYTES;

        long value() {
            try (Arena arena = Arena.ofConfined()) {
                return SymbolLookup.libraryLookup("libcudart.so.13", arena).findOrThrow("null_counters")
                        .reinterpret((long) Long.BYTES * values().length).getAtIndex(ValueLayout.JAVA_LONG, ordinal());
            }
        }

        long during(Runnable body) {
            long before = value();
            body.run();
            return value() - before;
        }
    }

    /** @param text standard output and standard error */
    record Ran(ExitCode exit, String text) {
        Ran(int code, String text) { this(new ExitCode(code, text), text); }

        int code() { return exit.value(); }
    }

    @Override public void beforeAll(ExtensionContext context) {
        assumeTrue(Files.exists(FOLDER.resolve("ready")), "the null device was skipped: see the output of setup.sh");
    }

    /** Splits a command at spaces. Each {@code %s} is then replaced by a value, which may contain spaces. */
    static List<String> words(String command, Object... values) {
        Iterator<Object> next = List.of(values).iterator();
        return Stream.of(command.strip().split("\\s+"))
                .map(word -> word.contains("%s") ? word.formatted(next.next()) : word).toList();
    }

    /** Runs a command in this JVM. */
    static Ran run(List<String> words, String input) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        int code = Main.run(words, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, out);
        return new Ran(code, text.toString(StandardCharsets.UTF_8));
    }

    /** Runs a command in this JVM, checks that it succeeds and launches kernels, and returns its output. */
    static String succeeds(String command, Object... values) {
        long before = Counter.LAUNCHES.value();
        Ran ran = run(words(command, values), "What is the capital of France?\n");
        assertThat(ran.code()).as(ran.text()).isZero();
        assertThat(Counter.LAUNCHES.value()).as("launches of " + command).isGreaterThan(before);
        return ran.text();
    }

    /**
     * Starts a command in a new JVM.
     *
     * @param environment changes to the variables of this process, such as the settings of the null device
     * @param compares whether Hone checks the numbers of the device, which are all wrong unless it computes
     */
    static Process start(List<String> words, Map<String, String> environment, boolean compares, Path log)
            throws IOException {
        return start(Main.class, words, environment, compares, log);
    }

    static Process start(Class<?> main, List<String> words, Map<String, String> environment, boolean compares, Path log)
            throws IOException {
        // quantising and hashing gigabytes need the optimising compiler
        List<String> java = environment.containsKey("NULL_PEAKS")
                ? ChildJvm.optimised(main, "--add-modules=jdk.incubator.vector")
                : ChildJvm.command(main);
        java.addAll(1, List.of("-Xmx1g", "-Dhone.threads=1", "-Dhone.gpu.compare=" + compares,
                "-XX:ErrorFile=" + log + ".crash", "-Dorg.bytedeco.javacpp.cachedir=" + FOLDER.resolve("cache")));
        List<String> command = ClassArchive.addTo(java);
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** Runs a command in a new JVM to its end; parameters as for {@link #start}. */
    static Ran child(List<String> words, Map<String, String> environment, boolean compares)
            throws IOException, InterruptedException {
        return child(Main.class, words, environment, compares);
    }

    static Ran child(Class<?> main, List<String> words, Map<String, String> environment, boolean compares)
            throws IOException, InterruptedException {
        Path log = Files.createTempFile("hone-null-gpu", ".log");
        Process process = start(main, words, environment, compares, log);
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("the end of " + words).isTrue();
            return new Ran(process.exitValue(), Files.readString(log));
        } finally {
            kill(process);
            Files.delete(log);
        }
    }

    /** The most bytes that any process has reserved, from the folder {@code NULL_PEAKS}. */
    static long peak(Path peaks) throws IOException {
        long most = 0;
        try (DirectoryStream<Path> ranks = Files.newDirectoryStream(peaks)) {
            for (Path rank : ranks) { most = Math.max(most, Long.parseLong("0" + Files.readString(rank))); }
        }
        return most;
    }

    /** Ends a process with its ranks. */
    static void kill(Process process) {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
