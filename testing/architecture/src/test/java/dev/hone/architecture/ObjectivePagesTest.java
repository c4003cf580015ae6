package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import module java.base;
import dev.hone.objective.registry.Objectives;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code docs/objectives} equals the records and their Javadoc. {@code -Dhone.docs=write} writes it again. */
class ObjectivePagesTest {
    private static final String WRITE = "testing/run ObjectivePagesTest -Dhone.docs=write";
    private static final String INDEX = "README";

    static List<Objectives.Entry> objectives() { return ObjectivePage.objectives(); }

    @ParameterizedTest
    @MethodSource("objectives")
    void isNotStale(Objectives.Entry entry) throws IOException { check(entry.name(), new ObjectivePage(entry).text()); }

    @Test
    void theIndexIsNotStale() throws IOException { check(INDEX, index()); }

    @Test
    void nothingElseLiesThere() {
        assumeFalse(writing(), "pages are being written");
        assertThat(Project.files(page(INDEX).getParent(), ".md")).extracting(file -> file.getFileName().toString())
                .containsExactlyInAnyOrderElementsOf(Stream.concat(Stream.of(INDEX),
                        objectives().stream().map(Objectives.Entry::name)).map(name -> name + ".md").toList());
    }

    private static void check(String name, String made) throws IOException {
        Path page = page(name);
        if (writing()) { Files.writeString(page, made + byHand(page)); }
        assertThat(page).as("write it with " + WRITE).exists();
        assertThat(Project.read(page)).as("docs/objectives/" + name + ".md; write it anew with " + WRITE)
                .isEqualTo(made + byHand(page));
    }

    private static boolean writing() { return "write".equals(System.getProperty("hone.docs")); }

    /** What stands below the border. */
    private static String byHand(Path page) {
        String text = Files.exists(page) ? Project.read(page) : "";
        int border = text.indexOf(ObjectivePage.BORDER);
        return border < 0 ? "" : text.substring(border + ObjectivePage.BORDER.length());
    }

    private static Path page(String name) { return Project.root().resolve("docs/objectives").resolve(name + ".md"); }

    private static String index() {
        StringBuilder text = new StringBuilder(
                """
                        # Training methods

                        Each method is a command, such as `hone dpo`. [Choosing a method](../training.md#settings) compares them.

                        | method | description | [evidence](#evidence) |
                        |---|---|---|
                        """);
        for (Objectives.Entry entry : objectives()) { text.append(new ObjectivePage(entry).row()); }
        return text.append("\n" + ObjectivePage.limits() + "\n" + ObjectivePage.BORDER).toString();
    }
}
