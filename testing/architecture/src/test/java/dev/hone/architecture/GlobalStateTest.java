package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

/** Hone runs inside other programs. docs/start.md lists what it changes for their whole process. */
class GlobalStateTest {
    private static List<String> classesWith(String code) {
        Predicate<String> found = Pattern.compile(code).asPredicate();
        return Project.MODULES.stream().flatMap(module -> Project.sources(module).stream())
                .filter(file -> found.test(Project.read(file)))
                .map(file -> file.getFileName().toString().replace(".java", "")).toList();
    }

    @Test
    void onlyKnownClassesChangeTheProcess() {
        assertThat(classesWith("System\\.(set[A-Z]|clearProperty|getProperties)")).containsOnly("Main", "JvmDefaults",
                "TokenizerProperties", "Engine", "StageProcess");
        assertThat(classesWith("\\.setDefault\\(")).containsOnly("Engine", "Nccl", "WindowsDriver");
        assertThat(classesWith("JvmDefaults\\.apply")).containsOnly("Main", "JobProcess", "StageProcess");
    }
}
