package dev.hone.installed;

import static dev.hone.installed.Projects.command;
import static dev.hone.installed.Projects.copy;
import static dev.hone.installed.Projects.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import module java.net.http;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The example service under the BOMs of Spring Boot, built outside the clone from the artifacts of the working tree.
 * With {@code -Dboot=3.5.16}, only this version runs the service; commas separate several.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class BootVersionsTest {
    /** The version of Spring AI for each version of Boot. Boot 4.0.1 selects Jackson 3.0, and later ones 3.1. */
    private static final Map<String, String> SPRING_AI = new TreeMap<>(
            Map.of("3.5.16", "1.1.2", "4.0.1", "2.0.2", "4.2.1", "2.1.1"));
    private static final Path ROOT = Clone.root();
    private static final Path REPOSITORY = Path.of("target", "repository").toAbsolutePath();
    private static final Path TINY = ROOT.resolve("cli/src/main/resources/dev/hone/cli/quickstart/base");
    private static final String VERSION = System.getProperty("hone.version");
    private static final List<String> MAVEN = List.of(ROOT.resolve("mvnw").toString(), "-B", "-ntp",
            "-Dorg.slf4j.simpleLogger.log.org.apache.maven.cli=info", // .mvn/maven.config hides modules and goals
            "-Dmaven.repo.local=" + REPOSITORY, "-Dmaven.repo.local.tail=" + System.getProperty("localRepository"),
            "-Dhone.version=" + VERSION);
    /**
     * What does not link with Spring AI 1.1: the starter's code for Spring AI 2, and the trainer's use of two libraries
     * that Spring AI brings in an older major version (docs/java.md, "Versions").
     */
    private static final Pattern SPRING_AI_1 = Pattern.compile(
            "^dev/hone/spring/SchemaOptions|ChatModel\\.getOptions|-> (com/networknt|io/modelcontextprotocol/json)/");
    private static final String TEAM = "\"team\":\"(BILLING|SHIPPING|ACCOUNT)\"";
    private static final String TICKET = "{\"text\": \"Quince jelly for kim@example.com\"}";

    @TempDir
    Path project;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void install() throws Exception {
        assertThat(run(ROOT, command(MAVEN, "install", "-Dquickly"))).contains("Building hone-runtime")
                .doesNotContain("testCompile", "spotless", "japicmp");
        assertThat(Stream.of("hone", "hone-runtime", "hone-spring-boot-starter", "hone-langchain4j", "hone-junit",
                "hone-maven-plugin", "hone-spark")).allSatisfy(artifact -> assertThat(jar(artifact)).isNotEmptyFile());
    }

    private static Path jar(String artifact) {
        return REPOSITORY.resolve("dev/hone", artifact, VERSION, artifact + "-" + VERSION + ".jar");
    }

    static Set<String> chosenVersions() {
        return Optional.ofNullable(System.getProperty("boot")).map(given -> Set.of(given.split(",")))
                .orElse(SPRING_AI.keySet());
    }

    private static void copyExample(String boot, Path project) throws IOException {
        Path example = ROOT.resolve("examples/ticket-service");
        copy(example.resolve("src"), project.resolve("src"));
        copy(example.resolve("tickets.csv"), project.resolve("tickets.csv"));
        Files.writeString(project.resolve("pom.xml"), Files.readString(example.resolve("pom.xml"))
                .replaceFirst("(starter-parent</artifactId>\\s*<version>)[^<]+", "$1" + boot)
                .replaceFirst("(<spring-ai.version>)[^<]+", "$1" + SPRING_AI.get(boot)));
    }

    /** Covers all libraries of {@code dev.hone:hone}, in the versions that the BOM selects. One build resolves them. */
    @TestFactory
    Stream<DynamicTest> honeAndItsLibrariesLink() throws Exception {
        StringBuilder modules = new StringBuilder();
        for (String boot : SPRING_AI.keySet()) {
            copyExample(boot, project.resolve(boot));
            Path pom = project.resolve(boot).resolve("pom.xml");
            Files.writeString(pom, Files.readString(pom).replace(">ticket-service<", ">service-" + boot + "<"));
            modules.append("<module>").append(boot).append("</module>");
        }
        Files.writeString(project.resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>services</artifactId>
                <version>1</version><packaging>pom</packaging><modules>%s</modules></project>""".formatted(modules));
        run(project, command(MAVEN, "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
                "-Dmdep.outputFile=classpath"));
        return SPRING_AI.keySet().stream().map(boot -> DynamicTest.dynamicTest(boot, () -> assertLinks(boot)));
    }

    private void assertLinks(String boot) throws IOException {
        List<Path> classPath = Stream.of(Files.readString(project.resolve(boot, "classpath")).split(File.pathSeparator))
                .map(Path::of).toList();
        Set<String> artifacts = new HashSet<>(Set.of("hone", "hone-spring-boot-starter"));
        try (JarFile hone = new JarFile(jar("hone").toFile())) {
            Stream.of(hone.getManifest().getMainAttributes().getValue("Class-Path").split(" "))
                    .forEach(name -> artifacts.add(artifact(name)));
        }
        assertThat(classPath.stream().map(BootVersionsTest::artifact)).contains("duckdb_jdbc", "commons-csv", "mkl");
        assertThat(classPath).anyMatch(jar -> jar.endsWith("spring-boot-" + boot + ".jar"));
        List<String> missing = new ArrayList<>();
        try (Linkage linkage = new Linkage(classPath)) {
            for (Path jar : classPath) {
                if (artifacts.contains(artifact(jar))) { missing.addAll(linkage.missing(jar)); }
            }
        }
        missing.removeIf(use -> use.startsWith("net/arnx/jsonic/web/")); // servlets in a library of langdetect
        if (boot.startsWith("3.")) { missing.removeIf(SPRING_AI_1.asPredicate()); }
        assertThat(missing).isEmpty();
    }

    private static String artifact(Path jar) { return artifact(jar.getFileName().toString()); }

    private static String artifact(String fileName) { return fileName.replaceFirst("-\\d.*", ""); }

    /** The build runs the example's test, which trains on corrections and serves both routers, and the tests of the starter. */
    @ParameterizedTest
    @MethodSource("chosenVersions")
    void thePackagedServiceAnswers(String boot) throws Exception {
        copyExample(boot, project);
        copy(ROOT.resolve("testing/installed/projects/boot"), project.resolve("src/main/java/tickets"));
        copy(ROOT.resolve("integrations/spring-boot/src/test/java"), project.resolve("src/test/java"));
        copy(TINY, project.resolve("src/main/resources/models/tiny"));
        List<String> jvm = command(ChildJvm.SHORT_LIVED, "--enable-native-access=ALL-UNNAMED", "-Dhone.threads=1");
        assertThat(run(project, command(MAVEN, "package", "-Dtest=*Test,!ManyRequestsTest", "-Dclone=" + ROOT,
                "-Dencoder=" + encoder(), "-Dassistant=" + TINY,
                "-DargLine=" + String.join(" ", jvm))))
                .contains("tickets.FeedbackTest", "dev.hone.spring.SpringChatTest");
        Path jar = project.resolve("target/ticket-service-1.0.jar");
        System.out.println("Boot " + boot + ": the service's jar has " + Files.size(jar) / 1_000_000 + " MB");
        try (JarFile content = new JarFile(jar.toFile())) {
            assertThat(content.stream().map(JarEntry::getName)).noneMatch(
                    name -> name.matches(
                            "BOOT-INF/lib/(hone-(train|reward|cli|serve)|duckdb|extjwnl|commons-csv|fastexcel|zstd|mkl).*"));
        }

        List<String> java = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        java.addAll(command(jvm, "-jar", jar.toString(), "--server.address=127.0.0.1", "--server.port=0",
                "--hone.classifiers.router.location=target/runs/first/model"));
        assertThat(run(project, 1, command(java, "--hone.models.assistant.location=./nowhere")))
                .contains("APPLICATION FAILED TO START", "hone.models.assistant.location");
        Path log = project.resolve("log");
        Process service = new ProcessBuilder(command(java, "--hone.models.assistant.location=classpath:models/tiny",
                "--logging.level.dev.hone=trace", "--management.endpoint.health.show-details=always"))
                .directory(project.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        String corrected;
        try {
            corrected = useService(address(service, log));
        } finally {
            service.destroyForcibly().waitFor();
        }
        assertThat(log).content().doesNotContain("Quince");
        assertThat(project.resolve("feedback/records.jsonl")).content().contains("Quince jelly for [email]")
                .doesNotContain("kim@");
        assertThat(project.resolve("feedback/annotations.jsonl")).content().contains(corrected, "ACCOUNT");
    }

    /** A random encoder with a token for each word of the example. Without positions and layers, it adds up words. */
    private Path encoder() throws IOException {
        Path encoder = project.resolve("encoder");
        copy(ROOT.resolve("testkit/src/main/resources/golden/models/bert_seqcls"), encoder);
        Path config = encoder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("BertForSequenceClassification", "BertModel"));
        byte[] weights = Files.readAllBytes(encoder.resolve("model.safetensors"));
        int header = ByteBuffer.wrap(weights).order(ByteOrder.LITTLE_ENDIAN).getInt();
        JsonMapper.shared().readTree(weights, Long.BYTES, header).forEachEntry((name, tensor) -> {
            if (name.matches(".*(position_embeddings|token_type|output.dense).*")) {
                int start = Long.BYTES + header;
                JsonNode offsets = tensor.get("data_offsets");
                Arrays.fill(weights, start + offsets.get(0).asInt(), start + offsets.get(1).asInt(), (byte) 0);
            }
        });
        Files.write(encoder.resolve("model.safetensors"), weights);
        String texts = Files.readString(project.resolve("tickets.csv")).toLowerCase(Locale.ROOT) + " loyalty points";
        Files.writeString(encoder.resolve("vocab.txt"), "[PAD]\n[UNK]\n[CLS]\n[SEP]\n[MASK]\n"
                + Stream.of(texts.split("\\W+")).distinct().collect(Collectors.joining("\n")));
        return encoder;
    }

    private static URI address(Process service, Path log) throws IOException {
        Pattern started = Pattern.compile("started on port (\\d+)");
        await().atMost(Duration.ofMinutes(5))
                .until(() -> !service.isAlive() || started.matcher(Files.readString(log)).find());
        Matcher port = started.matcher(Files.readString(log));
        assertThat(port.find()).as(Files.readString(log)).isTrue();
        return URI.create("http://127.0.0.1:" + port.group(1));
    }

    /** Returns the id of a corrected ticket. */
    private static String useService(URI service) throws Exception {
        assertThat(send(service, "/triage", TICKET, 200)).matches("\\{" + TEAM + ",\"urgent\":(true|false)}");
        String routed = send(service, "/tickets", TICKET, 200);
        assertThat(routed).contains("\"team\":null", "\"by\":\"person\"");
        String draft = send(service, "/drafts", TICKET, 200).replaceFirst("(?s).*\"id\":\"([^\"]+)\".*", "$1");
        send(service, "/drafts/" + draft + "/rating", "{\"good\": true}", 204);
        assertThat(send(service, "/actuator/metrics/hone.ratings", "", 200)).contains("\"value\":1.0");
        send(service, "/triage", "{\"text\": \"" + "Quince ".repeat(1000) + "\"}", 500);
        assertThat(send(service, "/actuator/health", "", 200)).contains("models.assistant", "classifiers.router",
                "classpath:models/tiny");
        assertThat(send(service, "/actuator/metrics/hone.requests", "", 200)).contains("assistant", "router")
                .doesNotContain("Quince");
        String id = routed.replaceFirst(".*\"id\":\"([^\"]+)\".*", "$1");
        send(service, "/tickets/unknown/correction", "{\"team\": \"ACCOUNT\"}", 404);
        send(service, "/tickets/" + id + "/correction", "{\"team\": \"ACCOUNT\"}", 204);
        return id;
    }

    /** @param json empty for a GET request */
    private static String send(URI service, String path, String json, int status) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(service.resolve(path)).header("Content-Type",
                "application/json");
        if (!json.isEmpty()) { request.POST(HttpRequest.BodyPublishers.ofString(json)); }
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(status);
            return response.body();
        }
    }
}
