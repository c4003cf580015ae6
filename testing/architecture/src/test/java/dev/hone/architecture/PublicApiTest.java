package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;

/** A type in a public signature is part of the API, whatever its package. So no further internal type may get there. */
class PublicApiTest {
    @Test
    void publicSignaturesHaveNoNewInternalTypes() {
        Set<String> packages = Set.copyOf(Project.publicPackages());
        List<String> listed = Project.read(Clone.path("packaging/compat/api/internal-types.txt")).lines().toList();
        Set<String> found = new TreeSet<>();
        for (JavaClass type : ArrowsTest.CLASSES) {
            if (!packages.contains(type.getPackageName()) || !isReachable(type)) { continue; }
            for (JavaMember member : type.getMembers()) {
                if (!isVisible(member)) { continue; }
                member.getAllInvolvedRawTypes().stream()
                        .filter(used -> used.getName().startsWith("dev.hone.") && isReachable(used))
                        .filter(used -> !packages.contains(used.getPackageName()) && !listed.contains(used.getName()))
                        .forEach(used -> found.add(used.getName() + " in " + member.getFullName()));
            }
        }
        assertThat(found).as("internal types in public signatures; move each to a public package").isEmpty();
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type) && type.getEnclosingClass().map(PublicApiTest::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        Set<JavaModifier> modifiers = element.getModifiers();
        return (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED))
                && !modifiers.contains(JavaModifier.SYNTHETIC);
    }
}
