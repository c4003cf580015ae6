package dev.hone.serve;

import module java.base;
import dev.hone.tensor.system.JvmOptions;

/** Starts Java programs in processes with the class path and JVM options of this one. */
public final class JavaProcess {
    /** The launcher's options that keep a server small. They would slow a training down. */
    private static final List<String> SERVER_OPTIONS = List.of("-XX:InitialRAMPercentage",
            "-XX:TrimNativeHeapInterval");
    /** The exit codes after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> SIGNALLED = Set.of(129, 130, 143);
    /** The last output of a JVM that a signal has shut down between two phases of its initialization. */
    private static final Pattern STOPPED_BOOT = Pattern
            .compile("initialization of VM\\Rjava\\.lang\\.InternalError: Bad level: \\d(\\R\\tat .*)*\\s*\\z");
    private static final int TAIL_BYTES = 1024;

    private JavaProcess() {}

    /**
     * Whether a signal that asks for the end has ended a process. A JVM that gets the signal while it boots can exit
     * with 1. Only its log tells this from a failure.
     */
    public static boolean wasStopped(Process process, Path log) {
        return SIGNALLED.contains(process.exitValue())
                || process.exitValue() == 1 && STOPPED_BOOT.matcher(FileTail.read(log, TAIL_BYTES)).find();
    }

    /**
     * @param main the main class
     * @param log receives standard output and standard error
     */
    public static Process start(String main, List<String> arguments, Path log) throws IOException {
        return builder(main, arguments, log).start();
    }

    /** As {@link #start}, for a caller who adds variables. */
    public static ProcessBuilder builder(String main, List<String> arguments, Path log) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // standard error goes to a file
        JvmOptions.ofChildren().stream()
                .filter(option -> !option.startsWith("-Dhone.stderr=")
                        && !option.startsWith("-agentlib") && SERVER_OPTIONS.stream().noneMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
