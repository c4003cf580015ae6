package dev.hone.testkit;

import module java.base;
import java.lang.management.ManagementFactory;

/** Starts a program in a new JVM with the class path of the tests. */
public final class ChildJvm {
    /** The optimising compiler and the verification of classes cost a short process more time than they save. */
    public static final List<String> SHORT_LIVED = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-XX:MetaspaceSize=256m", "-XX:-UsePerfData", "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote", "-Dhone.jvm.warning=false");

    private ChildJvm() {}

    /** The exit code of a program, its standard output and its standard error. */
    public record Result(int exitCode, String output, String errors) {}

    /** The command line, to which the program's arguments can be added. Its compiler begins later, and inlines less. */
    public static List<String> command(Class<?> program, String... jvmOptions) {
        return command(program, Stream.concat(Stream.of("-XX:C1MaxInlineSize=8", "-XX:CompileThresholdScaling=3"),
                Stream.of(jvmOptions)).toList());
    }

    private static List<String> command(Class<?> program, List<String> jvmOptions) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SHORT_LIVED);
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        return command;
    }

    /** The command line of a program that computes much. It has the optimising compiler, with this JVM's limits. */
    public static List<String> optimised(Class<?> program, String... jvmOptions) {
        Stream<String> limits = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-XX:(Tier4|CompileCommand|\\w*Inline).*"));
        return command(program, Stream.of(limits, Stream.of("-XX:TieredStopAtLevel=4"), Stream.of(jvmOptions))
                .flatMap(options -> options).toList());
    }

    /** Runs a program to its end. The test's time limit ends a program that hangs. */
    public static Result run(Class<?> program) throws IOException {
        return run(new ProcessBuilder(command(program)));
    }

    /** Runs a {@link #command} with its own options, folder or environment. */
    public static Result run(ProcessBuilder builder, String... arguments) throws IOException {
        builder.command().addAll(List.of(arguments));
        Path output = Files.createTempFile("hone-child", ".out");
        Path errors = Files.createTempFile("hone-child", ".err");
        Process process = builder.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
        try {
            return new Result(process.waitFor(), Files.readString(output), Files.readString(errors));
        } catch (InterruptedException timeLimit) {
            throw new AssertionError("The program printed: " + Files.readString(output) + Files.readString(errors),
                    timeLimit);
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(output);
            Files.deleteIfExists(errors);
        }
    }
}
