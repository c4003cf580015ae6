package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import module java.compiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Java that stands in the pages is Java: it compiles against today's classes, which a reader would have to import. */
class SnippetsTest {
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE = Pattern.compile("(?<![.\\w])[A-Z]\\w*[a-z]\\w*");
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    /** All snippets share it, because it keeps the jars of the class path open and indexed. */
    @AutoClose
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    @TempDir
    Path folder;

    static Stream<String> snippets() { // SparkClusterTest and ReadmeTest run the others
        return snippetsOf("(?!README).*").filter(snippet -> !snippet.contains("SparkTrainer"));
    }

    static Stream<String> guideSnippets() { return snippetsOf("(rewards|shipping).md"); }

    private static Stream<String> snippetsOf(String pages) {
        return PagesTest.pages().filter(page -> page.getFileName().toString().matches(pages))
                .flatMap(page -> SNIPPET.matcher(Project.read(page)).results()).map(match -> match.group(1));
    }

    /** A tiny model takes the place of the published one, and a run has two steps. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("guideSnippets")
    void runs(String snippet) throws Exception {
        Path model = Files.createDirectories(folder.resolve("runs/chat/model"));
        try (Stream<Path> files = Files
                .list(Project.root().resolve("cli/src/main/resources/dev/hone/cli/quickstart/base"))) {
            for (Path file : files.toList()) { Files.copy(file, model.resolve(file.getFileName())); }
        }
        // The tiny model cannot calculate. Only some of its replies have digits, so an empty answer gives varied rewards.
        Files.write(folder.resolve("questions.jsonl"),
                IntStream.range(0, 8).mapToObj("{\"prompt\": \"Sort 3 %d 5\", \"answer\": \"\"}"::formatted).toList());
        compiles(snippet.replace("HuggingFaceTB/SmolLM2-135M-Instruct", model.toString())
                .replace("Path.of(", "Path.of(\"" + folder + "\", ").replace(".run()", ".maxSteps(2).run()"));
        try (URLClassLoader loader = new URLClassLoader(new URL[]{folder.toUri().toURL()},
                getClass().getClassLoader())) {
            loader.loadClass("Snippet").getMethod("run", List.class).invoke(null, List.of());
        }
        Pattern.compile("out\\(Path.of\\(\"(.*?)\"").matcher(snippet).results()
                .forEach(out -> assertThat(folder.resolve(out.group(1)).resolve("verdict.json")).isNotEmptyFile());
    }

    @ParameterizedTest
    @MethodSource("snippets")
    void compiles(String snippet) throws IOException {
        Path source = Files.writeString(folder.resolve("Snippet.java"), """
                import module java.base;
                %s
                public class Snippet { public static void run(List<RewardInput> inputs) throws Exception {
                %s
                } }
                """.formatted(imports(snippet + " RewardInput"), snippet));
        StringWriter messages = new StringWriter();
        boolean compiled = COMPILER.getTask(messages, FILES, null, List.of("-proc:none", "-d", folder.toString()), null,
                FILES.getJavaFileObjects(source)).call();
        assertThat(compiled).as(messages::toString).isTrue();
    }

    private static String imports(String snippet) {
        return TYPE.matcher(snippet).results().map(MatchResult::group).distinct().flatMap(SnippetsTest::sources)
                .map(file -> Project.name(file).replaceFirst(".*/java/", "import ").replace(".java", ";").replace('/',
                        '.'))
                .collect(Collectors.joining("\n"));
    }

    /** A class of the package {@code dev.hone} comes before a class of the same name in a module. */
    private static Stream<Path> sources(String type) {
        Path entry = Project.root().resolve("api/src/main/java/dev/hone/" + type + ".java");
        return Files.exists(entry)
                ? Stream.of(entry)
                : Project.MODULES.stream().flatMap(module -> Project.sources(module).stream())
                        .filter(file -> file.endsWith(type + ".java"));
    }
}
