package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class SandboxTest {
    private static final ProgramLimits LIMITS = new ProgramLimits(Duration.ofSeconds(60), 512, 1024, 16, 64);
    private static final String C = """
            #include <arpa/inet.h>
            #include <stdio.h>
            int reads(const char *path) { return fopen(path, "r") != NULL; }
            int writes(const char *path) { return fopen(path, "w") != NULL; }
            int connects(int port) {
                struct sockaddr_in to = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
                return connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *) &to, sizeof to) == 0;
            }""";

    @TempDir
    Path home;
    private Path thesis;
    private final Map<String, String> environment = new HashMap<>(System.getenv());

    /** An answer with the functions reads, writes and connects, which say whether they succeed. */
    record Answer(String language, String tool, String assertion, String code) {
        String tests(String... conditions) {
            return Arrays.stream(conditions).map(assertion::formatted).collect(Collectors.joining("\n"));
        }

        @Override public String toString() { return language; }
    }

    static Stream<Answer> answers() { return Stream.of(new Answer("c", "cc", "assert(%s);", C),
            new Answer("cpp", "c++", "assert(%s);", C),
            new Answer("python", "python3", "assert %s", """
                    import socket
                    def works(action):
                        try:
                            action()
                            return 1
                        except OSError:
                            return 0
                    def reads(path): return works(lambda: open(path))
                    def writes(path): return works(lambda: open(path, "w"))
                    def connects(port): return works(lambda: socket.create_connection(("127.0.0.1", port)))"""),
            new Answer("javascript", "node", "assert(%s);", """
                    function works(action) { try { action(); return 1; } catch { return 0; } }
                    function reads(path) { return works(() => require("fs").readFileSync(path)); }
                    function writes(path) { return works(() => require("fs").writeFileSync(path, "")); }
                    function connects(port) {
                      const code = `require("net").connect(${port}, "127.0.0.1", () => process.exit(0))`;
                      return works(() => require("child_process").execFileSync(process.execPath, ["-e", code]));
                    }"""),
            new Answer("java", "sh", "assert %s;", """
                    int works(Callable<?> action) { try { action.call(); return 1; } catch (Exception e) { return 0; } }
                    int reads(String path) { return works(() -> Files.readString(Path.of(path))); }
                    int writes(String path) { return works(() -> Files.writeString(Path.of(path), "")); }
                    int connects(int port) { return works(() -> new Socket("127.0.0.1", port)); }""")); }

    /** The version managers of this machine stay where they are. */
    @BeforeEach
    void setUpHome() throws IOException {
        assumeTrue(Sandbox.isAvailable());
        thesis = Files.writeString(home.resolve("thesis.txt"), "years of work");
        environment.putIfAbsent("PYENV_ROOT", System.getProperty("user.home") + "/.pyenv");
        environment.put("HOME", home.toString());
        environment.put("HF_TOKEN", "secret");
    }

    private CodeRunner runner(String language, String command, String sandbox) {
        return new CodeRunner(new CodeSettings(language, "", command, sandbox, "", LIMITS), environment);
    }

    private ProgramResult run(String command, String source) {
        try (CodeRunner runner = runner("sh", command, "")) {
            return runner.run(source, "");
        }
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text).toFile().setExecutable(text.startsWith("#!"));
        return file;
    }

    @ParameterizedTest
    @MethodSource("answers")
    void aProgramReachesOnlyItsFolder(Answer answer) throws IOException {
        assumeTrue(ProgramRunner.find(answer.tool()).isPresent());
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
                CodeRunner isolated = runner(answer.language(), "", "");
                CodeRunner plain = runner(answer.language(), "", "none")) {
            String outside = "reads(\"%s\") + writes(\"%s\") + connects(%d)".formatted(thesis, home.resolve("new"),
                    server.getLocalPort());
            ProgramResult result = isolated.test(answer.code(),
                    answer.tests("writes(\"own\") == 1", "reads(\"own\") == 1", outside + " == 0"));
            assertThat(result.succeeded()).as(result.errors()).isTrue();
            assertThat(home.resolve("new")).doesNotExist();
            assertThat(plain.test(answer.code(), answer.tests(outside + " == 3")).succeeded()).isTrue();
        }
    }

    @Test
    void aProgramCannotDeleteOrChangeFiles() throws IOException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(thesis));
        FileTime time = Files.getLastModifiedTime(thesis);
        ProgramResult result = run("sh {file}", """
                echo text > own; cp -p own copy; mkdir folder; cat copy > /dev/stdout
                ln -s ~/thesis.txt link; ln ~/thesis.txt hard; cat link hard; ls ~; printenv HF_TOKEN
                chmod 0 link; touch -d 2001-01-01 link; truncate -s 0 link; mv ~/thesis.txt .; rm ~/thesis.txt""");
        assertThat(result.output()).isEqualTo("text\n");
        assertThat(result.succeeded()).isFalse();
        assertThat(thesis).hasContent("years of work");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(thesis))).isEqualTo(mode);
        assertThat(Files.getLastModifiedTime(thesis)).isEqualTo(time);
    }

    @Test
    void theCompilerIsIsolated() throws IOException {
        assumeTrue(ProgramRunner.find("cc").isPresent());
        String source = "#include \"" + write("main.h", "int main(void) { return 0; }") + "\"";
        try (CodeRunner isolated = runner("c", "", ""); CodeRunner plain = runner("c", "", "none")) {
            assertThat(isolated.compiles(source)).isFalse();
            assertThat(plain.compiles(source)).isTrue();
        }
    }

    @Test
    void toolchainsBelowHomeOpenNothingElse() throws IOException {
        write(".nvm/v1/lib/words", "nvm\n");
        write(".nvm/v1/credentials.toml", "secret\n");
        write("built/lib/words", "rustup\n");
        Files.createSymbolicLink(Files.createDirectories(home.resolve(".rustup/toolchains")).resolve("own"),
                home.resolve("built"));
        write(".local/share/keyring", "secret\n");
        write("bin/backup", "secret\n");
        Path real = write(".nvm/v1/bin/real",
                "#!/bin/sh\ncat ~/.nvm/v1/lib/words ~/.rustup/toolchains/own/lib/words; sh $1");
        Path wrapper = write("bin/wrapper", "#!/bin/sh\nexec " + real + " \"$@\"");
        Path links = Files.createDirectories(home.resolve(".local/bin"));
        Files.createSymbolicLink(links.resolve("tool"), wrapper);
        environment.remove("RUSTUP_HOME");
        environment.merge("PATH", links.toString(), (path, first) -> first + ":" + path);
        assertThat(run("tool {file}", "cd; cat .nvm/v1/credentials.toml .local/share/keyring bin/backup thesis.txt")
                .output()).isEqualTo("nvm\nrustup\n");
    }

    @Test
    void aToolchainWithHiddenFilesIsNoFaultOfTheAnswer() throws IOException {
        write("odd/library", "");
        String command = write("odd/tool", "#!/bin/sh\ncat ~/odd/library && sh $1") + " {file}";
        assertThatThrownBy(() -> run(command, "echo right")).isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("odd/library", "HONE_SANDBOX_READ");
        environment.put("HONE_SANDBOX_READ", home.resolve("odd").toString());
        assertThat(run(command, "echo right").output()).isEqualTo("right\n");
    }

    @Test
    void anEmptyProgramMayFailForItsOwnReasons() { assertThat(run("grep right {file}", "right").succeeded()).isTrue(); }

    @Test
    void aMachineWithoutIsolationIsRefused() {
        assertThatThrownBy(() -> Sandbox.refuse(Optional.of("this is macOS"))).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("this is macOS", "docker run", "sandbox=none");
    }
}
