package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

/** Limits on the size of packages, files, methods and lines. */
class SizesTest {
    private static final int PACKAGE = 40;
    private static final int FILE = 600;
    private static final int METHOD = 80;
    private static final int COLUMNS = 140;
    /** So deep stand the lines of a text block, which may be as long as they are read. */
    private static final String TEXT = " ".repeat(16);

    private static final List<ParsedSource> SOURCES = ParsedSource.of(Project.MODULES);

    @Test
    void filesAndMethodsFitOnAFewScreens() {
        assertThat(SOURCES).hasSizeGreaterThan(200);
        assertThat(SOURCES.stream().filter(source -> source.lines().size() > FILE)
                .map(source -> Project.name(source.file())))
                .isEmpty();
        assertThat(SOURCES.stream().flatMap(source -> source.methods().stream()
                .filter(method -> method.lines() > METHOD)
                .map(method -> Project.name(source.file()) + ": " + method.name()))).isEmpty();
    }

    @Test
    void packagesHaveFewFiles() {
        assertThat(SOURCES.stream().collect(Collectors.groupingBy(source -> source.file().getParent())))
                .allSatisfy((folder, files) -> assertThat(files.size()).as("files in %s", Project.name(folder))
                        .isLessThanOrEqualTo(PACKAGE));
    }

    @Test
    void linesFitOnAScreen() {
        Stream<String> wide = SOURCES.stream().filter(source -> source.lines().stream()
                .anyMatch(line -> line.length() > COLUMNS && !line.contains("@Setting") && !line.contains("\"")
                        && !line.startsWith(TEXT)))
                .map(source -> Project.name(source.file()));
        assertThat(wide).isEmpty();
    }
}
