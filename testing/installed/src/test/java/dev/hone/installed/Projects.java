package dev.hone.installed;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;

/** Copies projects and runs their commands. */
final class Projects {
    private Projects() {}

    static List<String> command(List<String> program, String... arguments) {
        return Stream.concat(program.stream(), Stream.of(arguments)).toList();
    }

    /** The output of a command, which must succeed. */
    static String run(Path folder, List<String> command) throws Exception { return run(folder, 0, command); }

    static String run(Path folder, int status, List<String> command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JBANG_DIR", Path.of("target", "jbang").toAbsolutePath().toString());
        builder.environment().putIfAbsent("MAVEN_OPTS", Files.readAllLines(Clone.path(".mvn/jvm.config")).stream()
                .filter(option -> option.startsWith("-X")).collect(Collectors.joining(" ")));
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s in %s:%n%s", String.join(" ", command), folder, output)
                .isEqualTo(status);
        return output.strip();
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) { return; }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) { Files.delete(file); }
        }
    }
}
