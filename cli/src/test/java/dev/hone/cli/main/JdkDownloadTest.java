package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.CuttingServer;
import dev.hone.cli.LoginProxy;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The launcher on a machine without Java. A mirror on loopback serves a stand-in for the JDK, and cuts each transfer.
 * {@code -Dhone.shell=FILE} names another shell. If it is {@code pwsh}, the tests run the script for Windows.
 */
@Tag("slow")
class JdkDownloadTest {
    private static final boolean WINDOWS = LauncherTest.SHELL.endsWith("pwsh");
    private static final List<String> TOOLS = List.of("sed", "head", "readlink", "dirname", "basename", "cat", "find",
            "grep", "mkdir", "mktemp", "rm", "awk", "mv", "wc", "df", "tr", "tar", "gzip", "sha256sum", "shasum",
            "curl", "wget", "sleep");

    @TempDir
    Path folder;
    private Path cache;
    private CuttingServer mirror;
    private final Map<String, String> environment = new HashMap<>();

    private record Ran(int code, String out, String err) {}

    @BeforeEach
    void cloneWithoutJava() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "no POSIX shell");
        for (String name : List.of("hone", "mvnw", "packaging/launcher/build.sh", "packaging/launcher/jdk.sh",
                "packaging/launcher/jdk.ps1", "packaging/launcher/jdk.txt", "packaging/launcher/proxy.sh",
                "packaging/launcher/proxy.ps1", "packaging/launcher/proxy.xml")) {
            // Even a launcher that ignored the mirror could not reach the vendor.
            write("a clone/" + name,
                    Files.readString(Clone.path(name)).replace("https://github.com", "file:///absent"));
        }
        write("a clone/cli/target/classpath", write("library.jar", "").toString());
        tool("uname", "echo Linux x86_64");
        for (String tool : TOOLS) {
            Path file = Path.of(Files.exists(Path.of("/bin", tool)) ? "/bin" : "/usr/bin", tool);
            Files.createSymbolicLink(folder.resolve("tools/" + tool), file);
        }
        Path home = Files.createDirectory(folder.resolve("my home"));
        cache = Files.createDirectories(home.resolve(".cache/hone/jdks"));
        environment.putAll(Map.of("PATH", folder.resolve("tools").toString(), "HOME", home.toString(), "LOCALAPPDATA",
                home + "/.cache", "HONE_JDK_FOLDERS", "none", "POWERSHELL_TELEMETRY_OPTOUT", "1",
                "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "1"));
        serve("", "25.0.3");
    }

    @AfterEach
    void stop() { if (mirror != null) { mirror.close(); } }

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        return Files.setPosixFilePermissions(Files.writeString(file, text),
                PosixFilePermissions.fromString("rwx------"));
    }

    private void tool(String name, String script) throws IOException { write("tools/" + name, "#!/bin/sh\n" + script); }

    private void serve(String inside, String version) throws Exception {
        stop();
        for (String tool : List.of("java", "javac", "java.exe", "javac.exe")) {
            write("jdk" + inside + "/bin/" + tool, "#!/bin/sh\necho \"$0 $*\"\n");
        }
        write("jdk" + inside + "/release", "JAVA_VERSION=\"" + version + "\"\n");
        byte[] filling = new byte[150_000];
        new Random(1).nextBytes(filling);
        Files.write(folder.resolve("jdk/modules"), filling);
        Process packer = new ProcessBuilder(WINDOWS ? System.getProperty("java.home") + "/bin/jar" : "tar",
                WINDOWS ? "cMf" : "czf", "archive", "jdk").directory(folder.toFile()).start();
        assertThat(packer.waitFor()).isZero();
        mirror = CuttingServer.of(Files.readAllBytes(folder.resolve("archive")));
        environment.put("HONE_JDK_MIRROR", mirror.address() + "/");
        environment.put("HONE_JDK_SHA256",
                HexFormat.of().withUpperCase()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(mirror.content())));
    }

    private Process start(String script, String word) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(LauncherTest.SHELL, folder + "/a clone/" + script, word);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder.start();
    }

    private Process start() throws IOException {
        return WINDOWS ? start("packaging/launcher/jdk.ps1", "-Build:$false") : start("hone", "--version");
    }

    private static Ran await(Process process) throws Exception {
        String err = process.errorReader(StandardCharsets.UTF_8).readAllAsString();
        return new Ran(process.waitFor(), process.inputReader().readAllAsString(), err);
    }

    private Ran succeeds(Process process) throws Exception {
        Ran ran = await(process);
        assertThat(ran.code).as(ran.err).isZero();
        assertThat(ran.out).startsWith(cache + "/temurin-25");
        return ran;
    }

    private String refusal() throws Exception {
        Ran ran = await(start());
        assertThat(ran.code).as(ran.err).isEqualTo(2);
        assertThat(ran.out).isEmpty();
        assertThat(cache).isEmptyDirectory();
        return ran.err;
    }

    private Path onlyJdk() {
        assertThat(cache.toFile().list()).hasSize(1);
        return cache.toFile().listFiles()[0].toPath();
    }

    @Test
    void theJdkIsFetchedOnceAndABrokenTransferResumes() throws Exception {
        assertThat(succeeds(start()).err).contains("fetching " + mirror.address() + "/OpenJDK25U-jdk_x64_",
                "into " + cache, "broke off");
        environment.put("HONE_JDK_DOWNLOAD", "false");
        assertThat(succeeds(start()).err).isEmpty();
        assertThat(mirror.sent()).isEqualTo(mirror.content().length);
        assertThat(onlyJdk().resolve("modules")).hasSameBinaryContentAs(folder.resolve("jdk/modules"));
    }

    @Test
    void anOlderJdkOfTheCacheServesOnlyIfThePinnedOneCannotBeFetched() throws Exception {
        Path older = Files.move(folder.resolve("jdk"), cache.resolve("temurin-25.0.1"));
        environment.put("HONE_JDK_DOWNLOAD", "false");
        assertThat(succeeds(start()).err).isEmpty();
        environment.remove("HONE_JDK_DOWNLOAD");
        String checksum = environment.remove("HONE_JDK_SHA256");
        assertThat(succeeds(start()).err).contains("using the older JDK " + older);
        environment.put("HONE_JDK_SHA256", checksum);
        assertThat(succeeds(start()).out).doesNotContain(older.toString()).isEqualTo(succeeds(start()).out);
    }

    private LoginProxy proxy() throws Exception {
        LoginProxy proxy = new LoginProxy(folder);
        write("my home/.wgetrc", "ca_certificate=" + proxy.certificate());
        environment.putAll(Map.of("HTTPS_PROXY", proxy.address(), "no_proxy", ".example", "SSL_CERT_FILE",
                proxy.certificate().toString()));
        return proxy;
    }

    @ParameterizedTest
    @CsvSource({"curl, wget", "wget, curl"})
    void theJdkComesThroughAProxyWithALogin(String tool, String absent) throws Exception {
        assumeTrue(Files.exists(folder.resolve("tools/" + tool)));
        Files.delete(folder.resolve("tools/" + absent));
        try (LoginProxy proxy = proxy()) {
            environment.put("HONE_JDK_MIRROR", LoginProxy.encrypted(mirror.address()));
            for (String wrong : List.of(proxy.address().replace("me:", "you:"), proxy.address() + "x")) {
                environment.put("https_proxy", wrong);
                assertThat(refusal()).contains("https_proxy").doesNotContain(LoginProxy.SECRET);
            }
            environment.remove("https_proxy");
            LoginProxy.assertNoPassword(succeeds(start()), folder);
            Files.delete(onlyJdk().resolve("release"));
            // The proxy would refuse a request without a tunnel.
            environment.putAll(Map.of("HONE_JDK_MIRROR", mirror.address(), "http_proxy", proxy.address(), "no_proxy",
                    "a.example, 127.0.0.1"));
            succeeds(start());
        }
    }

    /** The fetched archive starts the Maven of this build, which then fetches the parent of a project. */
    @Test
    void theWrapperAndMavenFetchThroughAProxyWithALogin() throws Exception {
        File installed = new File(System.getProperty("user.home"), ".m2/wrapper/dists/" + Files
                .readString(Clone.path(".mvn/wrapper/maven-wrapper.properties")).replaceAll("(?s).*/|-bin.*", ""));
        assumeTrue(!WINDOWS && installed.isDirectory(), "the wrapper has not installed Maven");
        File maven = installed.listFiles()[0];
        write("maven/bin/mvn",
                "#!/bin/sh\ncd '%s'; PATH=/usr/bin:/bin exec '%s/bin/mvn' \"$@\"".formatted(folder, maven));
        assertThat(new ProcessBuilder("tar", "czf", "maven.tgz", "maven").directory(folder.toFile()).start().waitFor())
                .isZero();
        String project = "<project><modelVersion>4.0.0</modelVersion><packaging>pom</packaging>%s</project>";
        String parent = "<groupId>test</groupId><artifactId>parent</artifactId><version>1</version>";
        try (LoginProxy proxy = proxy();
                CuttingServer archive = CuttingServer.of(Files.readAllBytes(folder.resolve("maven.tgz")));
                CuttingServer central = CuttingServer.of(project.formatted(parent).getBytes(StandardCharsets.UTF_8))) {
            write("a clone/.mvn/wrapper/maven-wrapper.properties",
                    "distributionUrl=" + LoginProxy.encrypted(archive.address()) + "/maven-bin.zip\n");
            write("pom.xml", project.formatted("""
                    <parent>%s<relativePath/></parent><artifactId>child</artifactId>
                    <repositories><repository><id>central</id><url>%s</url></repository></repositories>"""
                    .formatted(parent, LoginProxy.encrypted(central.address()))));
            environment.putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "MAVEN_SKIP_RC", "1",
                    "MVNW_VERBOSE", "debug", "JAVA_TOOL_OPTIONS",
                    "-XX:TieredStopAtLevel=1 -Duser.home=" + folder + " " + String.join(" ", proxy.jvmOptions())));
            Ran ran = await(start("mvnw", "validate"));
            assertThat(ran.out).as(ran.err).contains("BUILD SUCCESS");
            assertThat(central.sent()).isPositive();
            LoginProxy.assertNoPassword(ran, folder);
        }
    }

    @Test
    void twoStartsAtOnceLeaveOneWholeJdk() throws Exception {
        for (Process process : List.of(start(), start())) { succeeds(process); }
        assertThat(onlyJdk().toFile().list()).containsExactlyInAnyOrder("bin", "release", "modules");
    }

    @Test
    void aDamagedJdkAndTheFilesOfAKilledStartAreReplaced() throws Exception {
        succeeds(start());
        Files.delete(onlyJdk().resolve("release"));
        Files.setLastModifiedTime(Files.createDirectory(cache.resolve(".part-old")), FileTime.fromMillis(1000));
        succeeds(start());
        assertThat(onlyJdk().resolve("release")).exists();
    }

    @Test
    void anotherArchiveThanTheVendorsIsRefused() throws Exception {
        environment.remove("HONE_JDK_SHA256");
        assertThat(refusal()).containsPattern("has the SHA-256 \\w{64}; expected \\w{64}");
        serve("", "21");
        assertThat(refusal()).contains("has no JDK 25");
    }

    @Test
    void withoutTheMirrorTheFileAndOtherWaysAreNamed() throws Exception {
        mirror.server().removeContext("/");
        environment.put("HONE_JDK_MIRROR", mirror.address().replace("//", "//me:secret@"));
        assertThat(refusal()).contains("could not fetch " + mirror.address() + "/OpenJDK25U-jdk_x64_", "404",
                "HONE_JDK_MIRROR", "adoptium.net", "HONE_JAVA_HOME=").doesNotContain("secret");
        tool("curl", "exit 6"); // its code without a network
        assertThat(refusal()).contains("could not fetch ", "/OpenJDK25U-jdk_x64_", "adoptium.net");
    }

    @Test
    void theDownloadCanBeForbidden() throws Exception {
        environment.put("HONE_JDK_DOWNLOAD", "false");
        assertThat(refusal()).contains("HONE_JDK_DOWNLOAD is false", "adoptium.net");
        assertThat(mirror.sent()).isZero();
    }

    @Test
    void aFullDiskLeavesNothing() throws Exception {
        assumeTrue(!WINDOWS);
        for (String tool : List.of("tar", "curl")) { // their writes fail after some kilobytes
            tool(tool, "trap '' XFSZ; ulimit -f 20; exec " + folder.resolve("tools/" + tool).toRealPath() + " \"$@\"");
            assertThat(refusal()).contains(tool.equals("tar") ? "not be unpacked" : "not be written", "Free 500 MB");
        }
        tool("df", "echo; echo disk 9000 6952 2048 78% /");
        assertThat(refusal()).contains("only 2 MB free").doesNotContain("fetching");
    }

    @Test
    void aMacGetsItsBundleWithItsOwnTools() throws Exception {
        assumeTrue(!WINDOWS && Files.exists(folder.resolve("tools/shasum")));
        Files.delete(folder.resolve("tools/sha256sum"));
        tool("uname", "echo Darwin arm64");
        Files.delete(folder.resolve("jdk/release"));
        serve("/Contents/Home", "25.0.3");
        assertThat(succeeds(start()).err).contains("OpenJDK25U-jdk_aarch64_mac_");
        assertThat(succeeds(start()).out).contains("/Contents/Home/bin/java ").endsWith("Main --version\n");
    }

    @Test
    void wgetReplacesCurl() throws Exception {
        assumeTrue(!WINDOWS && Files.exists(folder.resolve("tools/wget")));
        Files.delete(folder.resolve("tools/curl"));
        succeeds(start());
    }

    @Test
    void theWrapperRunsMavenOnTheFetchedJdk() throws Exception {
        assumeTrue(!WINDOWS);
        write("a clone/.mvn/wrapper/maven-wrapper.properties", "distributionUrl=m\n");
        write("my home/.m2/wrapper/dists/m/6d/bin/mvn", "#!/bin/sh\necho \"$JAVA_HOME $1\"\n");
        assertThat(succeeds(start("mvnw", "verify")).out).isEqualTo(onlyJdk() + " verify\n");
    }

    @Test
    void aCloneOnWindowsIsBuiltOnceAndAgainAfterAChange() throws Exception {
        assumeTrue(WINDOWS);
        write("a clone/packaging/launcher/build.ps1", Files.readString(Clone.path("packaging/launcher/build.ps1")));
        write("a clone/mvnw.cmd", "#!/bin/sh\nmkdir -p cli/target/classes; echo \"$HOME\" >cli/target/classpath\n");
        write("jdk/bin/jar.exe", "#!/bin/sh\nexec '" + System.getProperty("java.home") + "/bin/jar' \"$@\"\n");
        environment.put("JAVA_HOME", folder + "/jdk");
        Callable<Ran> build = () -> await(start("packaging/launcher/jdk.ps1", "-Build"));
        assertThat(build.call().err).contains("the first start");
        assertThat(build.call()).isEqualTo(new Ran(0, folder + "/jdk", ""));
        try (JarFile start = new JarFile(folder + "/a clone/cli/target/start.jar")) {
            assertThat(start.getManifest().getMainAttributes().getValue("Class-Path"))
                    .isEqualTo(folder.toUri() + "a%20clone/cli/target/classes/ " + folder.toUri() + "my%20home/");
        }
        write("a clone/training/new/src/main/New.java", "");
        write("a clone/mvnw.cmd", "#!/bin/sh\necho '[ERROR] wrong'\n");
        assertThat(build.call().err).contains("building again", "[ERROR] wrong", "build.log");
    }

    @ParameterizedTest
    @CsvSource({"Darwin x86_64, Docker image", "Linux aarch64, --type onnx", "FreeBSD amd64, hone serve"})
    void aMachineWithoutLibtorchLearnsWhatWorksBeforeAnyDownload(String system, String advice) throws Exception {
        assumeTrue(!WINDOWS);
        tool("uname", "echo " + system);
        tool("sysctl", "exit 1");
        assertThat(refusal()).contains("no libtorch", advice);
        assertThat(mirror.sent()).isZero();
    }
}
