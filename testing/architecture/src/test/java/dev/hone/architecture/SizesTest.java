package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

/** Limits on the size of packages, files, methods and lines. */
class SizesTest {
    private static final int FILE = 600;
    private static final int METHOD = 80;
    private static final int COLUMNS = 140;
    private static final int PACKAGE = 30;
    /** Programs import the classes of a public package, so it cannot be split. */
    private static final int PUBLIC_PACKAGE = 40;
    /** So deep stand the lines of a text block, which may be as long as they are read. */
    private static final String TEXT = " ".repeat(16);

    private static final List<ParsedSource> SOURCES = ParsedSource.parse(
            Project.MODULES.stream().map(Project::sources).flatMap(List::stream).toList());

    @Test
    void packagesAreReadAtAGlance() {
        assertThat(SOURCES).hasSizeGreaterThan(200);
        Map<Path, Long> files = SOURCES.stream()
                .collect(Collectors.groupingBy(source -> source.file().getParent(), Collectors.counting()));
        assertThat(files.entrySet().stream().filter(each -> each.getValue() > limit(each.getKey()))).isEmpty();
    }

    private static int limit(Path folder) {
        String name = Project.name(folder).replaceFirst(".*/src/main/java/", "").replace('/', '.');
        return Project.publicPackages().contains(name) ? PUBLIC_PACKAGE : PACKAGE;
    }

    @Test
    void filesAndMethodsFitOnAFewScreens() {
        assertThat(SOURCES.stream().filter(source -> source.lines() > FILE).map(source -> Project.name(source.file())))
                .isEmpty();
        assertThat(SOURCES.stream().flatMap(source -> source.methods().stream()
                .filter(method -> method.lines() > METHOD)
                .map(method -> Project.name(source.file()) + ": " + method.name()))).isEmpty();
    }

    @Test
    void linesFitOnAScreen() {
        Stream<String> wide = SOURCES.stream().filter(source -> Project.read(source.file()).lines()
                .anyMatch(line -> line.length() > COLUMNS && !line.contains("@Setting") && !line.contains("\"")
                        && !line.startsWith(TEXT)))
                .map(source -> Project.name(source.file()));
        assertThat(wide).isEmpty();
    }
}
