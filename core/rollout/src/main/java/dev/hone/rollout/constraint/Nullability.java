package dev.hone.rollout.constraint;

import module java.base;
import java.lang.classfile.Attributes;
import java.lang.reflect.AnnotatedElement;
import tools.jackson.databind.introspect.AnnotatedMember;

/** Finds any annotation named {@code Nullable} on a property. Kotlin marks a type such as {@code String?} with one. */
final class Nullability {
    private static final String NAME = "Nullable";

    private Nullability() {}

    /** @param member the getter or field that Jackson writes, with the annotations of the property's other members */
    static boolean isDeclared(AnnotatedMember member) {
        Member declared = member.getMember();
        AnnotatedElement type = declared instanceof Method getter
                ? getter.getAnnotatedReturnType()
                : ((Field) declared).getAnnotatedType();
        return Stream.concat(member.annotations(), Stream.of(type.getAnnotations()))
                .anyMatch(annotation -> annotation.annotationType().getSimpleName().equals(NAME))
                || isInClassFile(declared);
    }

    /** Reflection does not see the annotations of Kotlin and JetBrains. */
    private static boolean isInClassFile(Member member) {
        Class<?> owner = member.getDeclaringClass();
        try (InputStream in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
            if (in == null) { return false; }
            ClassModel file = ClassFile.of().parse(in.readAllBytes());
            Stream<? extends AttributedElement> found = member instanceof Method
                    ? file.methods().stream().filter(method -> method.methodName().equalsString(member.getName())
                            && method.methodTypeSymbol().parameterCount() == 0)
                    : file.fields().stream().filter(field -> field.fieldName().equalsString(member.getName()));
            return found.flatMap(each -> each.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream())
                    .flatMap(attribute -> attribute.annotations().stream())
                    .anyMatch(annotation -> annotation.className().stringValue().endsWith("/" + NAME + ";"));
        } catch (IOException unreadable) {
            return false; // nulls in the training data still count
        }
    }
}
