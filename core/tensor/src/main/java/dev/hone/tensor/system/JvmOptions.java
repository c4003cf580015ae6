package dev.hone.tensor.system;

import module java.base;
import java.lang.management.ManagementFactory;

/** The options of this JVM: those that child processes inherit, and those that switch off the optimising compiler. */
public final class JvmOptions {
    /** The environment variables from which a JVM takes further options. */
    public static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
    private static final String SWITCH = "hone.jvm.warning";
    private static final String OF_CHILDREN = "hone.child.options";
    private static final String STOP = "-XX:TieredStopAtLevel=";

    private JvmOptions() {}

    /** The options for a rank or a job: this JVM's, and then those in the property {@code hone.child.options}. */
    public static List<String> ofChildren() {
        return Stream.concat(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments(), System.getenv()),
                Stream.of(System.getProperty(OF_CHILDREN, "").strip().split("\\s+(?=-)"))
                        .filter(option -> !option.isEmpty()))
                .toList();
    }

    /** Only one process may write the class archive. An agent from a variable would start twice, and many then fail. */
    static Stream<String> inherited(List<String> options, Map<String, String> environment) {
        String variables = VARIABLES.stream().map(name -> environment.getOrDefault(name, ""))
                .collect(Collectors.joining(" ")).replaceAll("[\"']", "");
        return options.stream().filter(option -> !option.contains("AutoCreateSharedArchive"))
                .filter(option -> !(option.matches("-(javaagent|agentlib|agentpath):.*")
                        && variables.contains(option)));
    }

    /** Whether this JVM has its optimising compiler. */
    public static boolean optimises() {
        return warning(ManagementFactory.getRuntimeMXBean().getInputArguments()).isEmpty();
    }

    /** Warns if the kernels in Java will be slow. Of several ranks on a machine, only the first does. */
    public static void warn() {
        if ("false".equals(System.getProperty(SWITCH))
                || !System.getenv().getOrDefault("LOCAL_RANK", "0").equals("0")) {
            return;
        }
        warning(ManagementFactory.getRuntimeMXBean().getInputArguments())
                .ifPresent(text -> System.getLogger("dev.hone").log(System.Logger.Level.WARNING, text));
    }

    static Optional<String> warning(List<String> options) {
        boolean tiered = last(options, "-XX:[+-]TieredCompilation", "-XX:-.*").isEmpty();
        Optional<String> stop = last(options, STOP + ".*", STOP + "[0-3]").filter(_ -> tiered);
        List<String> slow = Stream.of(stop, last(options, "-X(int|mixed|comp)", "-Xint"),
                last(options, "-XX:[+-]UseCompiler", "-XX:-.*"),
                last(options, "-XX:CompilationMode=.*", ".*=quick-only")).flatMap(Optional::stream).toList();
        if (slow.isEmpty()) { return Optional.empty(); }
        return Optional.of("the JVM's optimising compiler is off, which makes Hone slower. Start the JVM"
                + " without " + String.join(" and ", slow) + "."
                + (stop.isPresent()
                        ? " For spring-boot:run, add -Dspring-boot.run.optimizedLaunch=false. For Gradle's bootRun, set"
                                + " optimizedLaunch = false. In IntelliJ IDEA, disable the launch optimization."
                        : "")
                + " -D" + SWITCH + "=false hides this warning.");
    }

    /** The JVM follows the last option of a kind. Returns it if it has the wanted form. */
    private static Optional<String> last(List<String> options, String kind, String wanted) {
        return options.reversed().stream().filter(Pattern.compile(kind).asMatchPredicate()).findFirst()
                .filter(option -> option.matches(wanted));
    }
}
