package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

/** A module that leaves its tests to the module {@code suite} must be listed there, or they would never run. */
class SuiteTest {
    private static final Pattern LISTED = Pattern.compile("<directory>\\.\\./\\.\\./([\\w/-]+)/target/test-classes<");

    @Test
    void theSuiteRunsTheTestsThatModulesSkip() throws IOException {
        List<String> listed = LISTED.matcher(Project.read(Project.root().resolve("testing/suite/pom.xml"))).results()
                .map(match -> match.group(1)).toList();
        try (Stream<Path> folders = Files.walk(Project.root(), 2)) {
            assertThat(folders.filter(SuiteTest::skipsTests).map(Project::name))
                    .isNotEmpty().containsExactlyInAnyOrderElementsOf(listed);
        }
    }

    /** The suite copies the tests of all modules into one folder, where one would replace the other. */
    @Test
    void noTwoModulesHaveATestFileOfTheSameName() throws IOException {
        try (Stream<Path> folders = Files.walk(Project.root(), 2)) {
            assertThat(folders.filter(SuiteTest::skipsTests).map(folder -> folder.resolve("src/test"))
                    .flatMap(tests -> Project.files(tests, "").stream().filter(Files::isRegularFile)
                            .map(tests::relativize)))
                    .doesNotHaveDuplicates();
        }
    }

    private static boolean skipsTests(Path module) {
        Path pom = module.resolve("pom.xml");
        return Files.exists(pom) && Project.read(pom).contains("<skipTests>${hone.inSuite}</skipTests>");
    }
}
