package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import module java.compiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Java that stands in the pages is Java: it compiles against today's classes, which a reader would have to import. */
class SnippetsTest {
    private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE = Pattern.compile("(?<![.\\w])[A-Z]\\w*[a-z]\\w*");

    @TempDir
    Path folder;

    static Stream<String> snippets() {
        return PagesTest.pages().filter(page -> !page.endsWith("spark.md")) // its own module runs that
                .flatMap(page -> SNIPPET.matcher(Project.read(page)).results())
                .map(match -> match.group(1));
    }

    @ParameterizedTest
    @MethodSource("snippets")
    void compiles(String snippet) throws IOException {
        Path source = Files.writeString(folder.resolve("Snippet.java"), """
                import module java.base;
                %s
                class Snippet { void run(List<RewardInput> inputs) throws Exception {
                %s
                } }
                """.formatted(imports(snippet + " RewardInput"), snippet));
        StringWriter messages = new StringWriter();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(messages, files, null, List.of("-proc:none", "-d", folder.toString(),
                    "-cp", System.getProperty("java.class.path")), null, files.getJavaFileObjects(source)).call();
            assertThat(compiled).as(messages::toString).isTrue();
        }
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
