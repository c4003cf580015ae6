package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code testing/run}, with a Maven that only prints its arguments. */
@Tag("slow")
class TestScriptTest {
    @TempDir
    Path root;

    private record Result(int code, String text) {}

    @BeforeEach
    void copyTheScript() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "no POSIX shell");
        write("testing/run", Files.readString(Clone.path("testing/run")));
        write("core/text/src/test/java/dev/ATest.java", "");
        write("serve/src/test/java/dev/BTest.java", "");
        Files.setPosixFilePermissions(write("mvnw", "#!/bin/sh\necho \"$*\"\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private void report(Duration age) throws IOException {
        Files.setLastModifiedTime(write("serve/target/surefire-reports/TEST-dev.BTest.xml", ""),
                FileTime.from(Instant.now().minus(age)));
    }

    private Result run(String... words) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                Stream.concat(Stream.of("/bin/sh", root.resolve("testing/run").toString()), Stream.of(words)).toList())
                .redirectErrorStream(true).start();
        String text = process.inputReader().readAllAsString();
        return new Result(process.waitFor(), text);
    }

    @Test
    void findsTheModulesAndPassesOptionsOn() throws Exception {
        report(Duration.ofHours(-1));
        assertThat(run("ATest#one*", "BTest", "-Dx=y")).isEqualTo(new Result(0, "-P-checks -pl core/text,serve -am test"
                + " -Dtest=ATest#one*,BTest -Dsurefire.failIfNoSpecifiedTests=false -Dx=y\n"));
    }

    @Test
    void failsIfNoTestRan() throws Exception {
        report(Duration.ofHours(1));
        assertThat(List.of(run(), run("CTest"), run("BTest#absent"))).allMatch(result -> result.code() == 2)
                .extracting(Result::text).satisfiesExactly(text -> assertThat(text).startsWith("usage:"),
                        text -> assertThat(text).contains("no module has the test class CTest"),
                        text -> assertThat(text).contains("no test matches BTest#absent"));
    }
}
