package dev.hone.start;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Starts the {@code hone} command with {@code java -jar}. Compiled for Java 8, so that an older Java can say which
 * version Hone needs. If the JVM was started without the options that make training fast, another one is started with
 * them.
 */
public final class Start {
    static final int JAVA = 25;
    private static final String VECTOR = "jdk.incubator.vector";
    private static final String MAIN = "dev.hone.cli.main.Main";

    private Start() {}

    public static void main(String[] args) throws Exception {
        String found = System.getProperty("java.specification.version");
        if (major(found) < JAVA) {
            System.err.println(tooOld(found, System.getProperty("java.home")));
            System.exit(2);
        }
        if (hasVectors()) {
            Class.forName(MAIN).getMethod("main", String[].class).invoke(null, (Object) args);
        } else {
            System.exit(again(args));
        }
    }

    /** The major version in {@code java.specification.version}: 8 for 1.8, 25 for 25. */
    static int major(String specification) {
        String[] parts = specification.split("\\.", -1);
        return Integer.parseInt(parts[0].equals("1") && parts.length > 1 ? parts[1] : parts[0]);
    }

    static String tooOld(String found, String home) {
        return "hone: this is Java " + found + " (" + home + "); Hone needs Java " + JAVA + " or newer.\n"
                + "hone: get one from https://adoptium.net and start Hone with its bin/java.";
    }

    /** Whether the JVM has the module that the fast kernels need. The API to ask came with Java 9. */
    private static boolean hasVectors() throws ReflectiveOperationException {
        Object layer = Class.forName("java.lang.ModuleLayer").getMethod("boot").invoke(null);
        Object module = layer.getClass().getMethod("findModule", String.class).invoke(layer, VECTOR);
        return (Boolean) module.getClass().getMethod("isPresent").invoke(module);
    }

    /** Runs the command in a new JVM with this one's options, and waits for it, also after Ctrl-C. */
    private static int again(String[] args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + File.separator + "bin" + File.separator + "java");
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(Arrays.asList("--add-modules=" + VECTOR, "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-XX:+UseSerialGC", "-cp",
                System.getProperty("java.class.path"), MAIN));
        command.addAll(Arrays.asList(args));
        Process process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                process.waitFor();
            } catch (InterruptedException e) {
                process.destroy();
            }
        }));
        return process.waitFor();
    }
}
