import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.hub.Hub;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The README's examples give the answers that it shows, with the published model. Without that model, it is skipped. */
@Tag("slow")
class ReadmeTest {
    private static final String MODEL = "sentence-transformers/all-MiniLM-L6-v2";

    @TempDir
    static Path folder;

    static final class Fetch {
        static void main() { Hub.model(MODEL); }
    }

    @BeforeAll
    static void fetch() throws Exception {
        Files.createSymbolicLink(folder.resolve("examples"), Clone.path("examples").toAbsolutePath());
        assumeTrue(run(Fetch.class, List.of()).exitCode() == 0, MODEL + " cannot be fetched");
    }

    /** The other tests are offline. */
    private static ChildJvm.Result run(Class<?> program, List<String> arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(ChildJvm.command(program)).directory(folder.toFile());
        builder.environment().remove("HF_HUB_OFFLINE");
        return ChildJvm.run(builder, arguments.toArray(String[]::new));
    }

    /** The parts of a page that are the same in both languages: code blocks, and rows of the FAQ's table. */
    private static List<String> parts(String regex) throws IOException {
        List<List<String>> found = new ArrayList<>();
        for (String page : List.of("README.md", "README.zh-CN.md")) {
            found.add(Pattern.compile(regex).matcher(Files.readString(Clone.path(page))).results()
                    .map(match -> match.group(1)).toList());
        }
        assertThat(found.getFirst()).isNotEmpty().isEqualTo(found.getLast());
        return found.getFirst();
    }

    @Test
    void theClassifierInJavaPrintsTheShownLines() throws Exception {
        assertThat(Files.readString(Clone.path("examples/Tickets.java")))
                .containsIgnoringWhitespaces(parts("(?s)```java\\n(.*?)```").toArray(String[]::new));
        ChildJvm.Result result = run(Class.forName("Tickets"), List.of());
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(result.errors()).doesNotContain("SLF4J", "WARNING");
        // The accuracy of the random head before the training can differ between processors.
        UnaryOperator<String> stable = text -> text.replaceFirst("from \\d+ %", "");
        assertThat(stable.apply(result.output())).isEqualTo(stable.apply(parts("(?s)```text\\n(.*?)```").getFirst()));
    }

    @Test
    void theFaqGivesTheShownAnswers() throws Exception {
        String output = "";
        for (String line : parts("(?m)^\\./hone ((?:train|score) (?:.*\\\\\\n)*.*)")) {
            ChildJvm.Result result = run(Main.class, List.of(line.split("[\\s\\\\]+")));
            assertThat(result.exitCode()).as(result.errors()).isZero();
            output = result.output();
        }
        List<String> questions = Files.readAllLines(Clone.path("examples/questions.csv"));
        List<String> rows = new ArrayList<>();
        for (String line : output.lines().toList()) {
            JsonNode row = JsonMapper.shared().readTree(line);
            rows.add(String.join(" | ", questions.get(rows.size() + 1), row.path("label").asString(),
                    row.path("declined").asString()));
        }
        assertThat(rows).isEqualTo(parts("(?m)^\\| (.* \\| (?:true|false)) \\|$"));
    }
}
