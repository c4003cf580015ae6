package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The code agrees with docs/architecture.md. */
@Tag("slow")
class ArchitecturePageTest {
    private static final String PAGE = Project.read(Clone.path("docs/architecture.md"));

    /** The rows of the table of packages: a module, and its packages from left to right. */
    static Stream<List<String>> packageRows() {
        return section("Modules").lines().filter(line -> line.startsWith("| `"))
                .map(line -> Pattern.compile("[a-z.]+").matcher(line).results().map(MatchResult::group).toList());
    }

    @ParameterizedTest
    @MethodSource("packageRows")
    void aPackageUsesOnlyThoseToItsLeft(List<String> row) {
        String root = "dev.hone." + row.getFirst();
        List<String> packages = row.stream().skip(1).map(name -> name.equals("root") ? root : root + "." + name)
                .toList();
        List<JavaClass> classes = ArrowsTest.CLASSES.stream()
                .filter(type -> (type.getPackageName() + ".").startsWith(root + "."))
                .filter(type -> !type.getSimpleName().equals("package-info")).toList();
        assertThat(classes.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(packages);
        assertThat(classes.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> packages.indexOf(use.getTargetClass().getPackageName()) > packages
                        .indexOf(use.getOriginClass().getPackageName()))
                .map(Dependency::getDescription)).isEmpty();
    }

    private static String section(String title) { return PAGE.split("\n## " + title + "\n")[1].split("\n## ")[0]; }
}
