package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The code agrees with ARCHITECTURE.md. */
@Tag("slow")
class ArchitecturePageTest {
    private static final String PAGE = Project.read(Clone.path("ARCHITECTURE.md"));

    /** The rows of the table of packages: a module, and its packages from left to right. */
    static Stream<List<String>> packageRows() {
        return section("Modules").lines().filter(line -> line.startsWith("| `"))
                .map(line -> line.replaceAll("\\(#.*?\\)", ""))
                .map(line -> Pattern.compile("[a-z.]+").matcher(line).results().map(MatchResult::group).toList());
    }

    /** Three modules have their packages below {@code dev.hone}, partly among those of {@code train}. */
    private static List<String> packages(List<String> row) {
        String root = row.getFirst().matches("eval|plan|run") ? "dev.hone" : "dev.hone." + row.getFirst();
        return row.stream().skip(1).map(name -> name.equals("root") ? root : root + "." + name).toList();
    }

    @ParameterizedTest
    @MethodSource("packageRows")
    void aPackageUsesOnlyThoseToItsLeft(List<String> row) {
        List<String> packages = packages(row);
        List<String> listed = packageRows().flatMap(each -> packages(each).stream()).toList();
        List<JavaClass> classes = ArrowsTest.CLASSES.stream()
                .filter(type -> packages.contains(type.getPackageName()) || !listed.contains(type.getPackageName())
                        && (type.getPackageName() + ".").startsWith("dev.hone." + row.getFirst() + "."))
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
