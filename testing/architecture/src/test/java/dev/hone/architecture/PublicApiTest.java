package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import dev.hone.config.Internal;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A type is public only if a list names it. So a public signature may contain only listed types. */
@Tag("slow")
class PublicApiTest {
    @Test
    void publicSignaturesHaveNoNewInternalTypes() {
        Set<String> types = Set.copyOf(Project.publicTypes());
        List<String> listed = Project.read(Clone.path("testing/architecture/api/internal-types.txt")).lines().toList();
        Set<String> found = new TreeSet<>();
        for (JavaClass type : ArrowsTest.CLASSES) {
            if (!types.contains(type.getName()) || !isReachable(type)) { continue; }
            for (JavaMember member : type.getMembers()) {
                if (!isVisible(member) || member.isAnnotatedWith(Internal.class)) { continue; }
                member.getAllInvolvedRawTypes().stream()
                        .filter(used -> used.getName().startsWith("dev.hone.") && isReachable(used))
                        .filter(used -> !types.contains(used.getName()) && !listed.contains(used.getName()))
                        .forEach(used -> found.add(used.getName() + " in " + member.getFullName()));
            }
        }
        assertThat(found)
                .as("internal types in public signatures; mark the member @Internal, or list the type in types.txt")
                .isEmpty();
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
