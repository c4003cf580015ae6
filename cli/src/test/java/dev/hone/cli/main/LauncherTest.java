package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.CuttingServer;
import dev.hone.testkit.Clone;
import dev.hone.testkit.ExitCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script in the root of the repository, with JDKs and a Maven that only print how they were called. */
@Tag("slow")
class LauncherTest {
    private static final List<String> TOOLS = List.of("sh", "sed", "head", "readlink", "dirname", "cat", "find", "grep",
            "tail", "tee", "mkdir", "rm", "env", "uname", "du", "awk", "sleep", "mv", "wc", "curl");
    static final String SHELL = System.getProperty("hone.shell", "/bin/sh");
    private static final String BUILD = "packaging/launcher/build.sh";
    private static final String CUDA_LIBRARIES = "core/tensor/src/main/resources/dev/hone/tensor/cuda-libraries.txt";
    private static final String FAKE_JAVA = """
            #!/bin/sh
            if [ "$1" = -version ]; then echo 'openjdk version "26.0.1" 2026-03-17' >&2; exit 0; fi
            echo "java of $0"
            for word in "$@"; do echo "<$word>"; done
            echo "a warning of the JVM" >&2
            if (: >&3) 2>/dev/null; then echo "words of Hone" >&3; fi
            """;

    @TempDir
    Path temporary;
    private Path root;
    private Path tools;
    private final Map<String, String> environment = new HashMap<>();

    private record Ran(ExitCode exit, String out, String err) {
        Ran(int code, String out, String err) { this(new ExitCode(code, err), out, err); }

        int code() { return exit.value(); }
    }

    @BeforeEach
    void copyOfTheScript() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "no POSIX shell");
        root = Files.createDirectories(temporary.resolve("a clone with spaces"));
        tools = Files.createDirectories(temporary.resolve("tools"));
        for (String tool : TOOLS) {
            Path there = Stream.of("/usr/bin", "/bin").map(Path::of).map(folder -> folder.resolve(tool))
                    .filter(Files::isExecutable).findFirst().orElseThrow();
            Files.createSymbolicLink(tools.resolve(tool), there);
        }
        String sha1 = Files.exists(Path.of("/usr/bin/shasum")) ? "shasum" : "sha1sum"; // macOS has only the first
        Files.createSymbolicLink(tools.resolve(sha1), Path.of("/usr/bin", sha1));
        for (String name : List.of("hone", BUILD, "packaging/launcher/proxy.sh", "packaging/launcher/proxy.xml",
                CUDA_LIBRARIES)) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.copy(Clone.path(name), root.resolve(name));
            Files.setLastModifiedTime(root.resolve(name), FileTime.from(Instant.now().minusSeconds(100)));
        }
        executable(root.resolve("hone"));
        Files.writeString(root.resolve("pom.xml"), "<project/>");
        source("core/config");
        Files.createDirectories(root.resolve("cli/target/classes"));
        writeClasspath(Instant.now());
        environment.putAll(Map.of("PATH", tools.toString(), "HOME", temporary.resolve("home").toString(),
                "HONE_JDK_FOLDERS", "", "HONE_JDK_DOWNLOAD", "false", "LC_ALL", "C.UTF-8"));
    }

    private Path source(String module) throws IOException {
        Path source = Files.createDirectories(root.resolve(module + "/src/main")).resolve("A.java");
        Files.writeString(source, "class A {}");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().minusSeconds(100)));
        Files.setLastModifiedTime(root.resolve("pom.xml"), FileTime.from(Instant.now().minusSeconds(100)));
        return source;
    }

    private void writeClasspath(Instant time) throws IOException {
        Path jar = Files.writeString(root.resolve("library.jar"), "");
        Path file = Files.writeString(root.resolve("cli/target/classpath"), jar + ":" + jar);
        Files.setLastModifiedTime(file, FileTime.from(time));
    }

    private static void executable(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path jdk(String name, String version) throws IOException {
        Path home = Files.createDirectories(temporary.resolve(name));
        Files.createDirectories(home.resolve("bin"));
        for (String tool : List.of("java", "javac")) {
            executable(Files.writeString(home.resolve("bin").resolve(tool), FAKE_JAVA));
        }
        if (!version.isEmpty()) {
            Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"" + version + "\"\n");
        }
        return home;
    }

    /** A Maven that does what a script says; the build is done when it has written a class path. */
    private void maven(String script) throws IOException { executable(Files.writeString(tools.resolve("mvn"), """
            #!/bin/sh
            if [ "$1" = --version ]; then echo "Apache Maven 3.10.3 (x)"; exit 0; fi
            """ + script)); }

    private Ran run(Path script, Path folder, String... words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of(SHELL, script.toString()), Stream.of(words)).toList());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Path err = temporary.resolve("err.txt");
        Process process = builder.directory(folder.toFile()).redirectError(err.toFile()).start();
        try (InputStream out = process.getInputStream()) {
            String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            return new Ran(process.waitFor(), text, Files.readString(err));
        }
    }

    private Ran hone(String... words) throws IOException, InterruptedException {
        return run(root.resolve("hone"), temporary, words);
    }

    @Test
    void withoutAJdkItSaysHowToGetOne() throws Exception {
        Ran ran = hone("doctor");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).contains("no JDK 25 or newer found", "adoptium.net", "HONE_JAVA_HOME=");
    }

    @Test
    void theNamedJdkIsTakenAndEveryWordArrives() throws Exception {
        environment.put("HONE_JAVA_HOME", jdk("my jdk", "25.0.3").toString());
        environment.put("HONE_HEAP", "3g");
        environment.put("HONE_JAVA_OPTS", "-Done=1 -Dtwo=2");
        Ran ran = hone("data", "--prompt", "two words", "", "*", "$HOME", "-Xmx1k");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("my jdk/bin/java", "<--enable-native-access=ALL-UNNAMED>", "<-Xmx3g>",
                "<-Done=1>\n<-Dtwo=2>",
                "<" + root + "/cli/target/classes:" + root + "/library.jar:");
        assertThat(ran.out()).endsWith("""
                <dev.hone.cli.main.Main>
                <data>
                <--prompt>
                <two words>
                <>
                <*>
                <$HOME>
                <-Xmx1k>
                """).doesNotContain("jdk.incubator.vector");
        assertThat(ran.err()).isEqualTo("a warning of the JVM\n");
    }

    @Test
    void furtherJarsFollowTheOwnOnes() throws Exception {
        environment.put("HONE_JAVA_HOME", jdk("jdk", "25.0.3").toString());
        Path jar = Files.createFile(root.resolve("my rewards.jar"));
        environment.put("HONE_CLASSPATH", jar + "::" + root + "/*");
        assertThat(hone("help").out()).contains("/library.jar:" + jar + ":" + root + "/*>");
        environment.put("HONE_CLASSPATH", jar + ":" + root + "/absent.jar");
        Ran ran = hone("help");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("HONE_CLASSPATH names " + root + "/absent.jar, which does not exist");
    }

    @Test
    void aNamedFolderThatIsNoSuitableJdkIsAMistake() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        environment.put("HONE_JAVA_HOME", jdk("old", "21.0.1").toString());
        Ran old = hone("doctor");
        assertThat(old.code()).isEqualTo(2);
        assertThat(old.err()).contains("old, which is JDK 21;", "expected JDK 25");
        environment.put("HONE_JAVA_HOME", temporary.resolve("nothing").toString());
        Ran missing = hone("doctor");
        assertThat(missing.code()).isEqualTo(2);
        assertThat(missing.err()).contains("nothing, which is no JDK;");
    }

    @Test
    void oldOnesArePassedOver() throws Exception {
        environment.put("JAVA_HOME", jdk("old", "1.8.0_402").toString());
        jdk("jdks/a", "17.0.9");
        jdk("jdks/b", "26.0.1");
        environment.put("HONE_JDK_FOLDERS", temporary.resolve("jdks/a") + " " + temporary.resolve("jdks/b"));
        Ran ran = hone("doctor");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("jdks/b/bin/java");
    }

    private void tool(String name, String output) throws IOException {
        Files.deleteIfExists(tools.resolve(name));
        executable(Files.writeString(tools.resolve(name), "#!/bin/sh\necho " + output + "\n"));
    }

    /** Apple's stubs report the version of an installed JDK, but their folder has no file {@code release}. */
    @Test
    void applesStubIsNeverChosen() throws Exception {
        tool("uname", "Darwin arm64");
        Path stub = jdk("usr", "");
        environment.put("PATH", stub.resolve("bin") + ":" + tools);
        environment.put("JAVA_HOME", stub.toString());
        assertThat(hone("--print-jdk").code()).isEqualTo(2);
        Path real = jdk("temurin/Contents/Home", "25");
        environment.put("HONE_JDK_FOLDERS", real.toString());
        assertThat(hone("--print-jdk").out()).isEqualTo(real.toString());
        environment.put("HONE_JAVA_HOME", stub.toString());
        assertThat(hone("--print-jdk").code()).isEqualTo(2);
    }

    @Test
    void appleSiliconGetsAJdkForArm64AlsoUnderRosetta() throws Exception {
        tool("uname", "Darwin x86_64");
        tool("sysctl", "1");
        tool("sw_vers", "14.7");
        for (String arch : List.of("x86_64", "aarch64")) {
            Files.writeString(jdk(arch, "25").resolve("release"), "OS_ARCH=\"" + arch + "\"\n",
                    StandardOpenOption.APPEND);
        }
        environment.put("JAVA_HOME", temporary.resolve("x86_64").toString());
        environment.put("HONE_JDK_FOLDERS", temporary.resolve("aarch64").toString());
        Ran ran = hone("version");
        assertThat(ran.out()).contains("aarch64/bin/java");
        assertThat(ran.err()).contains("this is macOS 14.7", "macOS 15 or newer");
    }

    @Test
    void aLinuxWithAnUnsuitableCLibraryIsWarnedBeforeTheSearchForAJdk() throws Exception {
        tool("uname", "Linux x86_64");
        tool("ldd", "musl libc; exit 1");
        Ran musl = hone("doctor");
        assertThat(musl.code()).isEqualTo(2);
        assertThat(musl.err()).containsSubsequence("has musl,", "glibc 2.35", "Docker", "no JDK 25");
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        tool("getconf", "glibc 2.34");
        Ran old = hone("version");
        assertThat(old.code()).isZero();
        assertThat(old.err()).contains("this Linux has glibc 2.34");
        for (String version : List.of("2.35", "2.41.9000", "3.0")) {
            tool("getconf", "glibc " + version);
            assertThat(hone("--print-jdk").err()).isEmpty();
        }
    }

    @Test
    void theJavaOfThePathIsFollowedToItsHome() throws Exception {
        Files.createSymbolicLink(tools.resolve("java"), jdk("linked", "27").resolve("bin/java"));
        assertThat(hone("doctor").out()).contains("linked/bin/java");
    }

    @Test
    void itWorksThroughASymbolicLinkAndFromAnywhere() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Path bin = Files.createDirectories(temporary.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("once"), Path.of("../a clone with spaces/hone"));
        Files.createSymbolicLink(bin.resolve("hone"), Path.of("once"));
        Ran ran = run(bin.resolve("hone"), bin, "version");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains(root + "/cli/target/classes", "<version>");
    }

    @Test
    void anArchiveStartsWithItsOwnRuntimeAndLibraries() throws Exception {
        Files.createDirectories(root.resolve("lib"));
        Files.delete(root.resolve(BUILD));
        Files.delete(root.resolve(CUDA_LIBRARIES));
        Files.move(jdk("bundled", "25.0.3"), root.resolve("runtime"));
        Ran ran = hone("version");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("java of " + root + "/runtime/bin/java", "<" + root + "/lib/*>", "<version>",
                "<-Dhone.lib=" + root + "/lib>");
        environment.put("HONE_JAVA_HOME", jdk("named", "26").toString());
        assertThat(hone("version").out()).contains("named/bin/java");
    }

    @Test
    void aCopyOfTheScriptAloneFindsAJdkButCannotStart() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve(BUILD));
        assertThat(hone("--print-jdk").out()).isEqualTo(temporary.resolve("good").toString());
        Ran ran = hone("version");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(root + " is neither a clone of Hone nor an unpacked archive", "link to");
    }

    @Test
    void aCopiedCloneIsBuiltAgain() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Path jar = root.resolve("library.jar");
        Files.writeString(root.resolve("cli/target/classpath"), "/elsewhere/core/config/target/classes:" + jar);
        maven("echo \"$PWD/library.jar\" > cli/target/classpath");
        assertThat(hone("version").err()).contains("building again");
    }

    /** The script builds again while an entry is missing, and Maven makes no folder for a module without files. */
    @Test
    void theRealClassPathHasTheNativeLibrariesAndNoMissingEntry() throws IOException {
        assertThat(Files.readString(Clone.path("cli/target/classpath")).split(File.pathSeparator))
                .anyMatch(entry -> entry.matches(".*pytorch-.*-(x86_64|arm64)\\.jar"))
                .anyMatch(entry -> Path.of(entry).getParent().endsWith("natives/target"))
                .allMatch(entry -> Files.exists(Path.of(entry)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sft", "quickstart", "generate", "chat", "score", "dpo", "kto", "reward", "prm"})
    void whereAModelRunsTheWarningOfTheJvmIsKeptAway(String command) throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Ran ran = hone(command, "--out", "x");
        assertThat(ran.out()).contains("<--add-modules=jdk.incubator.vector>", "<-Dhone.stderr=3>");
        assertThat(ran.err()).isEqualTo("words of Hone\n");
    }

    /** The JVM prints each compile command before "quiet" to standard output, and follows the last value of an option. */
    @Test
    void theOptimisingCompilerStartsLateUnlessTheUserOrAServerNeedsIt() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        assertThat(hone("serve").out()).doesNotContain("Tier4");
        environment.put("HONE_JAVA_OPTS", "-XX:Tier4CompileThreshold=7");
        assertThat(hone("sft").out()).containsSubsequence("<-XX:CompileCommand=quiet>",
                "<-XX:Tier4CompileThreshold=150000>", "tensor.kernel.*::*,0.1>", "<-XX:Tier4CompileThreshold=7>");
    }

    @Test
    void whatIsMissingOrOlderThanItsSourcesIsBuilt() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        maven("""
                echo "[INFO] Building hone-text 0.1.0-SNAPSHOT                       [3/9]"
                echo "mvn $* with $JAVA_HOME" > mvn.txt
                echo "$PWD/library.jar" > cli/target/classpath
                """);
        assertThat(hone("version").err()).isEqualTo("a warning of the JVM\n");
        Files.setLastModifiedTime(source("training/new"), FileTime.from(Instant.now().plusSeconds(5)));
        Ran again = hone("version");
        assertThat(again.code()).isZero();
        assertThat(again.err()).contains("building again", "hone: building hone-text [3/9]")
                .doesNotContain("Terminated");
        assertThat(again.out()).contains("<version>").doesNotContain("INFO");
        assertThat(Files.readString(root.resolve("mvn.txt"))).contains(
                "-Dmaven.test.skip=true -P-checks ", " -pl cli -am process-test-classes",
                "with " + temporary.resolve("good"));
        source("training/new");
        environment.put("HONE_BUILD_OPTS", "-Pcuda -Dx=y");
        assertThat(hone("version").err()).contains("building again");
        environment.remove("HONE_BUILD_OPTS");
        assertThat(hone("version").err()).doesNotContain("building");
        Files.delete(root.resolve("library.jar"));
        assertThat(hone("version").err()).contains("building again");
        assertThat(Files.readString(root.resolve("mvn.txt"))).contains("-Pcuda -Dx=y -pl cli");
    }

    /** A machine with a GPU, and a Maven that lists the jars of its profile. */
    private void gpuMachine(String driver) throws IOException {
        assumeTrue(System.getProperty("os.arch").equals("amd64") && !Files.exists(Path.of("/usr/local/cuda")),
                "expected x86-64 without a toolkit");
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        executable(Files.writeString(tools.resolve("nvidia-smi"), "#!/bin/sh\necho " + driver + "\n"));
        maven("""
                echo "$*" >> mvn.txt
                case "$*" in *-Pcuda*) jar=cuda-redist.jar ;; *-Pgpu*) jar=pytorch-gpu.jar ;; *) jar=cpu.jar ;; esac
                : > $jar
                echo "$PWD/$jar" > cli/target/classpath
                """);
    }

    /** A virtual environment with the libraries that the class {@code CudaLibraries} needs. */
    private Path wheels() throws IOException {
        Path folder = Files.createDirectories(temporary.resolve("my env/lib/python3.12/site-packages/nvidia/cu13/lib"));
        List<String> libraries = Files.readAllLines(root.resolve(CUDA_LIBRARIES)).stream()
                .filter(line -> !line.startsWith("#")).map(line -> line.split(":")[0]).toList();
        assertThat(libraries).hasSize(11);
        for (String library : libraries) { Files.createFile(folder.resolve(library)); }
        environment.put("VIRTUAL_ENV", temporary.resolve("my env").toString());
        return folder;
    }

    @Test
    void aGpuGetsItsBuildOnceAndTheSizeIsSaid() throws Exception {
        gpuMachine("580.95.05");
        Ran first = hone("version");
        assertThat(first.err()).containsPattern("found an NVIDIA GPU: .* about \\d{4} MB");
        assertThat(first.out()).contains("cuda-redist.jar");
        Files.delete(tools.resolve("nvidia-smi"));
        assertThat(hone("version").out()).contains("cuda-redist.jar");
        assertThat(Files.readAllLines(root.resolve("mvn.txt"))).singleElement().asString().contains("-Pcuda");
    }

    @Test
    void theUsersCudaLibrariesAreUsedAndRemembered() throws Exception {
        gpuMachine("595.1");
        wheels();
        assertThat(hone("version").err()).contains("the CUDA libraries in " + temporary.resolve("my env"), "460 MB");
        environment.remove("VIRTUAL_ENV");
        assertThat(hone("version").out()).contains("pytorch-gpu.jar");
        assertThat(Files.readAllLines(root.resolve("mvn.txt"))).singleElement().asString().contains("-Pgpu");
    }

    @Test
    void theOneMissingLibraryIsNamedAlsoIfMavenRefusesIt() throws Exception {
        gpuMachine("580.1");
        Files.delete(wheels().resolve("libcurand.so.10"));
        maven("echo '[ERROR] Could not find artifact org.bytedeco:cuda-redist-cublas'");
        Ran ran = hone("version");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("hone: pip install nvidia-curand\n", "CUDA_VISIBLE_DEVICES=");
    }

    @Test
    void librariesOfCuda12DoNotCount() throws Exception {
        gpuMachine("580.1");
        Path folder = wheels();
        Files.move(folder.resolve("libcudart.so.13"), folder.resolve("libcudart.so.12"));
        Ran ran = hone("version");
        assertThat(ran.err()).contains("nvidia-cudnn-cu13");
        assertThat(ran.out()).contains("cuda-redist.jar");
    }

    @Test
    void anOldDriverOrAHiddenGpuFetchesNothing() throws Exception {
        gpuMachine("570.86");
        assertThat(hone("version").code()).isZero();
        gpuMachine("580.1");
        environment.put("CUDA_VISIBLE_DEVICES", "");
        assertThat(hone("version").code()).isZero();
        assertThat(root.resolve("mvn.txt")).doesNotExist();
    }

    @Test
    void anOldGpuFetchesNothing() throws Exception {
        gpuMachine("$(case $1 in *compute_cap) echo $CAPABILITY ;; *) echo 580.1 ;; esac)");
        environment.put("CAPABILITY", "7.0");
        assertThat(hone("version").out()).contains("library.jar");
        environment.put("CAPABILITY", "7.5");
        assertThat(hone("version").out()).contains("cuda-redist.jar");
    }

    @Test
    void ranksWaitForOneBuildAlsoAfterAKilledOne() throws Exception {
        environment.putAll(Map.of("JAVA_HOME", jdk("good", "25").toString(), "HONE_BUILD_OPTS", "-Dx=y"));
        maven("read -r host process beat < cli/target/build.lock/owner; kill -9 $process");
        assertThat(hone("version").code()).isEqualTo(137);
        maven("echo built >> mvn.txt; sleep 1; echo \"$PWD/library.jar\" > cli/target/classpath");
        Path ranks = Files.writeString(root.resolve("ranks"), "for rank in 0 1 2; do ./hone version & done; wait");
        assertThat(run(ranks, root).out().lines().filter("<version>"::equals)).hasSize(3);
        assertThat(root.resolve("mvn.txt")).hasContent("built");
        assertThat(root.resolve("cli/target/build.lock")).doesNotExist();
    }

    @Test
    void anUntrustedRepositoryGetsTheAuthoritiesOnceAndTheLastBuildStays() throws Exception {
        gpuMachine("580.1");
        maven("echo \"with $MAVEN_OPTS\" >> mvn.txt; echo '[ERROR] Could not transfer: PKIX path building failed'");
        Ran ran = hone("version");
        assertThat(ran.code()).isOne();
        assertThat(ran.err()).contains("set SSL_CERT_FILE");
        assertThat(Files.readAllLines(root.resolve("mvn.txt"))).hasSize(2).last().asString().contains("trustStore=");
        environment.put("CUDA_VISIBLE_DEVICES", "");
        assertThat(hone("version").out()).contains("library.jar");
    }

    @Test
    void anInstalledMavenGetsTheProxyUnlessItHasOne() throws Exception {
        environment.putAll(Map.of("JAVA_HOME", jdk("good", "25").toString(), "HTTPS_PROXY", "me:secret@proxy.test:81",
                "NO_PROXY", ".a.test:443, 192.0.2.0/23"));
        Files.delete(root.resolve("cli/target/classpath"));
        maven("echo \"[ERROR] $HONE_NO_PROXY $*\"");
        Path own = Files.createDirectories(temporary.resolve("home/.m2")).resolve("settings.xml");
        for (String proxy : List.of("<!--\n<proxy> -->", "<!-- --><proxy>")) {
            Files.writeString(own, proxy);
            Ran ran = hone("version");
            assertThat(ran.code()).isOne();
            assertThat(ran.err()).contains(" a.test|*.a.test|192.0.2.*|192.0.3.*|localhost|").doesNotContain("secret");
            assertThat(ran.err().contains(" -gs ")).isEqualTo(proxy.endsWith("-->"));
        }
    }

    @Test
    void aBuildThatFailsShowsItsErrors() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve("cli/target/classpath"));
        Files.delete(root.resolve("cli/target/classes"));
        executable(Files.writeString(root.resolve("mvnw"), """
                #!/bin/sh
                echo "[INFO] noise"
                echo "[ERROR] no space left"
                exit 1
                """));
        executable(Files.writeString(tools.resolve("mvn"), "#!/bin/sh\necho 'Apache Maven 3.6.3 (too old)'\n"));
        Ran ran = hone("version");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).contains("the first start", "[ERROR] no space left", "build.log").doesNotContain("noise");
    }

    @Test
    void howMuchIsFetchedIsSaidBefore() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve("cli/target/classpath"));
        Files.delete(root.resolve("cli/target/classes"));
        maven("""
                mkdir -p "$HOME/.m2/repository/org/bytedeco/x"
                head -c 30000000 /dev/zero > "$HOME/.m2/repository/org/bytedeco/x/x.jar.part"
                sleep 3
                echo "$PWD/library.jar" > cli/target/classpath
                """);
        Ran ran = hone("version");
        assertThat(ran.code()).isZero();
        assertThat(ran.err()).containsPattern("first start fetches about \\d+ MB .*/home/.m2/repository")
                .containsPattern("fetched 3\\d of about \\d+ MB");
    }

    @Test
    void aTransferThatBreaksOffGoesOnWhereItStopped() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve("cli/target/classpath"));
        try (CuttingServer server = CuttingServer.of(300_000)) {
            maven("""
                    jar="$HOME/.m2/repository/org/bytedeco/x/1/x-1.jar"
                    if [ -s "$jar" ]; then echo "$jar" > cli/target/classpath; exit 0; fi
                    echo "[INFO] Downloading from mirror: %s/org/bytedeco/x/1/x-1.jar"
                    echo "[ERROR] Could not transfer artifact org.bytedeco:x:jar:1 from/to mirror: Premature end"
                    exit 1
                    """.formatted(server.address()));
            Ran ran = hone("version");
            assertThat(ran.code()).isZero();
            assertThat(ran.err()).contains("a transfer broke off; going on, try 2 of 5");
            assertThat(temporary.resolve("home/.m2/repository/org/bytedeco/x/1/x-1.jar"))
                    .hasBinaryContent(server.content());
            assertThat(server.sent()).isEqualTo(300_000);
        }
    }

    @Test
    void whereNothingComesItSaysThatTheSameCommandGoesOn() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve("cli/target/classpath"));
        maven("""
                echo x >> tries.txt
                echo "[ERROR] Could not transfer artifact a:b:jar:1 from/to central: Connection refused"
                """);
        Ran ran = hone("version");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("Connection refused", "run the same command again", "settings.xml");
        assertThat(Files.readAllLines(root.resolve("tries.txt"))).hasSize(5);
    }

    @Test
    void aWarningAboutMetadataDoesNotMakeAnotherErrorOneOfTheNetwork() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        Files.delete(root.resolve("cli/target/classpath"));
        maven("""
                echo x >> tries.txt
                echo "[WARNING] Could not transfer metadata /.meta/prefixes.txt from/to central: HTTP Status: 403"
                echo "[ERROR] COMPILATION ERROR"
                """);
        Ran ran = hone("version");
        assertThat(ran.code()).isOne();
        assertThat(ran.err()).contains("COMPILATION ERROR").doesNotContain("network");
        assertThat(root.resolve("tries.txt")).hasContent("x");
    }

    @Test
    void whatCannotBeWrittenIsNamedOrGoneRound() throws Exception {
        environment.put("JAVA_HOME", jdk("good", "25").toString());
        environment.put("HOME", "/dev/null/home");
        Files.delete(root.resolve("cli/target/classpath"));
        maven("""
                echo "$*" > mvn.txt
                echo "$PWD/library.jar" > cli/target/classpath
                """);
        assertThat(hone("version").err()).contains("/dev/null/home/.m2/repository cannot be written");
        assertThat(Files.readString(root.resolve("mvn.txt"))).contains("-Dmaven.repo.local=");
    }

    @Test
    void classesArePackedAndKeptBetweenStarts() throws Exception {
        Path home = jdk("good", "25");
        environment.put("JAVA_HOME", home.toString());
        executable(Files.writeString(home.resolve("bin/jar"), "#!/bin/sh\n[ \"$4\" = '%s' ] && echo jar > \"$4\"\n"
                .formatted(root.resolve("cli/target/hone.jar"))));
        Ran ran = hone("sft");
        assertThat(ran.out()).contains("<-XX:SharedArchiveFile=" + root + "/cli/target/model.jsa>",
                "<" + root + "/cli/target/hone.jar:" + root + "/library.jar:" + root + "/library.jar>");
        assertThat(hone("help").out()).contains("/cli/target/words.jsa>");
        assertThat(hone("serve").out()).contains("/cli/target/model-server.jsa>");
        assertThat(hone("score").out()).contains("/cli/target/model-use.jsa>");
    }
}
