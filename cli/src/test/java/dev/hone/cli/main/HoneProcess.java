package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.WithReferenceKernels;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import org.awaitility.Awaitility;

/** {@code hone} as a process of its own, so that it can be signalled and limited as a user's is; killed when closed. */
public final class HoneProcess implements AutoCloseable {
    /** Far more than anything here takes: a limit for what hangs, not a measure. */
    private static final long CEILING_SECONDS = 240;

    private final Process process;
    private final Path log;

    private HoneProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts it with the kernels of this JVM, so that both compute the same bits.
     *
     * @param before words of a command that runs the words that follow
     * @param log takes what it prints
     */
    public static HoneProcess start(List<String> before, Path log, List<String> args) throws IOException {
        return start(before, Main.class, log, args);
    }

    /** Starts another program of these tests. */
    public static HoneProcess start(List<String> before, Class<?> program, Path log, List<String> args)
            throws IOException {
        String kernels = "-D" + WithReferenceKernels.PROPERTY + "=";
        List<String> java = WithReferenceKernels.isSelected()
                ? ChildJvm.command(program, kernels + "reference")
                : ChildJvm.optimised(program, kernels + (NativeKernels.isLoaded() ? "native" : "java"),
                        "--add-modules=jdk.incubator.vector");
        return launch(before, java, log, args);
    }

    /** Starts it without the Vector API, which is slow in a short process. Its kernels round differently. */
    public static HoneProcess withoutVectors(List<String> before, Path log, List<String> args) throws IOException {
        return withoutVectors(before, Main.class, log, args);
    }

    public static HoneProcess withoutVectors(List<String> before, Class<?> program, Path log, List<String> args)
            throws IOException {
        return launch(before, ChildJvm.command(program), log, args);
    }

    private static HoneProcess launch(List<String> before, List<String> java, Path log, List<String> args)
            throws IOException {
        java.addAll(1,
                List.of("--sun-misc-unsafe-memory-access=allow", "-Djava.awt.headless=true", "-Dhone.threads=1"));
        List<String> command = new ArrayList<>(before);
        command.addAll(ClassArchive.addTo(java));
        command.addAll(args);
        return new HoneProcess(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile())
                .start(), log);
    }

    /** Waits until something holds; fails when the process ends before. */
    public void await(BooleanSupplier condition) throws Exception {
        Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(CEILING_SECONDS))
                .until(() -> condition.getAsBoolean() || !process.isAlive());
        assertThat(condition.getAsBoolean()).as("the process ended before; it printed: %s", log()).isTrue();
    }

    public void signal(String name) throws Exception {
        Process kill = new ProcessBuilder("kill", "-s", name, Long.toString(process.pid())).inheritIO().start();
        assertThat(kill.waitFor()).isZero();
    }

    public boolean isAlive() { return process.isAlive(); }

    /** As a full memory or a power cut does: nothing of it runs any more. */
    public void kill() { process.destroyForcibly(); }

    public int exitCode() throws Exception {
        assertThat(process.waitFor(CEILING_SECONDS, TimeUnit.SECONDS)).as("ended; it printed: %s", log()).isTrue();
        return process.exitValue();
    }

    /** The processes that it has started, and theirs. */
    public List<ProcessHandle> descendants() { return process.descendants().toList(); }

    /** The processor time that it has taken. */
    public Duration cpu() { return process.toHandle().info().totalCpuDuration().orElse(Duration.ZERO); }

    public String log() throws IOException { return Files.readString(log); }

    @Override public void close() throws InterruptedException { process.destroyForcibly().waitFor(); }
}
