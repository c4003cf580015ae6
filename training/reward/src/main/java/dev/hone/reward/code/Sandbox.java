package dev.hone.reward.code;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.tensor.system.Isolation;
import org.jspecify.annotations.Nullable;

/** Starts compilers and programs as the setting {@code sandbox} says: isolated, behind a command prefix, or plainly. */
final class Sandbox {
    /** The setting that switches isolation off. */
    static final String NONE = "none";

    /** The variables that programs get. */
    private static final Set<String> VARIABLES = Set.of("PATH", "HOME", "USER", "LANG", "LC_ALL", "SystemRoot",
            "ComSpec", "PATHEXT", "JAVA_HOME", "VIRTUAL_ENV", "CONDA_PREFIX", "PYTHONPATH");
    /** The further variables that the command of a container needs. */
    private static final Set<String> OF_CONTAINERS = Set.of("DOCKER_HOST", "XDG_RUNTIME_DIR");

    private final Map<String, String> environment;
    private final @Nullable Isolation isolation;

    /** Asks the system once. */
    private static final class Machine {
        static final Optional<String> OBSTACLE = Isolation.obstacle();
    }

    /**
     * @param commands of the toolchain, whose files must be readable
     * @param paths further readable files and folders
     * @param environment Hone's environment variables
     */
    Sandbox(String setting, String commands, List<Path> paths, Map<String, String> environment) {
        require(setting);
        this.environment = environment;
        this.isolation = setting.isBlank() ? new Isolation(ToolFolders.of(commands, paths, environment)) : null;
    }

    /** Whether this machine can isolate programs. */
    static boolean isAvailable() { return Machine.OBSTACLE.isEmpty(); }

    /** Refuses the default setting on a machine that cannot isolate programs. */
    static void require(String setting) {
        if (setting.isBlank()) { refuse(Machine.OBSTACLE); }
    }

    static void refuse(Optional<String> obstacle) {
        obstacle.ifPresent(reason -> new Checks().require(false, "sandbox", "the default",
                "a command prefix or none, because " + reason,
                "A model's programs could otherwise read and delete your files. Set sandbox=\"docker run … IMAGE\" as in"
                        + " docs/rewards.md#isolation, or sandbox=none to run them with your rights.")
                .done());
    }

    /** The words of a setting that stand before each command. */
    static String prefix(String setting) { return setting.strip().equalsIgnoreCase(NONE) ? "" : setting.strip(); }

    boolean isolates() { return isolation != null; }

    /** Whether a command of this name is on the path. */
    boolean finds(String name) { return ToolFolders.find(name, environment).isPresent(); }

    /** A builder for a process that runs in the program's folder, with few environment variables. */
    ProcessBuilder builder(List<String> command, WorkFolder work) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(work.program().toFile());
        Map<String, String> variables = builder.environment();
        variables.clear();
        environment.forEach((name, value) -> {
            if (VARIABLES.contains(name) || ToolFolders.VARIABLES.contains(name)
                    || !isolates() && OF_CONTAINERS.contains(name)) {
                variables.put(name, value);
            }
        });
        variables.put("TMPDIR", work.program().toString());
        if (isolates()) { variables.put("XDG_CACHE_HOME", work.program().resolve(".cache").toString()); }
        return builder;
    }

    /** Starts the process of a {@link #builder}. If it is isolated, it can change only its folder and its output. */
    Process start(ProcessBuilder builder) throws IOException {
        if (isolation == null) { return builder.start(); }
        return isolation.start(builder, Stream.of(builder.directory(), builder.redirectInput().file(),
                builder.redirectOutput().file(), builder.redirectError().file(), new File("/dev/null"))
                .filter(Objects::nonNull).map(File::toPath).toList());
    }
}
