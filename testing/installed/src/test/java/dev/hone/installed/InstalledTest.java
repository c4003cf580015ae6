package dev.hone.installed;

import static dev.hone.installed.Projects.command;
import static dev.hone.installed.Projects.copy;
import static dev.hone.installed.Projects.delete;
import static dev.hone.installed.Projects.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every way to install Hone that {@code docs/start.md} names, tried as a user would: a clone from a git URL, its
 * archive, and projects of Maven, Gradle and JBang that see only the artifacts. All folders have blanks and umlauts.
 *
 * <p>The clone has the last commit. It is built and installed once per commit, into a local repository that is empty
 * but for the libraries that the user's repository lends.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class InstalledTest {
    private static final Path ROOT = Clone.root();
    private static final Path FOLDER = Path.of("target", "Größe und Maß").toAbsolutePath();
    private static final Path CLONE = FOLDER.resolve("ein Klon");
    private static final Path REPOSITORY = FOLDER.resolve("Ablage");
    private static final String VERSION = System.getProperty("hone.version");
    /** Maven's options: the own repository, behind it the user's with all other libraries. */
    private static final List<String> MAVEN = List.of(CLONE.resolve("mvnw").toString(), "-B", "-ntp",
            "-Dmaven.repo.local=" + REPOSITORY, "-Dmaven.repo.local.tail=" + System.getProperty("localRepository"));
    private static final String[] DPO = {"dpo", "--model", "model", "--data", "pairs.jsonl",
            "--chat_template", "chatml", "--max_steps", "2", "--out", "run"};

    /** JBang's exit status for a command that is to be run. */
    private static final int PRINTED = 255;

    private Path project = FOLDER;

    /** {@code ./hone} goes first: it must be able to build the clone by itself. */
    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void install() throws Exception {
        String commit = run(ROOT, List.of("git", "rev-parse", "HEAD"));
        Path marker = FOLDER.resolve("commit");
        if (Files.exists(marker) && Files.readString(marker).equals(commit)) { return; }
        delete(FOLDER);
        Files.createDirectories(FOLDER);
        run(FOLDER, List.of("git", "clone", "--quiet", ROOT.toUri().toString(), CLONE.toString()));
        assertThat(run(CLONE, List.of("./hone", "version"))).contains(commit.substring(0, 7));
        run(CLONE, command(MAVEN, "-Pdist", "-Dquickly", "-Dmaven.javadoc.skip=false", "install"));
        Files.writeString(marker, commit);
    }

    @BeforeEach
    void projectWithModelAndData(TestInfo test) throws IOException {
        project = FOLDER.resolve("für " + test.getTestMethod().orElseThrow().getName());
        delete(project);
        copy(CLONE.resolve("testkit/src/main/resources/golden/runs/init"), project.resolve("model"));
        Files.copy(CLONE.resolve("examples/capital-pairs.jsonl"), project.resolve("pairs.jsonl"));
    }

    @Test
    void cloneFromAGitUrlRunsRlhf(@TempDir Path outside) throws Exception {
        runRlhf(List.of(CLONE.resolve("hone").toString()), project.resolve("model"), outside);
    }

    @Test
    void archiveWithItsOwnJava() throws Exception {
        run(project, command(unpackedHone(), DPO));
        assertThat(project.resolve("run/model/model.safetensors")).isNotEmptyFile();
    }

    @Test
    void archiveHasTheFilesThatItsHelpNames() throws Exception {
        Path folder = Path.of(unpackedHone().getFirst()).resolveSibling("");
        String texts = Files.readString(CLONE.resolve("cli/src/main/resources/dev/hone/cli/manuals.yaml"))
                + Files.readString(folder.resolve("README.md"));
        assertThat(
                Pattern.compile("\\b(docs|examples)/[\\w/-]+\\.\\w+").matcher(texts).results().map(MatchResult::group))
                .contains("examples/faq.csv").allSatisfy(name -> assertThat(folder.resolve(name)).exists());
    }

    /** These examples download their models. The others name the reader's own files. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void archiveRunsTheExamplesOfItsHelp(@TempDir Path outside) throws Exception {
        project = outside;
        List<String> hone = unpackedHone();
        Path folder = Path.of(hone.getFirst()).resolveSibling("");
        String help = Files.readString(CLONE.resolve("cli/src/main/resources/dev/hone/cli/manuals.yaml"));
        List<String> examples = Pattern.compile("(?:Example:|-) hone (.* examples/.*)")
                .matcher(help.replace("\\\n", "")).results().map(found -> found.group(1)).toList();
        assertThat(examples).map(line -> line.split(" ")[0]).contains("train", "pipeline", "score");
        List<String> online = List.of("env", "HF_HUB_OFFLINE=0", hone.getFirst());
        for (String example : examples) { run(folder, command(online, example.split(" +"))); }
    }

    @Test
    void archiveRunsRlhf(@TempDir Path outside) throws Exception {
        Path model = project.resolve("model");
        project = outside;
        runRlhf(unpackedHone(), model, outside);
    }

    private void runRlhf(List<String> hone, Path model, Path outside) throws Exception {
        copy(model, outside.resolve("model"));
        project = outside;
        String pair = "{\"prompt\": \"Say %d:\", \"chosen\": \" red.\", \"rejected\": \" cow.\"}";
        Files.write(project.resolve("pairs.jsonl"), IntStream.range(0, 80).mapToObj(pair::formatted).toList());
        run(project, command(hone, "rlhf", "--model", "model", "--preferences", "pairs.jsonl",
                "--chat_template", "none", "--grpo.max_steps", "2", "--out", "run"));
        for (String file : List.of("grpo/verdict.json", "model/model.safetensors", "pipeline.html")) {
            assertThat(project.resolve("run", file)).isNotEmptyFile();
        }
    }

    @Test
    void archiveAndArtifactShipTheNativeKernels() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")) && Files.exists(Path.of("/proc/cpuinfo"))
                && Files.readString(Path.of("/proc/cpuinfo")).contains(" avx2"), "needs Linux, AVX2 and a C compiler");
        assertThat(run(project, command(unpackedHone(), "doctor"))).contains("native, for avx");
        Path natives = REPOSITORY.resolve("dev/hone/hone-natives", VERSION, "hone-natives-" + VERSION + ".jar");
        try (ZipFile jar = new ZipFile(natives.toFile())) {
            for (String variant : List.of("avx2", "avx512", "avx512vnni")) {
                assertThat(jar.getEntry("dev/hone/natives/linux-x86_64/libhone-" + variant + ".so")).as(variant)
                        .isNotNull();
            }
        }
    }

    /** Unpacks the archive into the project, and returns its command. */
    private List<String> unpackedHone() throws Exception {
        Path archive;
        try (Stream<Path> files = Files.list(CLONE.resolve("packaging/dist/target"))) {
            archive = files.filter(file -> file.toString().endsWith(".tar.gz")).findFirst().orElseThrow();
        }
        run(project, List.of("tar", "-xzf", archive.toString()));
        Path unpacked = project.resolve(archive.getFileName().toString().replace(".tar.gz", ""));
        return List.of(unpacked.resolve("hone").toString());
    }

    @Test
    void mavenProject() throws Exception {
        copy(ROOT.resolve("testing/installed/projects/maven"), project);
        copy(ROOT.resolve("testing/installed/projects/Train.java"), project.resolve("src/main/java/Train.java"));
        assertTrained(run(project, command(MAVEN, "-Dhone.version=" + VERSION, "compile",
                "org.codehaus.mojo:exec-maven-plugin:3.6.1:java", "-Dexec.mainClass=Train")));
    }

    /** The example with a sealed interface compiles with one dependency, which brings no logging provider. */
    @Test
    void aProjectWithTypedAnswers() throws Exception {
        copy(CLONE.resolve("examples/typed-calls"), project);
        assertThat(Files.readAllLines(project.resolve("src/main/java/Calls.java"))).hasSizeLessThanOrEqualTo(30);
        run(project, command(MAVEN, "-Dhone.version=" + VERSION, "compile"));
        assertThat(project.resolve("target/classpath")).content().contains("slf4j-api").doesNotContain("slf4j-nop");
    }

    /** Trains from H2 with the typed builders. The command then finds the reward in the project's jar. */
    @Test
    void aProjectWithADatabaseAndAPlugIn() throws Exception {
        copy(ROOT.resolve("testing/installed/projects/shop"), project);
        assertThat(Files.readAllLines(project.resolve("src/main/java/shop/Shop.java"))).hasSizeLessThanOrEqualTo(30);
        assertThat(run(project, command(MAVEN, "-Dhone.version=" + VERSION, "package",
                "org.codehaus.mojo:exec-maven-plugin:3.6.1:java", "-Dexec.mainClass=shop.Shop")))
                .contains("FINISHED after 2 steps").doesNotContain("will linger");
        List<String> hone = List.of("env", "HONE_CLASSPATH=target/shop-1.jar", CLONE.resolve("hone").toString());
        assertThat(run(project, command(hone, "help"))).contains("brief", "shop-1.jar");
        run(project, command(hone, "grpo", "--model", "model", "--data", CLONE + "/examples/capitals.jsonl", "--reward",
                "brief", "--chat_template", "chatml", "--max_completion_length", "8", "--max_steps", "1", "--out",
                "run"));
        assertThat(project.resolve("run/rollouts.jsonl")).content().contains("\"brief\":");
    }

    @Test
    void jarsHaveSourcesJavadocAndAModuleName() {
        Map<String, String> modules = Map.of("hone", "dev.hone", "hone-train", "dev.hone.train", "hone-text",
                "dev.hone.text", "hone-junit", "dev.hone.junit");
        modules.forEach((artifact, module) -> {
            Path folder = REPOSITORY.resolve("dev/hone", artifact, VERSION);
            String name = artifact + "-" + VERSION;
            assertThat(folder.resolve(name + "-sources.jar")).isNotEmptyFile();
            assertThat(folder.resolve(name + "-javadoc.jar")).isNotEmptyFile();
            assertThat(ModuleFinder.of(folder.resolve(name + ".jar")).find(module)).isPresent();
        });
    }

    /**
     * The example project, with the test model in place of the one from the hub. This model is too small to generalise,
     * so it trains on the messages of the test.
     */
    @Test
    void aModelThatMavenBuilds() throws Exception {
        copy(CLONE.resolve("examples/support-bot"), project);
        Files.writeString(project.resolve("src/main/model/support-bot.yaml"), """
                model: '%s'
                data: tickets.csv
                decline_below: 0.6
                eval_split: 0
                learning_rate: 3e-3
                num_train_epochs: 40
                per_device_train_batch_size: 16
                """.formatted(project.resolve("model")));
        Path tickets = project.resolve("src/main/model/tickets.csv");
        Files.writeString(tickets, Files.readString(project.resolve("src/test/model/messages.csv")));
        List<String> verify = command(MAVEN, "-Dhone.version=" + VERSION, "verify");
        String unchanged = "model support-bot: nothing has changed";
        assertThat(run(project, verify))
                .contains("support-bot: accuracy ", "Tests run: 1, Failures: 0, Errors: 0")
                .doesNotContain(unchanged, "only an adapter");
        try (ZipFile jar = new ZipFile(project.resolve("target/support-bot-1.0-SNAPSHOT.jar").toFile())) {
            assertThat(jar.getEntry("META-INF/hone/support-bot/model.safetensors")).isNotNull();
        }
        assertThat(run(project, verify)).contains(unchanged);

        Files.writeString(tickets, Files.readString(tickets).replace(",billing", ",swapped")
                .replace(",returns", ",billing").replace(",swapped", ",returns"));
        assertThat(run(project, 1, verify)).contains("accuracy is 0.", "expected at least 0.8")
                .doesNotContain(unchanged);
    }

    /** Gradle is the one on the PATH; 9.1 is the first that runs on Java 25. */
    @Test
    void gradleProject() throws Exception {
        boolean found = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of)
                .anyMatch(folder -> Files.isExecutable(folder.resolve("gradle")));
        assumeTrue(found, "there is no gradle on the PATH");
        copy(ROOT.resolve("testing/installed/projects/gradle"), project);
        copy(ROOT.resolve("testing/installed/projects/Train.java"), project.resolve("src/main/java/Train.java"));
        assertTrained(run(project, List.of("gradle", "--no-daemon", "--console=plain", "-Dmaven.repo.local="
                + REPOSITORY, "-PhoneVersion=" + VERSION, "run")));
    }

    /** JBang's own class prints the command that its script would start. */
    @Test
    void jbangScript() throws Exception {
        copy(ROOT.resolve("testing/installed/projects/Train.java"), project.resolve("Train.java"));
        Path jbang = Path.of(Class.forName("dev.jbang.Main").getProtectionDomain().getCodeSource().getLocation()
                .toURI());
        String output = run(project, PRINTED, List.of(System.getProperty("java.home") + "/bin/java",
                "-Dmaven.repo.local=" + REPOSITORY, "-cp", jbang.toString(), "dev.jbang.Main", "run", "--repos",
                "mavenlocal,central", "--deps", "dev.hone:hone:" + VERSION,
                "--runtime-option=--add-modules=jdk.incubator.vector",
                "--runtime-option=--enable-native-access=ALL-UNNAMED", "Train.java"));
        assertTrained(run(project, List.of("sh", "-c", output.lines().toList().getLast())));
    }

    /** The model was trained by the artifacts, not by classes of a build folder. */
    private void assertTrained(String output) {
        assertThat(output).contains("steps 2", "Hone from " + REPOSITORY);
        assertThat(project.resolve("run/model/model.safetensors")).isNotEmptyFile();
    }
}
